{{- /*
A rollback runs the hooks that were rendered with its target, and Argo CD renders without access to the cluster. So the hooks
read the running revision when they start. Whatever they refer to is optional: before Argo CD's first sync, none of it exists.
An upgrade that can look the release up leaves out a hook that would have nothing to do.
*/}}
{{- $name := include "vigil.name" . }}
{{- $shards := include "vigil.shards" . | int | max 1 }}
{{- $pods := (include "vigil.components" . | fromYaml).server.count | int }}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace (print $name "-server") }}
{{- $visible := or $running (lookup "v1" "ConfigMap" .Release.Namespace (print $name "-server")) }}
{{- $mayRemove := or (not $running) (gt (dig "spec" "replicas" 0 $running | int) $pods) (lookup "v1" "ConfigMap" .Release.Namespace (print $name "-shard-1")) }}
{{- range $weight, $hook := list "check" "drain" }}
{{- $drain := eq $hook "drain" }}
{{- $tls := and $drain $.Values.tls.enabled }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-{{ $hook }}
  labels: {{- include "vigil.labels" $ | nindent 4 }}
  annotations:
    helm.sh/hook: {{ if ternary (not (empty $mayRemove)) (not $visible) $drain }}pre-upgrade,{{ end }}pre-rollback
    helm.sh/hook-weight: {{ quote $weight }}
    # A drain must not go on after Helm has given up. A failed check has ended, and stays for its log.
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded{{ if $drain }},hook-failed{{ end }}
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  # Argo CD has no timeout by default.
  activeDeadlineSeconds: {{ ternary 86400 3600 $drain }}
  ttlSecondsAfterFinished: 600
  template:
    metadata:
      labels: {{- include "vigil.selector" $ | nindent 8 }}
        app.kubernetes.io/component: {{ $hook }}
      annotations: {{ toJson $.Values.podAnnotations }}
    spec:
      {{- /* As PID 1, the shell ignores SIGTERM. */}}
      {{- set (include "vigil.pod.spec" $ | fromYaml) "terminationGracePeriodSeconds" 1 | toYaml | nindent 6 }}
      restartPolicy: Never
      containers:
        - {{ include "vigil.pod.container" $ | indent 10 | trim }}
          command: [sh, -c, {{ $.Files.Get (print $hook ".sh") | quote }}, {{ $hook }}]
          args:
            {{- if $tls }}
            - --tls
            - --sni
            - {{ $.Values.tls.serverName | default (include "vigil.host" $) | quote }}
            {{- range $option, $file := dict "--cacert" "ca.crt" "--cert" "tls.crt" "--key" "tls.key" }}
            - {{ $option }}
            - /etc/vigil-tls/{{ $file }}
            {{- end }}
            {{- else if not $drain }}
            {{- range include "vigil.layout" $ | fromJsonArray }}{{ toYaml . | nindent 12 }}{{ end }}
            {{- else }} []
            {{- end }}
          env:
            - {name: LIVE, value: /etc/vigil-live}
            {{- if $drain }}
            - {name: NAME, value: {{ quote $name }}}
            - {name: DOMAIN, value: {{ $.Release.Namespace }}.svc.{{ $.Values.clusterDomain }}}
            - {name: MODE, value: {{ include "vigil.mode" $ }}}
            - {name: SHARDS, value: {{ quote $shards }}}
            - {name: PODS, value: {{ quote $pods }}}
            - {name: SHARDED, value: {{ contains "vigil-shards " (include "vigil.config.server" $) | ternary "yes" "no" | quote }}}
            {{- range include "vigil.pod.env" (list $ "REDISCLI_AUTH") | fromYamlArray }}
            {{- range pick (.valueFrom | default dict) "secretKeyRef" "configMapKeyRef" }}{{ $_ := set . "optional" true }}{{ end }}
            - {{ toJson . }}
            {{- end }}
            {{- else }}
            - {name: FRESH_START, value: {{ include "vigil.freshStart" $ | quote }}}
            {{- end }}
          resources:
            requests: {cpu: 50m, memory: 256Mi}
            limits: {memory: 256Mi}
          volumeMounts:
            - {name: live, mountPath: /etc/vigil-live, readOnly: true}
            {{- if $tls }}
            - {name: tls, mountPath: /etc/vigil-tls, readOnly: true}
            {{- end }}
      volumes:
        - name: live
          projected:
            sources:
              - configMap:
                  name: {{ $name }}-server
                  optional: true
                  items: [{key: vigil.conf, path: server}, {key: {{ if include "vigil.witness" $ }}data{{ else }}server{{ end }}-addresses, path: server-addresses}]
              {{- if not $drain }}
              - configMap: {name: {{ $name }}-layout, optional: true}
              {{- else if eq (include "vigil.mode" $) "group" }}
              {{- range untilStep 1 16 1 }}
              - configMap: {name: {{ $name }}-shard-{{ . }}, optional: true, items: [{key: vigil.conf, path: shard-{{ . }}}]}
              {{- end }}
              {{- end }}
        {{- if $tls }}
        - name: tls
          secret: {secretName: {{ quote $.Values.tls.existingSecret }}, optional: true}
        {{- end }}
{{- end }}
