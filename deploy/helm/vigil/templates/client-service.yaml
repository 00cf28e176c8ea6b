{{- $set := include "vigil.entry" . | fromYaml -}}
# Any ready node of a group serves every client. A Sentinel or cluster node tells them where to go.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "vigil.name" . }}
  labels: {{- include "vigil.labels" . | nindent 4 }}
spec:
  {{- if include "vigil.shards" . | int }}
  # The nodes of all shards: the release's other pods have no port of that name.
  selector: {{- include "vigil.selector" . | nindent 4 }}
  ports:
    - {name: redis, port: {{ $set.port }}, targetPort: redis}
  {{- else }}
  selector: {{- toYaml $set.selector | nindent 4 }}
  ports:
    - {name: redis, port: {{ $set.port }}}
  {{- end }}
