{{/* At most 43 characters: a StatefulSet's name may have 52. */}}
{{- define "vigil.name" -}}
{{- $name := ternary .Release.Name (printf "%s-vigil" .Release.Name) (contains "vigil" .Release.Name) -}}
{{- if gt (len $name) 43 }}{{ trunc 36 $name }}-{{ sha256sum $name | trunc 6 }}{{ else }}{{ $name }}{{ end -}}
{{- end }}

{{- define "vigil.selector" -}}
app.kubernetes.io/name: vigil
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "vigil.labels" -}}
{{ include "vigil.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{/* group.shards, or 0 without it. */}}
{{- define "vigil.shards" -}}
{{ (.Values.group).shards | default 0 | int }}
{{- end }}

{{/* group.readPort, or empty for none. */}}
{{- define "vigil.readPort" -}}
{{ with (.Values.group).readPort }}{{ int . }}{{ end }}
{{- end }}

{{/* The StatefulSets of the release, by component, as YAML. The first shard is "server", and the others "shard-N". */}}
{{- define "vigil.components" -}}
{{- $counts := dict "server" .Values.server.count "sentinel" (include "vigil.sentinel.values" . | fromJson).count }}
{{- if eq (include "vigil.mode" .) "cluster" }}
{{- $counts = dict "server" (mul .Values.cluster.shards (add1 .Values.cluster.replicasPerShard)) }}
{{- else if eq (include "vigil.mode" .) "group" }}
{{- $counts = dict "server" .Values.server.count }}
{{- range untilStep 1 (include "vigil.shards" . | int) 1 }}{{ $_ := set $counts (print "shard-" .) $.Values.server.count }}{{ end }}
{{- if include "vigil.witness" . }}{{ $_ := set $counts "witness" 1 }}{{ end }}
{{- end }}
{{- range $component, $count := $counts }}
{{- $name := printf "%s-%s" (include "vigil.name" $) $component }}
{{- $port := ternary 26379 6379 (eq $component "sentinel") }}
{{- $domain := printf "%s.%s.svc.%s" $name $.Release.Namespace $.Values.clusterDomain }}
{{ $component }}:
  name: {{ $name }}
  kind: {{ ternary $component "server" (has $component (list "sentinel" "witness")) }}
  count: {{ $count }}
  port: {{ $port }}
  domain: {{ $domain }}
  selector:
    {{- include "vigil.selector" $ | nindent 4 }}
    app.kubernetes.io/component: {{ $component }}
  addresses:
    {{- range until (int $count) }}
    - {{ $name }}-{{ . }}.{{ $domain }}:{{ $port }}
    {{- end }}
{{- end }}
{{- end }}

{{/* The addresses of the first group's nodes, with its witness, as JSON. */}}
{{- define "vigil.members" -}}
{{- $components := include "vigil.components" . | fromYaml }}
{{- concat $components.server.addresses (dig "witness" "addresses" list $components) | toJson }}
{{- end }}

{{/* The component that clients dial. */}}
{{- define "vigil.entry" -}}
{{ get (include "vigil.components" . | fromYaml) (ternary "sentinel" "server" (eq (include "vigil.mode" .) "sentinel")) | toYaml }}
{{- end }}

{{/* The clients' Service. */}}
{{- define "vigil.host" -}}
{{ include "vigil.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/*
"true" or empty. An upgrade does not add the guard by itself: whoever installed the release may lack cluster-wide rights.
*/}}
{{- define "vigil.guarded" -}}
{{- $choice := dig "updateGuard" "auto" (.Values | toYaml | fromYaml) | toString }}
{{- if ne $choice "auto" }}
{{- if eq $choice "true" }}true{{ end }}
{{- else if .Capabilities.APIVersions.Has "admissionregistration.k8s.io/v1/ValidatingAdmissionPolicy" }}
{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace (printf "%s-server" (include "vigil.name" .)) }}
{{- /* The StatefulSet is missing while its volumes are expanded. */}}
{{- $installed = or $installed (lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-server" (include "vigil.name" .))) }}
{{- if or (not $installed) (dig "metadata" "annotations" "vigil.io/update-guard" "" $installed) }}true{{ end }}
{{- end }}
{{- end }}

{{- define "vigil.config.common" -}}
protected-mode no
vigil-http-port 9121
{{- if .Values.tls.enabled }}
port 0
tls-cert-file /etc/vigil-tls/tls.crt
tls-key-file /etc/vigil-tls/tls.key
tls-ca-cert-file /etc/vigil-tls/ca.crt
tls-auth-clients {{ ternary "yes" "optional" .Values.tls.authClients }}
tls-replication yes
tls-auto-reload-interval 60
{{- end }}
{{- if (.Values.http).tls }}
{{- if not .Values.tls.enabled }}{{ fail "http.tls needs tls.enabled" }}{{ end }}
vigil-http-tls yes
{{- end }}
{{- end }}

{{- define "vigil.config.server" -}}
{{ include "vigil.config.common" . }}
{{- $durability := (.Values.group).durability | default "always" }}
{{- if eq $durability "always" }}
appendonly yes
{{- else if eq (include "vigil.mode" .) "group" }}
vigil-group-durability {{ $durability }}
{{- else }}
{{- fail "group.durability needs mode=group" }}
{{- end }}
repl-diskless-sync-delay 0
vigil-hand-over-at-shutdown yes
shutdown-timeout 30
{{- if eq (include "vigil.mode" .) "group" }}
{{- if lt (include "vigil.members" . | fromJsonArray | len) 3 }}{{ fail "mode=group needs server.count >= 3, or 2 with group.witness" }}{{ end }}
vigil-group-timeout {{ int .Values.group.timeoutMilliseconds }}
{{- else if eq .Values.consistency "strong" }}
{{- if lt (ternary (add1 .Values.cluster.replicasPerShard) .Values.server.count (eq (include "vigil.mode" .) "cluster") | int) 3 }}
{{- fail "consistency=strong needs server.count >= 3, or in cluster mode cluster.replicasPerShard >= 2" }}
{{- end }}
vigil-consistency strong
appendfsync always
{{- end }}
{{- if include "vigil.shards" . | int }}
{{- if ne (include "vigil.mode" .) "group" }}{{ fail "group.shards needs mode=group" }}{{ end }}
{{- /* Only three, so that a change of server.count restarts no pod. */}}
vigil-shards {{ slice (include "vigil.members" . | fromJsonArray) 0 3 | join " " }}
{{- end }}
{{- with include "vigil.readPort" . }}
{{- if ne (include "vigil.mode" $) "group" }}{{ fail "group.readPort needs mode=group" }}{{ end }}
{{- if has . (list "6379" "9121") }}{{ fail "group.readPort must differ from 6379 and 9121, which the pods use already" }}{{ end }}
vigil-group-read-port {{ . }}
{{- end }}
{{- if eq (include "vigil.mode" .) "cluster" }}
cluster-node-timeout {{ int .Values.cluster.nodeTimeoutMilliseconds }}
cluster-preferred-endpoint-type hostname
tls-cluster {{ ternary "yes" "no" .Values.tls.enabled }}
{{- end }}
{{- if .Values.server.usersSecret }}
include /etc/vigil-users/users.acl
{{- end }}
{{ .Values.server.config }}
{{- end }}

{{- define "vigil.config.sentinel" -}}
{{ include "vigil.config.common" . }}
{{- with include "vigil.sentinel.values" . | fromJson }}
sentinel down-after-milliseconds {{ .masterName }} {{ int .downAfterMilliseconds }}
sentinel failover-timeout {{ .masterName }} {{ int .failoverTimeoutMilliseconds }}
{{- if .usersSecret }}
include /etc/vigil-users/users.acl
{{- end }}
{{ .config }}
{{- end }}
{{- end }}
