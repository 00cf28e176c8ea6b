{{- $name := include "vigil.name" . }}
{{- $layout := include "vigil.layout" . | fromJsonArray }}
{{- $installed := include "vigil.layout.installed" . | fromJson }}
{{- $running := lookup "v1" "ConfigMap" .Release.Namespace (print $name "-server") }}
{{- range $layout }}
{{- $key := index . 0 }}{{ $value := index . 1 }}{{ $remedy := index . 2 }}
{{- if hasKey $installed $key }}
{{- $was := get $installed $key }}
{{- $same := eq $was $value }}
{{- if hasSuffix ".storage" $key }}{{ $same = eq (include "vigil.bytes" $was) (include "vigil.bytes" $value) }}{{ end }}
{{- if and $remedy (not $same) }}
{{- fail (printf "%s cannot change from %q to %q. %s %s An upgrade that sets any value resets the others, unless it has --reset-then-reuse-values." $key $was $value $remedy (include "vigil.freshStart" $)) }}
{{- else if and (not $remedy) (not $running) (gt (int $was) (int $value)) }}
{{- fail (printf "The volumes were written with %s=%s. Install with that, and then lower it. %s" $key $was (include "vigil.freshStart" $)) }}
{{- end }}
{{- end }}
{{- end }}
{{- include "vigil.witness.check" . }}
{{- if contains "vigil-shards " (dig "data" "vigil.conf" "" $running) }}
{{- if not (contains "vigil-shards " (include "vigil.config.server" .)) }}{{ fail "group.shards cannot return to 0; set it to 1" }}{{ end }}
{{- end }}
# Stays with the volumes when the release is uninstalled, so that the next installation is checked against them.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-layout
  labels: {{- include "vigil.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
    {{- include "vigil.size" . | nindent 4 }}
    vigil.io/mode: {{ include "vigil.mode" . }}
data:
  {{- range $layout }}
  {{ index . 0 }}: {{ index . 1 | quote }}
  {{- end }}
