# Values for test/deploy/chart, with text that YAML would take for something else.
image: {repository: "registry.example:5000/rollcall", tag: 20270101, pullPolicy: Always}
replicas: "5"
clusterSecret: "123"
args: [--max-connections, 2000000, "--oidc-name=a: b # c"]
nodeSelector: {registry: true}
tolerations: [{key: dedicated, value: 1, effect: NoSchedule}]
affinity:
  nodeAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - {weight: 1, preference: {matchExpressions: [{key: ssd, operator: Exists}]}}
  podAntiAffinity:
    requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: rack, labelSelector: {matchLabels: {app: db}}}]
topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule}]
priorityClassName: "no"
podAnnotations: {prometheus.io/port: 8848, note: "{{ 订单 }}\nsecond: line"}
podLabels: {team: 7}
runAsGroup: 0
service:
  annotations: {internal: true}
extraEnv: [{name: GOMAXPROCS, value: 2}]
extraVolumes: [{name: oidc, secret: {secretName: oidc}}]
extraVolumeMounts: [{name: oidc, mountPath: /oidc}]
resources:
  limits: {memory: 2Gi, cpu: null}
networkPolicy:
  clients: [{podSelector: {}}]
  monitoring: [{namespaceSelector: {matchLabels: {name: monitoring}}}]
auth:
  enabled: true
  adminPasswordSecret: admin
links:
  - name: east-west
    servers: ["https://127.0.0.1:1"]
    mirror: [{from: public, to: west}]
    lend: [public]
    tokenSecret: west-token
    caSecret: west-ca
global: {anything: 1}
