{{- if (.Values.backup).enabled }}
{{- $backup := .Values.backup }}
{{- if eq (empty $backup.bucket) (empty $backup.existingClaim) }}
{{- fail "backup.enabled needs either backup.bucket or backup.existingClaim" }}
{{- end }}
{{- $name := printf "%s-backup" (include "vigil.name" .) }}
{{- $selector := set (include "vigil.selector" . | fromYaml) "app.kubernetes.io/component" "backup" }}
{{- $spool := $backup.spoolGiB | default 8 | int }}
{{- $account := $backup.serviceAccount | default dict }}
{{- $choice := dig "create" "auto" $account | toString }}
{{- $create := or (eq $choice "true") (and (eq $choice "auto") (not (empty $account.annotations))) }}
{{- if $create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $account.name | default $name | quote }}
  labels: {{- include "vigil.labels" . | nindent 4 }}
  annotations: {{ toJson ($account.annotations | default dict) }}
automountServiceAccountToken: false
---
{{- end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels: {{- include "vigil.labels" . | nindent 4 }}
spec:
  replicas: 1
  # The claim may not be mountable twice.
  strategy: {type: Recreate}
  selector:
    matchLabels: {{- toYaml $selector | nindent 6 }}
  template:
    metadata:
      labels: {{- toYaml $selector | nindent 8 }}
      annotations: {{ toJson .Values.podAnnotations }}
    spec:
      {{- include "vigil.pod.spec" . | nindent 6 }}
      {{- if or $create $account.name }}
      serviceAccountName: {{ $account.name | default $name | quote }}
      {{- end }}
      containers:
        - {{ include "vigil.pod.container" . | indent 10 | trim }}
          command: [docker-entrypoint.sh, vigil, backup, run]
          args:
            - --to
            - {{ $backup.bucket | default "/archive" | quote }}
            - -h
            - {{ include "vigil.host" . }}
            - -p
            - {{ (include "vigil.entry" . | fromYaml).port | quote }}
            {{- $options := dict "--spool" "/spool" "--spool-size" (printf "%dgb" $spool) "--metrics" "0.0.0.0:9122" }}
            {{- with $backup.retention }}{{ $_ := set $options "--retention" . }}{{ end }}
            {{- with $backup.snapshotInterval }}{{ $_ := set $options "--snapshot-interval" . }}{{ end }}
            {{- with $backup.uploadInterval }}{{ $_ := set $options "--upload-interval" . }}{{ end }}
            {{- range $backup.recipients }}
            - --recipient
            - {{ quote . }}
            {{- end }}
            {{- if .Values.tls.enabled }}
            - --tls
            {{- $pod := (include "vigil.components" . | fromYaml).server.addresses | first | trimSuffix ":6379" }}
            {{- $_ := set $options "--sni" (.Values.tls.serverName | default $pod) }}
            {{- range $option, $file := dict "--cacert" "ca.crt" "--cert" "tls.crt" "--key" "tls.key" }}
            {{- $_ := set $options $option (print "/etc/vigil-tls/" $file) }}
            {{- end }}
            {{- end }}
            {{- range $option, $value := $options }}
            - {{ $option }}
            - {{ quote $value }}
            {{- end }}
          env: {{- include "vigil.pod.env" (list . "REDISCLI_AUTH" "VIGIL_SENTINEL_AUTH") | indent 12 }}
            {{- if .Values.auth.enabled }}
            # Unlike the variables, the file follows a change of the Secret.
            - {name: REDISCLI_AUTH_FILE, value: /etc/vigil-auth/password}
            - {name: VIGIL_SENTINEL_AUTH_FILE, value: /etc/vigil-auth/password}
            {{- end }}
            {{- range $variable, $value := $backup.env }}
            - {name: {{ quote $variable }}, value: {{ quote $value }}}
            {{- end }}
          {{- with $backup.existingSecret }}
          envFrom:
            - secretRef: {name: {{ quote . }}}
          {{- end }}
          ports:
            - {name: metrics, containerPort: 9122}
          startupProbe:
            httpGet: {path: /live, port: metrics}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /live, port: metrics}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /health, port: metrics}
            periodSeconds: 5
            timeoutSeconds: 5
          resources: {{ toJson ($backup.resources | default dict) }}
          volumeMounts:
            - {name: spool, mountPath: /spool}
            {{- if .Values.auth.enabled }}
            - {name: vigil-auth, mountPath: /etc/vigil-auth, readOnly: true}
            {{- end }}
            {{- if $backup.existingClaim }}
            - {name: archive, mountPath: /archive}
            {{- end }}
            {{- include "vigil.pod.mounts" . | indent 12 }}
      volumes:
        - name: spool
          emptyDir: {sizeLimit: {{ add1 $spool }}Gi}
        {{- if .Values.auth.enabled }}
        - name: vigil-auth
          secret:
            secretName: {{ .Values.auth.existingSecret | default (include "vigil.name" .) }}
            items: [{key: password, path: password}]
        {{- end }}
        {{- with $backup.existingClaim }}
        - name: archive
          persistentVolumeClaim: {claimName: {{ quote . }}}
        {{- end }}
        {{- include "vigil.pod.volumes" . | indent 8 }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "vigil.labels" . | nindent 4 }}
spec:
  clusterIP: None
  # The metrics matter most while the pod is not ready.
  publishNotReadyAddresses: true
  selector: {{- toYaml $selector | nindent 4 }}
  ports:
    - {name: metrics, port: 9122}
{{- end }}
