{{- if (.Values.networkPolicy).enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "vigil.name" . }}
  labels: {{- include "vigil.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "vigil.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  # A rule with an empty `from` would admit everyone, so an empty list leaves its rule out.
  ingress:
    - from:
        - podSelector:
            matchLabels: {{- include "vigil.selector" . | nindent 14 }}
    {{- with .Values.networkPolicy.clients }}
    - from: {{ toJson . }}
      ports: [{port: redis}{{ if include "vigil.readPort" $ }}, {port: redis-read}{{ end }}]
    {{- end }}
    {{- with .Values.networkPolicy.monitoring }}
    - from: {{ toJson . }}
      ports: [{port: http}, {port: metrics}]
    {{- end }}
{{- end }}
