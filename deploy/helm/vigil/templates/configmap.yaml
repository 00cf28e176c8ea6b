{{- $components := include "vigil.components" . | fromYaml }}
{{- range $component, $set := $components }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $set.name }}
  labels: {{- include "vigil.labels" $ | nindent 4 }}
  annotations: {{- include "vigil.size" $ | nindent 4 }}
    vigil.io/mode: {{ include "vigil.mode" $ }}
    {{- if include "vigil.guarded" $ }}
    vigil.io/update-guard: "true"
    {{- end }}
data:
  {{- if include "vigil.witness" $ }}
  vigil.conf: | {{- include "vigil.config.witness" $ | nindent 4 }}
  server-addresses: {{ include "vigil.members" $ | fromJsonArray | join "," }}
  data-addresses: {{ join "," $components.server.addresses }}
  {{- else }}
  vigil.conf: | {{- include (print "vigil.config." $set.kind) $ | nindent 4 }}
  {{- if and (eq $component "server") (gt (include "vigil.shards" $ | int) 1) }}
    {{- /* An empty first group waits for these. The checksum omits the line, so that a new shard restarts no pod. */}}
    {{- $nodes := $set.addresses }}
    {{- range $name, $shard := omit $components "server" }}{{ $nodes = append $nodes (first $shard.addresses) }}{{ end }}
    vigil-shards {{ join " " $nodes }}
  {{- end }}
  {{- range $listed, $other := ternary (dict "server" $set) $components (eq (include "vigil.mode" $) "group") }}
  {{ $listed }}-addresses: {{ join "," $other.addresses }}
  {{- end }}
  {{- end }}
{{- end }}
