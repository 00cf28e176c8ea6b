{{/* What the nodes' pods and the backup pod have in common. Lists render as items, for the caller to add to. */}}

{{- define "vigil.pod.spec" -}}
automountServiceAccountToken: false
enableServiceLinks: false
terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
securityContext: {{- include "vigil.pod.security" . | nindent 2 }}
imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- end }}

{{/*
OpenShift assigns the ids, and refuses the default ones. Pods that it has admitted with them keep them, because their files
are private to that user.
*/}}
{{- define "vigil.pod.security" -}}
{{- $context := deepCopy (.Values.podSecurityContext | default dict) }}
{{- $choice := dig "openShift" "auto" (.Values | toYaml | fromYaml) | toString }}
{{- if and (eq $choice "auto") (.Capabilities.APIVersions.Has "security.openshift.io/v1") }}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace (printf "%s-server" (include "vigil.name" .)) }}
{{- $user := dig "spec" "template" "spec" "securityContext" "runAsUser" 0 $set | int }}
{{- $choice = or (ne $user 999) (not (dig "status" "replicas" 0 $set)) | toString }}
{{- end }}
{{- range $id := list "runAsUser" "runAsGroup" "fsGroup" }}
{{- if and (eq $choice "true") (eq (get $context $id | int) 999) }}{{ $_ := unset $context $id }}{{ end }}
{{- end }}
{{- toYaml $context }}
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
