{{- if (.Values.peerIssuer | default dict).name }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $.Release.Name }}-peers
spec:
  secretName: {{ $.Release.Name }}-peers
  issuerRef: {{ toJson .Values.peerIssuer }}
  dnsNames: ["*.{{ $.Release.Name }}-peers"]
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, rotationPolicy: Always}
{{- end }}
{{- if (.Values.serviceMonitor).enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}
  {{- with .Values.serviceMonitor.labels }}
  labels: {{ include "rollcall.textMap" . }}
  {{- end }}
spec:
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: {{ include "rollcall.labels" . }}
  endpoints:
    - port: http
      {{- if include "rollcall.needsHTTPS" . }}
      scheme: https
      tlsConfig:
        # Prometheus dials the pods' IP addresses, which no certificate names.
        serverName: {{ .Release.Name }}.{{ .Release.Namespace }}.svc
        {{- with .Values.clientTLSSecret }}
        ca: {secret: {name: {{ include "rollcall.text" . }}, key: ca.crt}}
        {{- end }}
      {{- end }}
      {{- with .Values.serviceMonitor.basicAuthSecret }}
      basicAuth:
        username: {name: {{ include "rollcall.text" . }}, key: username}
        password: {name: {{ include "rollcall.text" . }}, key: password}
      {{- end }}
{{- end }}
