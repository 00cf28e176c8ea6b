{{- $components := include "vigil.components" . | fromYaml }}
{{- $http := .Values.http | default dict }}
{{- $scheme := ternary "HTTPS" "HTTP" ($http.tls | default false) }}
{{- range $component, $set := $components }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $set.name }}
  labels: {{- include "vigil.labels" $ | nindent 4 }}
{{- $values := get $.Values $component }}
spec:
  serviceName: {{ $set.name }}
  replicas: {{ $set.count }}
  # Pods wait for each other, so they must start together. Updates still go one pod at a time.
  podManagementPolicy: Parallel
  minReadySeconds: {{ $.Values.minReadySeconds }}
  selector:
    matchLabels: {{- toYaml $set.selector | nindent 6 }}
  template:
    metadata:
      labels: {{- toYaml $set.selector | nindent 8 }}
      annotations:
        checksum/config: {{ include (print "vigil.config." $component) $ | sha256sum }}
        {{- with $.Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ $.Values.terminationGracePeriodSeconds }}
      securityContext: {{- toYaml $.Values.podSecurityContext | nindent 8 }}
      imagePullSecrets: {{ toJson $.Values.image.pullSecrets }}
      nodeSelector: {{ toJson $.Values.nodeSelector }}
      tolerations: {{ toJson $.Values.tolerations }}
      affinity:
        podAntiAffinity:
          {{- $term := dict "topologyKey" $.Values.topologyKey "labelSelector" (dict "matchLabels" $set.selector) }}
          {{- if eq $.Values.antiAffinity "hard" }}
          requiredDuringSchedulingIgnoredDuringExecution: {{- list $term | toYaml | nindent 12 }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm: {{- toYaml $term | nindent 16 }}
          {{- end }}
      containers:
        - name: vigil
          image: "{{ $.Values.image.repository }}:{{ $.Values.image.tag | default $.Chart.AppVersion }}"
          imagePullPolicy: {{ $.Values.image.pullPolicy }}
          workingDir: /data
          command: [docker-entrypoint.sh, vigil, join]
          args:
            {{- if eq $.Values.mode "cluster" }}
            - cluster
            - --replicas={{ $.Values.cluster.replicasPerShard }}
            {{- else if eq $.Values.mode "group" }}
            - group
            - --name={{ $.Values.group.name }}
            {{- else }}
            - {{ $component }}
            - --name={{ $.Values.sentinel.masterName }}
            - --sentinels={{ join "," $components.sentinel.addresses }}
            {{- end }}
            - --servers={{ join "," $components.server.addresses }}
            - --self=$(POD_NAME).{{ $set.domain }}:{{ $set.port }}
            - --config=/etc/vigil/vigil.conf
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            {{- if $.Values.auth.enabled }}
            {{- range list "VIGIL_PASSWORD" "REDISCLI_AUTH" }}
            - name: {{ . }}
              valueFrom:
                secretKeyRef:
                  name: {{ $.Values.auth.existingSecret | default (include "vigil.name" $) }}
                  key: password
            {{- end }}
            {{- end }}
            {{- with $http.existingSecret }}
            - name: VIGIL_HTTP_PASSWORD
              valueFrom:
                secretKeyRef: {name: {{ . | quote }}, key: password}
            {{- end }}
          ports:
            - {name: redis, containerPort: {{ $set.port }}}
            - {name: http, containerPort: 9121}
            {{- if eq $.Values.mode "cluster" }}
            - {name: bus, containerPort: 16379}
            {{- end }}
          startupProbe:
            tcpSocket: {port: http}
            periodSeconds: 2
            failureThreshold: 300
          # Not /health: a replica that is loading or has lost its primary must not be restarted.
          livenessProbe:
            httpGet: {path: {{ if $http.existingSecret }}/live{{ else }}/metrics{{ end }}, port: http, scheme: {{ $scheme }}}
            periodSeconds: 10
            timeoutSeconds: 6
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /health, port: http, scheme: {{ $scheme }}}
            periodSeconds: 2
            timeoutSeconds: 6
          resources: {{- toYaml $values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: config, mountPath: /etc/vigil, readOnly: true}
            {{- if $.Values.tls.enabled }}
            - {name: tls, mountPath: /etc/vigil-tls, readOnly: true}
            {{- end }}
      volumes:
        - name: config
          configMap:
            name: {{ $set.name }}
        {{- if $.Values.tls.enabled }}
        - name: tls
          secret:
            secretName: {{ required "tls.enabled needs tls.existingSecret" $.Values.tls.existingSecret }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $.Values.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ $values.storage }}
{{- end }}
