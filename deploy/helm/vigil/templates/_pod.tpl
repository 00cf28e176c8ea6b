{{/* What the nodes' pods and the backup pod have in common. Lists render as items, for the caller to add to. */}}

{{- define "vigil.pod.spec" -}}
automountServiceAccountToken: false
enableServiceLinks: false
terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- end }}

{{- define "vigil.pod.container" -}}
name: vigil
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{/* Takes the root context and the names of the variables that hold the password. */}}
{{- define "vigil.pod.env" }}
{{- $root := first . }}
{{- if $root.Values.auth.enabled }}
{{- range rest . }}
- name: {{ . }}
  valueFrom:
    secretKeyRef:
      name: {{ $root.Values.auth.existingSecret | default (include "vigil.name" $root) }}
      key: password
{{- end }}
{{- end }}
{{- range $root.Values.extraEnv }}
- {{ toJson . }}
{{- end }}
{{- end }}

{{- define "vigil.pod.mounts" }}
{{- if .Values.tls.enabled }}
- {name: tls, mountPath: /etc/vigil-tls, readOnly: true}
{{- end }}
{{- range .Values.extraVolumeMounts }}
- {{ toJson . }}
{{- end }}
{{- end }}

{{- define "vigil.pod.volumes" }}
{{- if .Values.tls.enabled }}
- name: tls
  secret:
    secretName: {{ required "tls.enabled needs tls.existingSecret" .Values.tls.existingSecret }}
{{- end }}
{{- range .Values.extraVolumes }}
- {{ toJson . }}
{{- end }}
{{- end }}
