{{- $set := get (include "vigil.components" . | fromYaml) (ternary "sentinel" "server" (eq .Values.mode "sentinel")) -}}
# Where clients discover the topology: any ready Sentinel, or node of a group or cluster.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "vigil.name" . }}
  labels: {{- include "vigil.labels" . | nindent 4 }}
spec:
  selector: {{- toYaml $set.selector | nindent 4 }}
  ports:
    - {name: redis, port: {{ $set.port }}}
