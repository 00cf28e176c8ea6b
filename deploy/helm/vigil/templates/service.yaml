{{- $components := include "vigil.components" . | fromYaml }}
{{- range $component, $set := $components }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $set.name }}
  labels: {{- include "vigil.labels" $ | nindent 4 }}
spec:
  clusterIP: None
  # A pod becomes ready only after it has reached its peers.
  publishNotReadyAddresses: true
  selector: {{- toYaml $set.selector | nindent 4 }}
  ports:
    - {name: redis, port: {{ $set.port }}}
    - {name: http, port: 9121}
{{- end }}
