---
# Source: rollcall/templates/network.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: rollcall
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: rollcall, app.kubernetes.io/instance: rollcall}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {app.kubernetes.io/name: rollcall, app.kubernetes.io/instance: rollcall}
    - from: []
      ports: [{port: 8848}, {port: 9848}]

---
# Source: rollcall/templates/statefulset.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: rollcall
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: rollcall, app.kubernetes.io/instance: rollcall}
---
# Source: rollcall/templates/statefulset.yaml
# A container reads these when it starts, and needs them when its volume is empty.
apiVersion: v1
kind: ConfigMap
metadata:
  name: rollcall-peers
  # After a rollback to a chart without this ConfigMap, the pods that are not yet replaced need it to restart.
  annotations: {helm.sh/resource-policy: keep}
data:
  REPLICAS: "3"
  PEERS: "rollcall-0.rollcall-peers:7848,rollcall-1.rollcall-peers:7848,rollcall-2.rollcall-peers:7848"

---
# Source: rollcall/templates/network.yaml
apiVersion: v1
kind: Service
metadata:
  name: rollcall
  labels: {app.kubernetes.io/name: rollcall, app.kubernetes.io/instance: rollcall}
spec:
  selector: {app.kubernetes.io/name: rollcall, app.kubernetes.io/instance: rollcall}
  ports:
    - {name: http, port: 8848}
    # Plain TCP to a service mesh: one that spreads the calls of a connection breaks the protocol.
    - {name: tcp-grpc, port: 9848, appProtocol: tcp}
---
# Source: rollcall/templates/network.yaml
apiVersion: v1
kind: Service
metadata:
  name: rollcall-peers
spec:
  clusterIP: None
  # Pods must find one another to become ready.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: rollcall, app.kubernetes.io/instance: rollcall}
  ports:
    - {name: tcp-peer, port: 7848}
---
# Source: rollcall/templates/statefulset.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: rollcall
  annotations:
    rollcall.io/default-tag: "1.5.0"
spec:
  serviceName: rollcall-peers
  replicas: 3
  # No pod is ready before a majority runs, so they must start together.
  podManagementPolicy: Parallel
  # The slowest gRPC clients need half a minute to publish again. With the restart, this also outlasts a spare Python connection.
  minReadySeconds: 40
  selector:
    matchLabels: {app.kubernetes.io/name: rollcall, app.kubernetes.io/instance: rollcall}
  template:
    metadata:
      labels: {"app.kubernetes.io/instance":"rollcall","app.kubernetes.io/name":"rollcall"}
      annotations:
        rollcall.io/template: "c51ec3f5e2c3e1da"
    spec:
      terminationGracePeriodSeconds: 30
      automountServiceAccountToken: false
      # Service links would be ROLLCALL_* variables, which are read as settings.
      enableServiceLinks: false
      imagePullSecrets: []
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - labelSelector:
              matchLabels:
                app.kubernetes.io/instance: rollcall
                app.kubernetes.io/name: rollcall
            topologyKey: kubernetes.io/hostname
      containers:
        - name: rollcall
          image: rollcall:1.5.0
          imagePullPolicy: IfNotPresent
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: REPLICAS, valueFrom: {configMapKeyRef: {name: rollcall-peers, key: REPLICAS}}}
            - {name: PEERS, valueFrom: {configMapKeyRef: {name: rollcall-peers, key: PEERS}}}
          args:
            - serve
            - --node-id=$(POD)
            - --advertise=$(POD).rollcall-peers:7848
            - --bootstrap-expect=$(REPLICAS)
            - --join=$(PEERS)
            - --cluster-secret-file=/secret/secret
            - --log-format=json
          ports:
            - {name: http, containerPort: 8848}
            - {name: grpc, containerPort: 9848}
            - {name: peer, containerPort: 7848}
          startupProbe: {httpGet: {path: /livez, port: http}, periodSeconds: 2, failureThreshold: 150}
          livenessProbe: {httpGet: {path: /livez, port: http}, timeoutSeconds: 5, failureThreshold: 6}
          # A member that is being removed serves for 5 s after it fails this probe, and must have left the Service by then.
          readinessProbe: {httpGet: {path: /readyz, port: http}, periodSeconds: 1, timeoutSeconds: 2, failureThreshold: 2}
          # The Service sends clients here for a moment after the pod was told to stop.
          lifecycle: {preStop: {sleep: {seconds: 5}}}
          resources: {"requests":{"cpu":"500m","memory":"512Mi"}}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: secret, mountPath: /secret, readOnly: true}
      volumes:
        - {name: secret, secret: {secretName: "rollcall"}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
