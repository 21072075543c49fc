{{- include "rollcall.checkUpgrade" . }}
{{- /* --reuse-values does not bring the default of a newer chart. */}}
{{- $stopDelay := int (ternary .Values.stopDelaySeconds 5 (hasKey .Values "stopDelaySeconds")) }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
spec:
  serviceName: {{ .Release.Name }}-peers
  replicas: {{ .Values.replicas }}
  # No pod is ready before a majority runs, so they must start together.
  podManagementPolicy: Parallel
  # The slowest gRPC clients need half a minute to publish again. With the restart, this also outlasts a spare Python connection.
  minReadySeconds: 40
  selector:
    matchLabels: {{ include "rollcall.labels" . }}
  template:
    metadata:
      labels: {{ include "rollcall.labels" . }}
    spec:
      terminationGracePeriodSeconds: {{ add 25 $stopDelay }}
      automountServiceAccountToken: false
      {{- with .Values.serviceAccountName }}
      serviceAccountName: {{ . }}
      {{- end }}
      # Service links would be ROLLCALL_* variables, which are read as settings.
      enableServiceLinks: false
      imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
      securityContext:
        {{- include "rollcall.podSecurity" . | nindent 8 }}
      {{- with .Values.topologyKey }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: {{ . }}
              labelSelector:
                matchLabels: {{ include "rollcall.labels" $ }}
      {{- end }}
      containers:
        - name: rollcall
          image: {{ .Values.image }}
          imagePullPolicy: IfNotPresent
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            {{- with .Values.backup.region }}
            - {name: AWS_REGION, value: {{ quote . }}}
            {{- end }}
          {{- with .Values.backup.credentialsSecret }}
          envFrom: [{secretRef: {name: {{ . }}}}]
          {{- end }}
          args:
            - serve
            - --node-id=$(POD)
            - --advertise=$(POD).{{ .Release.Name }}-peers:7848
            - --bootstrap-expect={{ .Values.replicas }}
            - --join={{ include "rollcall.join" . }}
            - --cluster-secret-file=/secret/secret
            - --log-format=json
            {{- if .Values.peerIssuer }}
            - --tls-cert-file=/tls/tls.crt
            - --tls-key-file=/tls/tls.key
            - --tls-ca-file=/tls/ca.crt
            {{- end }}
            {{- if .Values.clientTLSSecret }}
            - --http-tls-cert-file=/client-tls/tls.crt
            - --http-tls-key-file=/client-tls/tls.key
            - --grpc-tls-cert-file=/client-tls/tls.crt
            - --grpc-tls-key-file=/client-tls/tls.key
            {{- end }}
            {{- if .Values.backup.s3URL }}
            - --backup-s3-url={{ .Values.backup.s3URL }}
            - --backup-interval={{ .Values.backup.interval }}
            - --backup-keep={{ int .Values.backup.keep }}
            {{- with .Values.backup.recipients }}
            - {{ printf "--backup-recipient=%s" (join "," .) | quote }}
            {{- end }}
            {{- with .Values.backup.addressing }}
            - --backup-s3-addressing={{ . }}
            {{- end }}
            {{- end }}
            {{- range .Values.args }}
            - {{ quote . }}
            {{- end }}
          ports:
            - {name: http, containerPort: 8848}
            - {name: grpc, containerPort: 9848}
            - {name: peer, containerPort: 7848}
          startupProbe: {httpGet: {path: /livez, port: http}, periodSeconds: 2, failureThreshold: 150}
          livenessProbe: {httpGet: {path: /livez, port: http}, timeoutSeconds: 5, failureThreshold: 6}
          {{- if semverCompare ">=1.34.0-0" .Capabilities.KubeVersion.Version }}
          readinessProbe: {httpGet: {path: /readyz, port: http}, periodSeconds: 2, timeoutSeconds: 2}
          {{- else }}
          # Before 1.34 an update of parallel pods ignores minReadySeconds.
          readinessProbe: {httpGet: {path: /readyz, port: http}, periodSeconds: 2, timeoutSeconds: 2, initialDelaySeconds: 40}
          {{- end }}
          {{- if and $stopDelay (semverCompare ">=1.30.0-0" .Capabilities.KubeVersion.Version) }}
          # The Service sends clients here for a moment after the pod was told to stop.
          lifecycle: {preStop: {sleep: {seconds: {{ $stopDelay }}}}}
          {{- end }}
          resources: {{ toJson .Values.resources }}
          securityContext:
            {{- include "rollcall.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: secret, mountPath: /secret, readOnly: true}
            {{- if .Values.peerIssuer }}
            - {name: tls, mountPath: /tls, readOnly: true}
            {{- end }}
            {{- if .Values.clientTLSSecret }}
            - {name: client-tls, mountPath: /client-tls, readOnly: true}
            {{- end }}
            {{- if .Values.backup.caConfigMap }}
            - {name: backup-ca, mountPath: /etc/ssl/certs, readOnly: true}
            {{- end }}
      volumes:
        - {name: secret, secret: {secretName: {{ .Values.clusterSecret }}}}
        {{- if .Values.peerIssuer }}
        - {name: tls, secret: {secretName: {{ .Release.Name }}-peers}}
        {{- end }}
        {{- with .Values.clientTLSSecret }}
        - {name: client-tls, secret: {secretName: {{ . }}}}
        {{- end }}
        {{- with .Values.backup.caConfigMap }}
        - {name: backup-ca, configMap: {name: {{ . }}}}
        {{- end }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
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
