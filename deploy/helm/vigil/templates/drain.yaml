{{- $shards := include "vigil.shards" . | int }}
{{- $name := include "vigil.name" . }}
{{- if $shards }}
{{- $server := (include "vigil.components" . | fromYaml).server }}
# Moves the keys off the shards that this revision no longer has, before Helm deletes their pods.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-drain
  labels: {{- include "vigil.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  template:
    metadata:
      labels: {{- include "vigil.selector" . | nindent 8 }}
        app.kubernetes.io/component: drain
      annotations: {{ toJson .Values.podAnnotations }}
    spec:
      {{- include "vigil.pod.spec" . | nindent 6 }}
      restartPolicy: OnFailure
      containers:
        - {{ include "vigil.pod.container" . | indent 10 | trim }}
          command: [sh, -c, {{ .Files.Get "drain.sh" | quote }}, drain]
          args:
            - {{ quote $shards }}
            - {{ $name }}-shard-{{ $shards }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
            - -h
            - {{ $server.domain }}
            {{- if .Values.tls.enabled }}
            - --tls
            {{- range $option, $file := dict "--cacert" "ca.crt" "--cert" "tls.crt" "--key" "tls.key" }}
            - {{ $option }}
            - /etc/vigil-tls/{{ $file }}
            {{- end }}
            {{- end }}
          env: {{- include "vigil.pod.env" (list . "REDISCLI_AUTH") | indent 12 }}
          resources:
            requests: {cpu: 50m, memory: 256Mi}
            limits: {memory: 256Mi}
          volumeMounts: {{- include "vigil.pod.mounts" . | indent 12 }}
      volumes: {{- include "vigil.pod.volumes" . | indent 8 }}
{{- else if contains "vigil-shards " (dig "data" "vigil.conf" "" (lookup "v1" "ConfigMap" .Release.Namespace (print $name "-server"))) }}
{{- if not (contains "vigil-shards " .Values.server.config) }}{{ fail "group.shards cannot return to 0; set it to 1" }}{{ end }}
{{- end }}
