# No image is published: build one with scripts/image.sh and push it to your own registry.
image: rollcall:1.1.0
imagePullSecrets: []

# The first start needs all of them. A change restarts the pods one at a time, because each names all in --join.
replicas: 3

# `helm upgrade` refuses to run while a pod is not ready. Set this for an upgrade that is to repair that pod.
skipUpgradeCheck: false

# How long a pod goes on serving after it was told to stop, while the Service drops it. Needs Kubernetes 1.30.
stopDelaySeconds: 5

# An existing Secret whose key "secret" holds the cluster secret.
clusterSecret: rollcall

# More flags of `rollcall serve`, such as --auth or --trace-endpoint.
args: []

# Scheduled backups to S3-compatible storage; see docs/backup.md.
backup:
  # https://HOST/BUCKET/PREFIX. Empty turns them off.
  s3URL: ""
  interval: 1h
  keep: 48
  # age public keys (age1...) to which the backups are encrypted. Without any they are plain.
  recipients: []
  # A Secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
  credentialsSecret: ""
  # A ConfigMap of PEM files with the CA of a private S3 server. They replace the public roots.
  caConfigMap: ""
  # path or virtual-host. Empty is virtual-host for Amazon, Google and Aliyun, and path for all others.
  addressing: ""
  region: ""

# An existing service account, for a pod's role that may write the backups in place of backup.credentialsSecret.
serviceAccountName: ""

# Kubernetes refuses a new size for a StatefulSet; the README says how to grow the volumes.
storage:
  size: 10Gi
  className: ""

# Set limits.memory, and requests.memory to the same size: the state budget follows the limit.
# No CPU limit: a throttled leader looks dead to the others.
resources:
  requests: {cpu: 500m, memory: 512Mi}

# Two pods never share a value of this node label. Empty allows it, for a test cluster of one machine.
topologyKey: kubernetes.io/hostname

networkPolicy:
  enabled: true
  # Who may reach the client ports, as the `from` of an ingress rule. Empty is everybody.
  clients: []

# Mutual TLS between the pods: a CA issuer of cert-manager that signs nothing else, as {name: ..., kind: Issuer}.
peerIssuer: {}

# TLS on the client ports: an existing Secret with the keys tls.crt and tls.key. Plain text is still served.
clientTLSSecret: ""

serviceMonitor:
  enabled: false
  # With --auth: a Secret with the keys "username" and "password".
  basicAuthSecret: ""

# A pod that runs `rollcall members recover` on a stopped pod's volume. Only for `helm template`; see the README.
recover:
  # The stopped pod, such as rollcall-0.
  pod: ""
  # false is a dry run.
  confirm: false
