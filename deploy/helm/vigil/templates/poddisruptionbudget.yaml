{{- $components := include "vigil.components" . | fromYaml }}
{{- range $component, $set := omit $components "witness" }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $set.name }}
  labels: {{- include "vigil.labels" $ | nindent 4 }}
spec:
  {{- if include "vigil.witness" $ }}
  # One budget for all voters. Unlike maxUnavailable, this also counts a witness whose pod is missing.
  minAvailable: {{ $set.count }}
  selector: {{ include "vigil.witness.voters" $ }}
  {{- else }}
  maxUnavailable: 1
  selector:
    matchLabels: {{- toYaml $set.selector | nindent 6 }}
  {{- end }}
{{- end }}
