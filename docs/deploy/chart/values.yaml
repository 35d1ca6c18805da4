# See docs/operate/deployment.md

# Required. The image that you have built from the Dockerfile of the distribution, with its tag.
image: ""
imagePullPolicy: IfNotPresent
imagePullSecrets: []

# The number of voting members, which are the first pods: 1, 3, 5, 7 or 9.
size: 3
# The number of pods, at least the size. Further pods pass their calls to the members.
replicas: 3

# After the majority was lost: the name of the pod that continues. See docs/operate/recovery.md
forceNewCluster: ""

# Where two copies of the store have diverged: the writes to give up, as the log names them.
discardHistory: ""

# Continuous backups. Their other flags, such as --backup-retention=720h, go into extraArgs.
backup:
  # s3://bucket/prefix, with ?endpoint=URL&region=NAME if needed. With a volume, file:/var/lib/backups.
  location: ""
  # With if-empty, the cluster starts with its newest backup if no pod has data. If extraArgs has
  # --initial-cluster-state=existing, remove that flag for the restore.
  restore: never
  # A Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. All of its entries become variables.
  credentials: ""
  # A Secret whose entry "keys" has the keys for encryption, one per line. Keep a copy outside of Kubernetes.
  keys: ""
  # Instead of S3: one volume to which all pods can write, such as {persistentVolumeClaim: {claimName: backups}}.
  # Create the folder "timelines" in the location once. The server never creates it.
  volume: {}

# An existing service account for the pods, such as one with a role for the bucket instead of backup.credentials.
serviceAccountName: ""

# A snapshot, which is restored if no pod has data.
restore:
  # Its path in the volume.
  file: ""
  # A volume that all pods can read, such as {persistentVolumeClaim: {claimName: backups}}.
  volume: {}
  # How much the revision is increased before the autopilot raises it to a safe one.
  bumpRevision: 0

# How members recognize each other. By default, by a secret that is generated at the installation.
peers:
  # Your own Secret with the key "secret". Required with "helm template", which would generate a new one each time.
  secret: ""
  # The former Secret, while it is replaced.
  previousSecret: ""
  # Instead of a secret: a Secret with tls.crt, tls.key and ca.crt. The CA must only issue certificates of members.
  certificates: ""

clients:
  # A Secret with tls.crt and tls.key. Without it, clients connect without TLS.
  certificates: ""
  # Whether clients need a certificate that ca.crt of that Secret has issued.
  requireCertificates: false
  # LoadBalancer is for clients outside of Kubernetes. It requires certificates, and networkPolicy.clients.
  serviceType: ClusterIP
  # Set the annotation with which your provider keeps a load balancer out of the internet.
  serviceAnnotations: {}

networkPolicy:
  enabled: true
  # Who may connect to port 2379, besides pods of this namespace with the label <release>-client=true.
  # Entries are those of "from" in a NetworkPolicy.
  clients: []
  # Who may read the metrics on port 2381.
  monitoring: []

# Whether pods run on different nodes if possible (preferred), or do not run otherwise (required).
antiAffinity: preferred
# Whether the voting members are spread evenly over three or more zones if possible (preferred), or do not run otherwise
# (required). Choose before the installation, since a volume usually stays in its zone.
zones: preferred
nodeSelector: {}
tolerations: []

storage:
  # Six times the quota leaves room for the temporary files of backups.
  # The size and the class of the volumes cannot be changed after the installation.
  size: 12Gi
  className: ""

# The heap is at most half of the memory limit. 1Gi is enough for about 500,000 keys, see docs/operate/server.md.
resources:
  requests:
    cpu: 500m
    memory: 1Gi
  limits:
    memory: 1Gi

# Further flags of etcd, such as --auto-compaction-retention=1h.
extraArgs: []
javaOptions: ""
clusterDomain: cluster.local
