# group: data nodes that elect their primary. sentinel: one primary, its replicas and Sentinels. cluster: a Redis Cluster.
# Fixed after installation. If it is empty, a release keeps its mode, and a new one is a group, with two exceptions that
# get sentinel: values that fit no group (consistency, any of sentinel, or server.count=2 without a witness), and
# Argo CD or `helm template`, which cannot see whether the release is new.
mode: ""

# For sentinel and cluster; a group is always strong. async, the default: reads are as in Redis.
# strong: linearizable, with appendfsync always. It needs three data nodes per shard.
consistency: ""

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
  # Argo CD and `helm template` need one of the two, or each rendering makes a new password.
  existingSecret: ""
  password: ""

tls:
  enabled: false
  # A Secret with tls.crt, tls.key and ca.crt, as cert-manager writes. Nodes also use it as their client certificate.
  # They load a renewed one without a restart.
  existingSecret: ""
  # A name in the certificate, for the backup, the hooks and the sidecar to check. Needed only if the certificate has
  # neither the Service's full name (NAME.NAMESPACE.svc.cluster.local) nor those of the pods.
  serverName: ""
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
  # Lines in redis.conf syntax, added after the chart's own. The pods write an AOF by default.
  config: ""
  # A Secret with the key "users.acl": `user` lines, as in an ACL file. Pods read it when they start.
  # Leave the default user out; the nodes log in as that one.
  usersSecret: ""
  # To raise it later, follow the steps in the error of the upgrade.
  storage: 8Gi
  # The heap is sized from the memory limit.
  resources:
    requests: {cpu: 250m, memory: 2Gi}
    limits: {memory: 2Gi}

# The comments show the defaults.
sentinel:
  # count: 3
  # Fixed after installation:
  # masterName: mymaster
  # downAfterMilliseconds: 5000
  # failoverTimeoutMilliseconds: 15000
  # As in server:
  # config: ""
  # usersSecret: ""
  # storage: 1Gi
  resources:
    requests: {cpu: 50m, memory: 256Mi}
    limits: {memory: 256Mi}

group:
  # The master name for Sentinel clients.
  name: mymaster
  # How long a silent primary is waited for.
  timeoutMilliseconds: 1000
  # always: fsyncs each write. everysec: a power cut of most nodes loses about a second.
  # memory: no data files; the volumes keep only votes, users, scripts and settings.
  durability: always
  # 1 to 16 groups of server.count nodes that share the keys; 0 for a plain group. Changing it grows or drains.
  # It cannot return to 0.
  shards: 0
  # The pods' vigil-group-read-port, where replicas serve reads that may be old; 0 for none.
  # The Service NAME-read leads there from its port 6379, and Sentinel lookups name it for replicas.
  # With TLS, the certificate must also name that Service.
  readPort: 0
  # Adds a pod that votes but stores no data, so that server.count can be 2 (or 4). Not with shards.
  # An upgrade never restarts that pod: its notes have the command. See docs/operate/containers.md#two-copies-and-a-witness.
  # To convert a running group of three, set this and server.count=2 in an upgrade that changes nothing else. No data node
  # restarts and no volume is deleted, but the group cannot lose a pod until the witness is ready.
  # To undo that, delete the claim data-NAME-server-2, and set both values back in the same way. Delete the claim before a
  # rollback across the conversion too.
  # Under Argo CD, set antiAffinity to hard or soft in an earlier sync, or the conversion restarts the data nodes.
  witness: false

# The pod of group.witness. It shares server.config and server.usersSecret, and ignores a VIGIL_HEAP in extraEnv.
witness:
  storage: 1Gi
  resources:
    requests: {cpu: 50m, memory: 256Mi}
    limits: {memory: 256Mi}

cluster:
  shards: 3
  # Fixed after installation: consecutive pods form a shard.
  replicasPerShard: 1
  nodeTimeoutMilliseconds: 5000

# Runs `vigil backup run` in a pod of its own.
backup:
  enabled: false
  # Set one of these: s3://BUCKET/PREFIX, or a PersistentVolumeClaim for the archive.
  bucket: ""
  existingClaim: ""
  # A Secret whose keys become environment variables: AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION, AWS_ENDPOINT_URL.
  existingSecret: ""
  # Variables that are no secret, such as AWS_REGION and HTTPS_PROXY.
  env: {}
  # For a role instead of keys. create: auto does so if there are annotations, such as eks.amazonaws.com/role-arn.
  serviceAccount:
    create: auto
    # Of the new or an existing account. A new one is named after the Deployment by default.
    name: ""
    annotations: {}
  # Public age keys (age1...) to encrypt the archive to.
  recipients: []
  retention: 7d
  snapshotInterval: 24h
  # From 400ms, the default, to 1h. A longer one makes fewer requests, and a lost site loses more.
  uploadInterval: ""
  # Local disk for what the destination has not taken yet. It should hold a compressed snapshot of every shard.
  spoolGiB: 8
  resources:
    requests: {cpu: 100m, memory: 256Mi}
    limits: {memory: 256Mi}

# Needs a network plugin that enforces policies.
networkPolicy:
  # true admits only the release's own pods and the peers below, and false creates no policy.
  # auto closes only a cluster's bus to other pods, and admits everybody to the other ports. It does nothing if a policy of
  # yours covers the pods. Argo CD and `helm template` cannot see yours, so set true or false there if you have one.
  enabled: auto
  # Lists of NetworkPolicy peers. An empty list admits nobody; the default is every pod of this namespace.
  clients: [{podSelector: {}}]
  # Who may reach metrics and the console.
  monitoring: [{podSelector: {}}]

# Keeps an update from stopping a pod while another is down, and Helm from removing pods that no hook has drained.
# It uses ValidatingAdmissionPolicies, so it needs Kubernetes 1.30 and the right to create cluster-wide objects.
# A release that has never run its hooks may still remove pods.
# auto: wherever the API exists, except in a release installed without it.
updateGuard: auto

serviceMonitor:
  # Needs the Prometheus Operator.
  enabled: false
  interval: 30s
  labels: {}
  # With http.tls: added to the endpoint's tlsConfig. Set serverName to a name in the certificate.
  tlsConfig: {}

# soft prefers, and hard requires, a separate topology domain for each pod of a StatefulSet.
# auto is soft, but requires a separate machine for each data pod if there are only two, and in a cluster with replicas.
antiAffinity: auto
topologyKey: kubernetes.io/hostname
# A constraint without a labelSelector gets that of its StatefulSet.
topologySpreadConstraints: []
priorityClassName: ""
nodeSelector: {}
tolerations: []
podAnnotations: {}
# Added to every pod and its container. The hooks get only the variables.
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 999
  runAsGroup: 999
  fsGroup: 999
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
# Leaves the ids above to OpenShift, unless you have changed them. auto: wherever its API exists, except in a release that
# already runs as 999. Argo CD cannot see that, so set false there. `helm template` cannot see the API, and needs true.
openShift: auto

# Empty uses the default StorageClass. Fixed after installation.
storageClass: ""
clusterDomain: cluster.local
# Lets peers notice a restarted pod before a rolling update stops the next one. Cluster DNS may cache its old IP for 30 s.
minReadySeconds: 40
# Covers the hand-over to a replica and the final save.
terminationGracePeriodSeconds: 120
