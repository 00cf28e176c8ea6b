# sentinel: one primary, its replicas and Sentinels. group: data nodes that elect their primary without Sentinels.
# cluster: sharded. Fixed after installation.
mode: sentinel

# async: as Redis. strong: linearizable, with appendfsync always. It needs three data nodes per group or shard.
# The mode group is always strong.
consistency: async

image:
  # Required: where you pushed the image built from the Dockerfile.
  repository: localhost/vigil
  # Defaults to the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

auth:
  enabled: true
  # A Secret with the key "password". Without one the chart creates it, with a random password unless one is given.
  existingSecret: ""
  password: ""

tls:
  enabled: false
  # A Secret with tls.crt, tls.key and ca.crt, as cert-manager writes. Nodes also use it as their client certificate.
  existingSecret: ""
  # Whether clients must present a certificate.
  authClients: false

# The port for metrics, the console and probes. Probes need no password.
http:
  # A Secret with the key "password", which metrics and the console then require.
  existingSecret: ""
  # Serves HTTPS with the certificate of tls.existingSecret. Needs tls.enabled.
  tls: false

server:
  # Data nodes in the modes sentinel and group, including the primary.
  count: 3
  # Lines in redis.conf syntax, added after the chart's own.
  config: ""
  storage: 8Gi
  # The heap is sized from the memory limit.
  resources:
    requests: {cpu: 250m, memory: 2Gi}
    limits: {memory: 2Gi}

sentinel:
  count: 3
  masterName: mymaster
  downAfterMilliseconds: 5000
  failoverTimeoutMilliseconds: 15000
  config: ""
  storage: 1Gi
  resources:
    requests: {cpu: 50m, memory: 256Mi}
    limits: {memory: 256Mi}

group:
  # The master name for Sentinel clients.
  name: mymaster
  # How long a silent primary is waited for.
  timeoutMilliseconds: 1000

cluster:
  shards: 3
  # Fixed after installation: consecutive pods form a shard.
  replicasPerShard: 1
  nodeTimeoutMilliseconds: 5000

serviceMonitor:
  # Needs the Prometheus Operator.
  enabled: false
  interval: 30s
  labels: {}
  # With http.tls: added to the endpoint's tlsConfig. Set serverName to a name in the certificate.
  tlsConfig: {}

# soft prefers, and hard requires, a separate topology domain for each pod of a StatefulSet.
# In cluster mode only hard keeps a primary and its replica apart; it needs as many domains as pods.
antiAffinity: soft
topologyKey: kubernetes.io/hostname
nodeSelector: {}
tolerations: []
podAnnotations: {}
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 999
  runAsGroup: 999
  fsGroup: 999
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

# Empty uses the default StorageClass.
storageClass: ""
clusterDomain: cluster.local
# Lets peers notice a restarted pod before a rolling update stops the next one. Cluster DNS may cache its old IP for 30 s.
minReadySeconds: 40
# Covers the hand-over to a replica and the final save.
terminationGracePeriodSeconds: 120
