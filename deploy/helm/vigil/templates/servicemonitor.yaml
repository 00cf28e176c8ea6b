{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "vigil.name" . }}
  labels: {{- include "vigil.labels" . | nindent 4 }}
    {{- with .Values.serviceMonitor.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels: {{- include "vigil.selector" . | nindent 6 }}
  endpoints:
    - port: http
      path: /metrics
      interval: {{ .Values.serviceMonitor.interval }}
      {{- with (.Values.http).existingSecret }}
      authorization:
        credentials: {name: {{ . | quote }}, key: password}
      {{- end }}
      {{- if (.Values.http).tls }}
      scheme: https
      {{- $ca := dict "ca" (dict "secret" (dict "name" .Values.tls.existingSecret "key" "ca.crt")) }}
      tlsConfig: {{ mergeOverwrite $ca (.Values.serviceMonitor.tlsConfig | default dict) | toJson }}
      {{- end }}
    {{- if (.Values.backup).enabled }}
    - port: metrics
      interval: {{ .Values.serviceMonitor.interval }}
    {{- end }}
{{- end }}
