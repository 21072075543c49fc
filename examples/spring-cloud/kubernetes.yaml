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
                    login=$SPRING_CLOUD_NACOS_USERNAME:$SPRING_CLOUD_NACOS_PASSWORD
                    report=$(
                      curl -fsS --max-time 3 --retry 5 --retry-delay 1 --retry-all-errors -u "$login" -w '; ' -X PUT \
                        "http://rollcall:8848/nacos/v1/ns/instance?serviceName=greeter&ip=$POD_IP&port=8080&enabled=false" 2>&1
                      curl -gfsS --max-time 15 --retry 2 --retry-delay 1 --retry-max-time 10 --retry-all-errors -u "$login" \
                        "http://rollcall:8848/api/v1/subscribers/wait?service=greeter&instance=[$POD_IP]:8080&timeout=10s" 2>&1
                    )
                    printf 'rollcall hook: %s\n' "$report" >>/proc/1/fd/1
                    sleep 4
                    case $report in
                      *'check its '*) exit 1 ;;
                      *'"done":true'*) exit 0 ;;
                      *) exit 1 ;;
                    esac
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
