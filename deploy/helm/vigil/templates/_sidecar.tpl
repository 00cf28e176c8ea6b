{{/*
`vigil proxy` as a native sidecar, to be pasted into the spec of an application's pod. Both probes use /live, which does not
depend on the group: with /health, an outage would restart the proxy and keep the application from starting.
*/}}
{{- define "vigil.sidecar" -}}
{{- $security := pick (include "vigil.pod.security" . | fromYaml) "runAsNonRoot" "runAsUser" "runAsGroup" "seccompProfile" -}}
initContainers:
  - name: vigil-proxy
    image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
    restartPolicy: Always
    args:
      - vigil
      - proxy
      - --group
      {{- range slice (include "vigil.members" . | fromJsonArray) 0 3 }}
      - {{ . }}
      {{- end }}
      - --vigil-http-port
      - "9123"
      {{- if .Values.tls.enabled }}
      - --tls-ca-cert-file
      - /etc/vigil-tls/ca.crt
      - --tls-expected-peer-name
      - {{ .Values.tls.serverName | default (include "vigil.host" .) | quote }}
      {{- if .Values.tls.authClients }}
      - --tls-cert-file
      - /etc/vigil-tls/tls.crt
      - --tls-key-file
      - /etc/vigil-tls/tls.key
      {{- end }}
      {{- end }}
    ports: [{name: vigil-http, containerPort: 9123}]
    startupProbe: {httpGet: {path: /live, port: vigil-http}, periodSeconds: 1, timeoutSeconds: 5, failureThreshold: 120}
    livenessProbe: {httpGet: {path: /live, port: vigil-http}, timeoutSeconds: 5, failureThreshold: 6}
    resources: {requests: {cpu: 100m, memory: 128Mi}, limits: {memory: 256Mi}}
    securityContext:
      {{- with $security }}{{ toYaml . | nindent 6 }}{{ end }}
      allowPrivilegeEscalation: false
      readOnlyRootFilesystem: true
      capabilities: {drop: [ALL]}
{{- if .Values.tls.enabled }}
    volumeMounts: [{name: vigil-tls, mountPath: /etc/vigil-tls, readOnly: true}]
volumes:
  - name: vigil-tls
    {{- if .Values.tls.authClients }}
    # Create this Secret with ca.crt, and the application's client certificate as tls.crt and tls.key.
    secret: {secretName: {{ include "vigil.name" . }}-client}
    {{- else }}
    secret: {secretName: {{ .Values.tls.existingSecret }}, items: [{key: ca.crt, path: ca.crt}]}
    {{- end }}
{{- end }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets: {{ toJson . }}
{{- end }}
{{- end }}
