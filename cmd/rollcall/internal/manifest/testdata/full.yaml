apiVersion: rollcall/v1
namespaces:
  - {id: prod, description: Customer traffic}
  - {id: old}
services:
  - namespace: prod
    service: db
    protectThreshold: 0.3
    metadata: {version: "1.10"}
    clusters:
      - {name: DEFAULT, checker: {type: NONE}}
      - {name: web, checker: {type: HTTP, path: /healthz, port: 9000}}
      - {name: plain}
  - {namespace: old, service: PAY@@legacy}
  - {service: busy, protectThreshold: 0.5}
instances:
  - {namespace: prod, service: db, ip: 10.0.0.1, port: 5432, weight: 0.001}
  - {namespace: prod, service: db, ip: 10.0.0.2, port: 5432, metadata: {role: replica}}
overrides:
  - {namespace: prod, service: db, ip: 10.0.0.2, port: 5432, enabled: false, until: 2200-01-01T02:00:00+02:00}
  - {service: busy, ip: 10.0.0.9, port: 80, weight: 3, until: 2001-01-01T00:00:00Z}
users:
  - {name: ann, roles: [shop]}
permissions:
  - {role: shop, resource: "prod:*:*", action: rw}
