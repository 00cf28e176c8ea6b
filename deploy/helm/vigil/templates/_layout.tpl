{{/* The values that the volumes depend on, as a JSON list of [name, value, remedy]. A count has no remedy: see check.sh. */}}
{{- define "vigil.layout" -}}
{{- $migrate := "Set it back, or install a second release and move the data there." }}
{{- $layout := list (list "mode" (include "vigil.mode" .) $migrate) (list "storageClass" (.Values.storageClass | default "") $migrate) }}
{{- $sets := list }}
{{- range include "vigil.components" . | fromYaml }}{{ $sets = append $sets (print "statefulset/" .name) }}{{ end }}
{{- $expand := printf "Set it back, or expand each PersistentVolumeClaim, run `kubectl -n %s delete --ignore-not-found --cascade=orphan %s configmap/%s-layout`, which stops no pod, and try again." .Release.Namespace (join " " $sets) (include "vigil.name" .) }}
{{- $layout = append $layout (list "server.storage" (toString .Values.server.storage) $expand) }}
{{- if eq (include "vigil.mode" .) "cluster" }}
{{- $layout = append $layout (list "cluster.replicasPerShard" (toString .Values.cluster.replicasPerShard) $migrate) }}
{{- $layout = append $layout (list "cluster.shards" (toString .Values.cluster.shards) "") }}
{{- else }}
{{- $layout = append $layout (list "server.count" (toString .Values.server.count) "") }}
{{- end }}
{{- if eq (include "vigil.mode" .) "group" }}
{{- $layout = append $layout (list "group.shards" (include "vigil.shards" .) "") }}
{{- if include "vigil.witness" . }}
{{- $layout = append $layout (list "witness.storage" (toString (include "vigil.witness.values" . | fromJson).storage) $expand) }}
{{- end }}
{{- else if eq (include "vigil.mode" .) "sentinel" }}
{{- $sentinel := include "vigil.sentinel.values" . | fromJson }}
{{- $layout = append $layout (list "sentinel.masterName" $sentinel.masterName $migrate) }}
{{- $layout = append $layout (list "sentinel.storage" (toString $sentinel.storage) $expand) }}
{{- end }}
{{- toJson $layout }}
{{- end }}

{{/* Annotations for size-guard.yaml. A receipt that exists before this revision's hooks have run is no proof for a later one. */}}
{{- define "vigil.size" -}}
vigil.io/shards: {{ include "vigil.shards" . | int | max 1 | quote }}
vigil.io/pods: {{ (include "vigil.components" . | fromYaml).server.count | int | quote }}
vigil.io/spent-receipt: {{ lookup "v1" "Secret" .Release.Namespace (print (include "vigil.name" .) "-drained") | dig "metadata" "uid" "" | quote }}
{{- end }}

{{- define "vigil.freshStart" -}}
To discard the data instead, uninstall the release and run `kubectl -n {{ .Release.Namespace }} delete pvc,configmap,secret -l app.kubernetes.io/name=vigil,app.kubernetes.io/instance={{ .Release.Name }}`.
{{- end }}

{{/* Takes the root context and a component. "true" if that one's first pod has a volume. */}}
{{- define "vigil.claimed" -}}
{{- $root := first . }}
{{- with lookup "v1" "PersistentVolumeClaim" $root.Release.Namespace (printf "data-%s-%s-0" (include "vigil.name" $root) (last .)) }}
{{- if not .metadata.deletionTimestamp }}true{{ end }}
{{- end }}
{{- end }}

{{/*
The installed layout by name, as JSON; empty under `helm template`. The StatefulSets have it even if an earlier chart made
them. The record outlasts them, and counts as long as the volumes do.
*/}}
{{- define "vigil.layout.installed" -}}
{{- $name := include "vigil.name" . }}
{{- $was := dict }}
{{- if include "vigil.claimed" (list . "server") }}
{{- $was = dig "data" dict (lookup "v1" "ConfigMap" .Release.Namespace (print $name "-layout")) }}
{{- end }}
{{- /* While the volumes are expanded, only the configuration is left. */}}
{{- with and (not $was) (lookup "v1" "ConfigMap" .Release.Namespace (print $name "-server") | dig "data" "vigil.conf" "") }}
{{- $_ := set $was "mode" (ternary "group" (ternary "cluster" "sentinel" (contains "\ncluster-node-timeout " .)) (contains "\nvigil-group-timeout " .)) }}
{{- end }}
{{- range $kind := list "sentinel" "witness" "server" }}
{{- with lookup "apps/v1" "StatefulSet" $.Release.Namespace (print $name "-" $kind) }}
{{- $volume := (first .spec.volumeClaimTemplates).spec }}
{{- $_ := set $was (print $kind ".storage") $volume.resources.requests.storage }}
{{- $_ := set $was "storageClass" ($volume.storageClassName | default "") }}
{{- $args := (first .spec.template.spec.containers).args }}
{{- $_ := set $was "mode" (first $args | replace "server" "sentinel") }}
{{- $_ := set $was (ternary "cluster.replicasPerShard" "sentinel.masterName" (eq $was.mode "cluster")) (index $args 1 | splitList "=" | last) }}
{{- end }}
{{- end }}
{{- toJson $was }}
{{- end }}

{{/* A quantity in bytes, because the API server rewrites 1024Mi as 1Gi. */}}
{{- define "vigil.bytes" -}}
{{- $units := dict "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 "Pi" 1125899906842624 }}
{{- $unit := regexFind "[A-Za-z]*$" . }}
{{- mulf (trimSuffix $unit .) (get $units $unit | default 1) | ceil | int64 }}
{{- end }}
