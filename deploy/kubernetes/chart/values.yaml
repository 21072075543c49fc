# No image is published: build one with scripts/image.sh and push it to your own registry.
# Either a string such as registry.example.com/rollcall:TAG, or {repository: ..., tag: "...", pullPolicy: ...}.
# The defaults are rollcall, the chart's appVersion and IfNotPresent.
image:
imagePullSecrets: []

# The first start needs all of them. A change restarts no pod. Run `rollcall members remove` before you lower it.
# If you lower it before the cluster has ever formed, delete the pods, which still wait for the old number.
replicas: 3

# `helm upgrade` refuses some changes that could stop writes. The revision number that the refusal names confirms that one
# upgrade, and skips all its checks. true skips only the checks that pods are ready, for as long as it is set.
skipUpgradeCheck: false

# How long a pod goes on serving after it was told to stop, while the Service drops it. Needs Kubernetes 1.30.
stopDelaySeconds: 5

# An existing Secret whose key "secret" holds the cluster secret. Another secret needs a pause; see the README.
clusterSecret: rollcall

# More flags of `rollcall serve`, such as --trace-endpoint.
args: []

# More variables, volumes and mounts, as in a pod's spec; for example a Secret for --oidc-client-secret-file.
# extraEnv may also be a map, such as {GOMAXPROCS: 2}.
extraEnv:
extraVolumes: []
extraVolumeMounts: []

# In a new cluster, other pods need an account. To let them in without one, put ROLLCALL_AUTH: "false" into extraEnv.
auth:
  # Also ask kubectl exec, port-forwards and sidecars for a login, and close an open cluster; see "Accounts" in the README.
  # An upgrade back to false is refused unless extraEnv sets ROLLCALL_AUTH.
  enabled: false
  # An existing Secret whose key "password" holds the first password of admin, of at least 8 characters. Without it, one pod prints one.
  # It also replaces a printed password, but no other.
  adminPasswordSecret: ""
  # Restarts the highest pod on loopback, where it asks for no login; see "Reset a lost password" in the README.
  resetPassword: false

# Links to the clusters of other sites, as in docs/sites.md, with existing Secrets in place of files.
# Unless both sites are open, install without links first: only a running cluster makes a token. See the README.
links: []
#  - name: east-west
#    servers: [https://rollcall.west.example.com:8848]
#    mirror: [{from: public, to: west}]
#    lend: [public]
#    ttl: 15m
#    tokenSecret: west-token  # key "token"
#    caSecret: west-ca        # key "ca.crt"
#    clientTLSSecret: ""      # keys "tls.crt" and "tls.key"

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

# As in a pod's spec. The rule of topologyKey is added to affinity, and a constraint without a labelSelector counts
# the pods of this release.
nodeSelector: {}
tolerations: []
affinity: {}
topologySpreadConstraints: []
priorityClassName: ""

podAnnotations: {}
podLabels: {}

# The group of the process. The volumes belong to user 65532 and open with any group.
runAsGroup: 65532

service:
  # For the clients' Service.
  annotations: {}

networkPolicy:
  enabled: true
  # Who may reach the client ports, as the `from` of an ingress rule. Empty is everybody.
  clients: []
  # Who else may reach port 8848. Name Prometheus here if clients leaves it out. That port serves the whole HTTP API.
  monitoring: []

# Optional, since pods encrypt without it: also demand certificates between them.
# A CA issuer of cert-manager that signs nothing else, as {name: ..., kind: Issuer}.
# Turning it on or off restarts all pods together, which needs a pause; see the README.
peerIssuer: {}

# TLS on the client ports: an existing Secret with the keys tls.crt and tls.key. Plain text is still served,
# unless args has --tls-required.
clientTLSSecret: ""

serviceMonitor:
  enabled: false
  # The labels by which your Prometheus selects ServiceMonitors.
  labels: {}
  # A Secret with the keys "username" and "password". Only an open cluster serves its metrics without one.
  basicAuthSecret: ""

# A pod that runs `rollcall members recover` on a stopped pod's volume. Only for `helm template`; see the README.
recover:
  # The stopped pod, such as rollcall-0.
  pod: ""
  # false is a dry run.
  confirm: false
