{{- if include "vigil.readPort" . }}
# Spreads readers over all ready nodes. The port's name leaves out other pods, and those that an update has yet to reach.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "vigil.name" . }}-read
  labels: {{- include "vigil.labels" . | nindent 4 }}
spec:
  selector: {{- include "vigil.selector" . | nindent 4 }}
  ports:
    - {name: redis, port: 6379, targetPort: redis-read}
{{- end }}
