# No image is published: build one with scripts/image.sh and push it to your own registry.
image: rollcall:latest
imagePullSecrets: []

replicas: 3
# How many pods form the cluster at its first start; the others join them. Leave it as it is when you scale.
founders: 3

# An existing Secret whose key "secret" holds the cluster secret.
clusterSecret: rollcall

# More flags of `rollcall serve`, such as --auth.
args: []

storage:
  size: 10Gi
  className: ""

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

serviceMonitor:
  enabled: false
  # With --auth: a Secret with the keys "username" and "password".
  basicAuthSecret: ""
