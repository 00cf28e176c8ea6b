{{- if and .Values.auth.enabled (not .Values.auth.existingSecret) }}
{{- $name := include "vigil.name" . }}
{{- $kept := lookup "v1" "Secret" .Release.Namespace $name | dig "data" "password" "" | b64dec }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{- include "vigil.labels" . | nindent 4 }}
  annotations:
    # The volumes outlast the release, and a group's data include its password.
    helm.sh/resource-policy: keep
data:
  password: {{ coalesce .Values.auth.password $kept (randAlphaNum 32) | b64enc | quote }}
{{- end }}
