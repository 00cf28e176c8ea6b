{{- $choice := (.Values.networkPolicy).enabled | toString }}
{{- $busOnly := and (eq $choice "auto") (eq (include "vigil.mode" .) "cluster") (not (include "vigil.isolated" .)) }}
{{- if or $busOnly (eq $choice "true") }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "vigil.name" . }}
  labels: {{- include "vigil.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "vigil.selector" . | nindent 6 }}
      {{- if $busOnly }}
      app.kubernetes.io/component: server
      {{- end }}
  policyTypes: [Ingress]
  # A rule with an empty `from` would admit everyone, so an empty list leaves its rule out.
  ingress:
    - from:
        - podSelector:
            matchLabels: {{- include "vigil.selector" . | nindent 14 }}
    {{- if $busOnly }}
    # Everybody, on every port but the cluster bus. The ranges are for sidecars; not every network plugin supports them.
    - ports: [{port: 6379}, {port: 9121}, {port: 1, endPort: 16378}, {port: 16380, endPort: 65535}]
    {{- else }}
    {{- with .Values.networkPolicy.clients }}
    - from: {{ toJson . }}
      ports: [{port: redis}{{ if include "vigil.readPort" $ }}, {port: redis-read}{{ end }}]
    {{- end }}
    {{- with .Values.networkPolicy.monitoring }}
    - from: {{ toJson . }}
      ports: [{port: http}, {port: metrics}]
    {{- end }}
    {{- end }}
{{- end }}
