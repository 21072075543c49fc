{{- include "rollcall.checkValues" . }}
{{- include "rollcall.checkUpgrade" . }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  annotations:
    rollcall.io/default-tag: {{ quote .Chart.AppVersion }}
spec:
  serviceName: {{ .Release.Name }}-peers
  replicas: {{ .Values.replicas }}
  # No pod is ready before a majority runs, so they must start together.
  podManagementPolicy: Parallel
  # The slowest gRPC clients need half a minute to publish again. With the restart, this also outlasts a spare Python connection.
  minReadySeconds: 40
  selector:
    matchLabels: {{ include "rollcall.labels" . }}
  {{- if (.Values.auth).resetPassword }}
  # Only the highest pod gets this template. The others keep the previous one, even if they are deleted.
  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: {{ sub .Values.replicas 1 }}}}
  {{- end }}
  template:
    {{- include "rollcall.pod" (set (pick . "Values" "Release" "Chart" "Capabilities") "fingerprint" (include "rollcall.fingerprint" .)) | nindent 4 }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ include "rollcall.text" . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ include "rollcall.labels" . }}
---
# A container reads these when it starts, and needs them when its volume is empty.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-peers
  # After a rollback to a chart without this ConfigMap, the pods that are not yet replaced need it to restart.
  annotations: {helm.sh/resource-policy: keep}
data:
  REPLICAS: {{ int .Values.replicas | quote }}
  PEERS: {{ include "rollcall.join" . | quote }}
