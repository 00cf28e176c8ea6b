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
  annotations:
    vigil.io/mode: {{ include "vigil.mode" $ }}
    {{- if include "vigil.guarded" $ }}
    vigil.io/update-guard: "true"
    {{- if eq $set.kind "server" }}{{ include "vigil.size" $ | nindent 4 }}{{ end }}
    {{- end }}
{{- $isWitness := eq $set.kind "witness" }}
{{- $values := $.Values.server }}
{{- if ne $set.kind "server" }}{{ $values = include (printf "vigil.%s.values" $set.kind) $ | fromJson }}{{ end }}
{{- $peers := ternary (include "vigil.witness.voters" $ | fromJson) (dict "matchLabels" $set.selector) $isWitness }}
spec:
  serviceName: {{ $set.name }}
  replicas: {{ $set.count }}
  # Pods wait for each other, so they must start together. update-guard.yaml makes updates safe all the same.
  podManagementPolicy: Parallel
  {{- if $isWitness }}
  # Its controller must not stop it while the data nodes are updated.
  updateStrategy: {type: OnDelete}
  {{- end }}
  minReadySeconds: {{ $.Values.minReadySeconds }}
  selector:
    matchLabels: {{- toYaml $set.selector | nindent 6 }}
  template:
    metadata:
      labels: {{- toYaml $set.selector | nindent 8 }}
      annotations:
        checksum/config: {{ include (print "vigil.config." $set.kind) $ | sha256sum }}
        {{- with $.Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      {{- include "vigil.pod.spec" $ | nindent 6 }}
      {{- with $.Values.topologySpreadConstraints }}
      topologySpreadConstraints:
        {{- range . }}
        - {{ toJson (ternary . (set (deepCopy .) "labelSelector" $peers) (hasKey . "labelSelector")) }}
        {{- end }}
      {{- end }}
      affinity:
        podAntiAffinity:
          {{- $term := dict "topologyKey" $.Values.topologyKey "labelSelector" $peers }}
          {{- $preferred := list }}
          {{- if eq $.Values.antiAffinity "hard" }}
          requiredDuringSchedulingIgnoredDuringExecution: {{- list $term | toYaml | nindent 12 }}
          {{- else }}
          {{- $preferred = list $term }}
          {{- if and (eq $set.kind "server") (include "vigil.apart" $) }}
          requiredDuringSchedulingIgnoredDuringExecution: {{- dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $peers | list | toYaml | nindent 12 }}
          {{- end }}
          {{- end }}
          {{- /* The scheduler applies the witness's anti-affinity to data nodes too, but not its spread constraints. */}}
          {{- if $isWitness }}
          {{- range $.Values.topologySpreadConstraints }}{{ $preferred = append $preferred (dict "topologyKey" .topologyKey "labelSelector" $peers) }}{{ end }}
          {{- end }}
          {{- with $preferred }}
          preferredDuringSchedulingIgnoredDuringExecution:
            {{- range . }}
            - weight: 100
              podAffinityTerm: {{- toYaml . | nindent 16 }}
            {{- end }}
          {{- end }}
      containers:
        - {{ include "vigil.pod.container" $ | indent 10 | trim }}
          workingDir: /data
          command: [docker-entrypoint.sh, vigil, join]
          args:
            {{- if eq (include "vigil.mode" $) "cluster" }}
            - cluster
            - --replicas={{ $.Values.cluster.replicasPerShard }}
            {{- else if eq (include "vigil.mode" $) "group" }}
            - group
            - --name={{ $.Values.group.name }}
            {{- else }}
            - {{ $component }}
            - --name={{ (include "vigil.sentinel.values" $ | fromJson).masterName }}
            - --sentinels=$(SENTINEL_ADDRESSES)
            {{- end }}
            - --servers=$(SERVER_ADDRESSES)
            - --self=$(POD_NAME).{{ $set.domain }}:{{ $set.port }}
            - --config=/etc/vigil/vigil.conf
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            # From the ConfigMap, because a list in this template would restart every pod when it changes.
            {{- range $listed, $_ := ternary (dict "server" $set) $components (eq (include "vigil.mode" $) "group") }}
            - name: {{ upper $listed }}_ADDRESSES
              valueFrom:
                configMapKeyRef: {name: {{ $set.name }}, key: {{ $listed }}-addresses}
            {{- end }}
            {{- with $http.existingSecret }}
            - name: VIGIL_HTTP_PASSWORD
              valueFrom:
                secretKeyRef: {name: {{ . | quote }}, key: password}
            {{- end }}
            {{- $env := include "vigil.pod.env" (list $ "VIGIL_PASSWORD" "REDISCLI_AUTH") }}
            {{- if $isWitness }}
            {{- range fromYamlArray $env }}
            {{- if ne .name "VIGIL_HEAP" }}
            - {{ toJson . }}
            {{- end }}
            {{- end }}
            {{- else }}
            {{- indent 12 $env }}
            {{- end }}
          {{- if and (eq (include "vigil.mode" $) "group") (not $isWitness) }}
          # Until the Service has dropped this pod, new connections still arrive.
          lifecycle:
            preStop:
              exec: {command: [sleep, "5"]}
          {{- end }}
          ports:
            - {name: redis, containerPort: {{ $set.port }}}
            - {name: http, containerPort: 9121}
            {{- with and (not $isWitness) (include "vigil.readPort" $) }}
            - {name: redis-read, containerPort: {{ . }}}
            {{- end }}
            {{- if eq (include "vigil.mode" $) "cluster" }}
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
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: config, mountPath: /etc/vigil, readOnly: true}
            {{- if $values.usersSecret }}
            - {name: users, mountPath: /etc/vigil-users, readOnly: true}
            {{- end }}
            {{- include "vigil.pod.mounts" $ | indent 12 }}
      volumes:
        - name: config
          configMap:
            name: {{ $set.name }}
        {{- with $values.usersSecret }}
        - name: users
          secret:
            secretName: {{ quote . }}
            items: [{key: users.acl, path: users.acl}]
        {{- end }}
        {{- include "vigil.pod.volumes" $ | indent 8 }}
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
