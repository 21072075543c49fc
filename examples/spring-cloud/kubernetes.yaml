# Two providers and a consumer, for the namespace of the Service rollcall.
# Replace greeter:1 with an image of yours that has sh and curl, and `java -jar greeter.jar` as its entry point.
# The Secret has an account that may change services and read configurations:
#   kubectl create secret generic greeter --from-literal=SPRING_CLOUD_NACOS_USERNAME=NAME --from-file=SPRING_CLOUD_NACOS_PASSWORD=FILE
# FILE must not end in a line break. In an open cluster, the Secret may be empty.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: greeter
spec:
  replicas: 2
  selector:
    matchLabels: {app: greeter}
  template:
    metadata:
      labels: {app: greeter}
    spec:
      terminationGracePeriodSeconds: 60 # includes the hook
      containers:
        - name: greeter
          image: greeter:1
          env:
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
          envFrom:
            - secretRef: {name: greeter}
          args:
            - --server.address=$(POD_IP)
            - --spring.cloud.nacos.server-addr=rollcall:8848
          readinessProbe: {httpGet: {path: /greeting, port: 8080}, periodSeconds: 2, timeoutSeconds: 2}
          resources:
            requests: {cpu: 50m, memory: 384Mi}
          securityContext:
            runAsNonRoot: true
            runAsUser: 1000
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
            seccompProfile: {type: RuntimeDefault}
          lifecycle:
            preStop:
              exec:
                command:
                  - sh
                  - -c
                  - |
                    response=$(curl -sS --fail-with-body --connect-timeout 2 -m 15 --retry 5 --retry-delay 1 --retry-max-time 25 --retry-all-errors \
                      -u "$SPRING_CLOUD_NACOS_USERNAME:$SPRING_CLOUD_NACOS_PASSWORD" -X POST \
                      "http://rollcall:8848/api/v1/instance/disable?service=greeter&ip=$POD_IP&port=8080&timeout=10s" 2>&1); result=$?
                    printf 'rollcall hook: %s\n' "$response" >>/proc/1/fd/1
                    sleep 4; exit $result
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: caller
spec:
  replicas: 1
  selector:
    matchLabels: {app: caller}
  template:
    metadata:
      labels: {app: caller}
    spec:
      containers:
        - name: caller
          image: greeter:1
          env:
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
          envFrom:
            - secretRef: {name: greeter}
          args:
            - --server.address=$(POD_IP)
            - --spring.cloud.nacos.server-addr=rollcall:8848
            - --spring.profiles.active=caller
          readinessProbe: {httpGet: {path: /greeting, port: 8080}, periodSeconds: 2, timeoutSeconds: 2}
          resources:
            requests: {cpu: 50m, memory: 384Mi}
          securityContext:
            runAsNonRoot: true
            runAsUser: 1000
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
            seccompProfile: {type: RuntimeDefault}
---
apiVersion: v1
kind: Service
metadata:
  name: caller
spec:
  selector: {app: caller}
  ports:
    - port: 8080
