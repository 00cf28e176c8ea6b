{{- $set := include "vigil.entry" . | fromYaml -}}
# Any ready node of a group serves every client. A Sentinel or cluster node tells them where to go.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "vigil.name" . }}
  labels: {{- include "vigil.labels" . | nindent 4 }}
spec:
  selector: {{- toYaml $set.selector | nindent 4 }}
  ports:
    - {name: redis, port: {{ $set.port }}}
