{{- $components := include "vigil.components" . | fromYaml }}
{{- range $component, $set := $components }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $set.name }}
  labels: {{- include "vigil.labels" $ | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- toYaml $set.selector | nindent 6 }}
{{- end }}
