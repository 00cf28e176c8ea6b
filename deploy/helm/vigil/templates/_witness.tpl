{{/*
The witness is a StatefulSet of its own, for its size. Two controllers could stop a pod each at the same moment, so only the
data nodes' controller ever stops one. Turning the witness on or off leaves their pod template as it is.
*/}}

{{/* group.witness as "true" or empty. */}}
{{- define "vigil.witness" -}}
{{ if (.Values.group).witness }}true{{ end }}
{{- end }}

{{/* Its values as JSON, with their defaults. */}}
{{- define "vigil.witness.values" -}}
{{- $resources := dict "requests" (dict "cpu" "50m" "memory" "256Mi") "limits" (dict "memory" "256Mi") }}
{{- $own := .Values.witness | default dict }}
{{- dict "storage" ($own.storage | default "1Gi") "resources" ($own.resources | default $resources) "usersSecret" .Values.server.usersSecret | toJson }}
{{- end }}

{{/* A label selector for the data nodes and the witness, as JSON. */}}
{{- define "vigil.witness.voters" -}}
{{- $components := dict "key" "app.kubernetes.io/component" "operator" "In" "values" (list "server" "witness") }}
{{- dict "matchLabels" (include "vigil.selector" . | fromYaml) "matchExpressions" (list $components) | toJson }}
{{- end }}

{{- define "vigil.config.witness" -}}
{{ include "vigil.config.server" . }}
vigil-group-witness {{ first (include "vigil.components" . | fromYaml).witness.addresses }}
{{- end }}

{{- define "vigil.witness.check" }}
{{- $witness := include "vigil.witness" . }}
{{- $count := int .Values.server.count }}
{{- if $witness }}
{{- if ne (include "vigil.mode" .) "group" }}{{ fail "group.witness needs mode=group" }}{{ end }}
{{- if include "vigil.shards" . | int }}{{ fail "group.witness cannot be combined with group.shards" }}{{ end }}
{{- if regexMatch "(?im)^\\s*vigil-(group-site|group-witness|shards)\\s" .Values.server.config }}
{{- fail "group.witness cannot be combined with vigil-group-site, vigil-group-witness or vigil-shards in server.config" }}
{{- end }}
{{- if mod $count 2 }}{{ fail (printf "group.witness needs an even number of data nodes: set server.count to 2 or 4, not %d" $count) }}{{ end }}
{{- end }}
{{- $name := include "vigil.name" . }}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace (print $name "-server") }}
{{- $had := lookup "v1" "ConfigMap" .Release.Namespace (print $name "-witness") }}
{{- if and $running (eq (include "vigil.mode" .) "group") (ne (empty $witness) (empty $had)) }}
{{- $pod := $running.spec.template }}
{{- $image := (include "vigil.pod.container" . | fromYaml).image }}
{{- if or (ne (first $pod.spec.containers).image $image) (ne (get $pod.metadata.annotations "checksum/config") (include "vigil.config.server" . | sha256sum)) }}
{{- fail "Change the image or the configuration in another upgrade than group.witness: the group cannot spare a restarting pod meanwhile. An upgrade that sets any value resets the others, unless it has --reset-then-reuse-values." }}
{{- end }}
{{- range untilStep (int $running.spec.replicas) $count 1 }}
{{- $claim := printf "data-%s-server-%d" $name . }}
{{- if lookup "v1" "PersistentVolumeClaim" $.Release.Namespace $claim }}
{{- fail (printf "A removed node does not vote again. First run `kubectl -n %s delete pvc %s`." $.Release.Namespace $claim) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
