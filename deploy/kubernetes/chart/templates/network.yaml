apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{ include "rollcall.labels" . }}
  {{- with (.Values.service).annotations }}
  annotations: {{ include "rollcall.textMap" . }}
  {{- end }}
spec:
  selector: {{ include "rollcall.labels" . }}
  ports:
    - {name: http, port: 8848}
    # Plain TCP to a service mesh: one that spreads the calls of a connection breaks the protocol.
    - {name: tcp-grpc, port: 9848, appProtocol: tcp}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-peers
spec:
  clusterIP: None
  # Pods must find one another to become ready.
  publishNotReadyAddresses: true
  selector: {{ include "rollcall.labels" . }}
  ports:
    - {name: tcp-peer, port: 7848}
{{- if (.Values.networkPolicy).enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}
spec:
  podSelector:
    matchLabels: {{ include "rollcall.labels" . }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{ include "rollcall.labels" . }}
    - from: {{ toJson (.Values.networkPolicy.clients | default list) }}
      ports: [{port: 8848}, {port: 9848}]
    {{- with .Values.networkPolicy.monitoring }}
    - from: {{ toJson . }}
      ports: [{port: 8848}]
    {{- end }}
{{- end }}
