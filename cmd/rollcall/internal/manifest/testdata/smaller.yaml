# No overrides section: pruning leaves the overrides alone.
apiVersion: rollcall/v1
namespaces: []
services:
  - {namespace: prod, service: db, clusters: [{checker: {type: NONE}}]}
instances:
  - {namespace: prod, service: db, ip: 10.0.0.1, port: 5432, weight: 2}
users: []
permissions: []
