{{/* The mode. It is stored in the values, because choosing it takes several requests to the cluster. */}}
{{- define "vigil.mode" -}}
{{- if not .Values.mode }}{{ $_ := set .Values "mode" (include "vigil.mode.default" .) }}{{ end }}
{{- .Values.mode }}
{{- end }}

{{/*
Only a release that is known to be new becomes a group. Without `lookup`, it may be one that an earlier chart made with
Sentinels, which were its default.
*/}}
{{- define "vigil.mode.default" -}}
{{- $installed := include "vigil.layout.installed" . | fromJson }}
{{- if $installed.mode }}
{{- $installed.mode }}
{{- else if include "vigil.claimed" (list . "sentinel") -}}
sentinel
{{- else if include "vigil.claimed" (list . "server") }}
{{- fail (printf "This release has volumes, but no record of their mode. Set mode to group, sentinel or cluster. %s" (include "vigil.freshStart" .)) }}
{{- else if include "vigil.sentinel.wanted" . -}}
sentinel
{{- /* A cluster returns even an empty list as an object. Helm needs the right to list Secrets anyway. */}}
{{- else if lookup "v1" "Secret" .Release.Namespace "" -}}
group
{{- else -}}
sentinel
{{- end }}
{{- end }}

{{/* "true" if values are set that a group would ignore or refuse. */}}
{{- define "vigil.sentinel.wanted" -}}
{{- $own := .Values.sentinel | default dict }}
{{- $resources := dict "requests" (dict "cpu" "50m" "memory" "256Mi") "limits" (dict "memory" "256Mi") }}
{{- $pair := and (eq (int .Values.server.count) 2) (not (include "vigil.witness" .)) }}
{{- if or .Values.consistency $pair (omit $own "resources") (not (deepEqual ($own.resources | default $resources) $resources)) }}true{{ end }}
{{- end }}

{{/* The Sentinels' values as JSON. With these defaults in values.yaml, the chart could not tell whether one was set. */}}
{{- define "vigil.sentinel.values" -}}
{{- $defaults := dict "count" 3 "masterName" "mymaster" "downAfterMilliseconds" 5000 "failoverTimeoutMilliseconds" 15000 "config" "" "storage" "1Gi" }}
{{- mergeOverwrite $defaults (.Values.sentinel | default dict) | toJson }}
{{- end }}
