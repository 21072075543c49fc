{{/* Identifies the pod template. A running pod that is annotated with another fingerprint will be replaced. */}}
{{- define "rollcall.fingerprint" -}}
{{ include "rollcall.pod" . | fromYaml | toJson | sha256sum | trunc 16 }}
{{- end }}

{{/*
The pod template. It does not depend on replicas, so a change of size restarts no pod.
Any value may be missing, because --reuse-values does not bring the defaults of a newer chart.
*/}}
{{- define "rollcall.pod" -}}
{{- $stopDelay := int (ternary .Values.stopDelaySeconds 5 (hasKey .Values "stopDelaySeconds")) -}}
{{- $backup := .Values.backup | default dict -}}
{{- $peerTLS := (.Values.peerIssuer | default dict).name -}}
{{- $auth := .Values.auth | default dict -}}
{{- $firstPassword := and $auth.adminPasswordSecret (not $auth.resetPassword) -}}
metadata:
  labels: {{ include "rollcall.textMap" (merge (include "rollcall.labels" . | fromYaml) (.Values.podLabels | default dict)) }}
  annotations:
    {{- range $key, $value := include "rollcall.textMap" .Values.podAnnotations | fromJson }}
    {{ quote $key }}: {{ toJson $value }}
    {{- end }}
    {{- if .Values.links }}
    {{- /* A ConfigMap would also change under old pods, which lack the Secrets that it names and could not restart. */}}
    rollcall.io/settings: {{ include "rollcall.settings" . | toJson }}
    {{- end }}
    rollcall.io/template: {{ quote .fingerprint }}
spec:
  terminationGracePeriodSeconds: {{ add 25 $stopDelay }}
  automountServiceAccountToken: false
  {{- with .Values.serviceAccountName }}
  serviceAccountName: {{ include "rollcall.text" . }}
  {{- end }}
  # Service links would be ROLLCALL_* variables, which are read as settings.
  enableServiceLinks: false
  imagePullSecrets: {{ toJson (.Values.imagePullSecrets | default list) }}
  securityContext:
    {{- include "rollcall.podSecurity" . | nindent 4 }}
  {{- include "rollcall.placement" . }}
  {{- with include "rollcall.affinity" . | fromJson }}
  affinity:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.topologySpreadConstraints }}
  topologySpreadConstraints:
    {{- range . }}
    - {{ toJson (set (deepCopy .) "labelSelector" (.labelSelector | default (dict "matchLabels" (include "rollcall.labels" $ | fromYaml)))) }}
    {{- end }}
  {{- end }}
  containers:
    - name: rollcall
      {{- include "rollcall.image" . | nindent 6 }}
      env:
        - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: REPLICAS, valueFrom: {configMapKeyRef: {name: {{ .Release.Name }}-peers, key: REPLICAS}}}
        - {name: PEERS, valueFrom: {configMapKeyRef: {name: {{ .Release.Name }}-peers, key: PEERS}}}
        {{- with $backup.region }}
        - {name: AWS_REGION, value: {{ quote . }}}
        {{- end }}
        {{- range include "rollcall.extraEnv" . | fromJsonArray }}
        - {{ toJson (merge (include "rollcall.textMap" (pick . "value") | fromJson) (omit . "value")) }}
        {{- end }}
      {{- with $backup.credentialsSecret }}
      envFrom: [{secretRef: {name: {{ include "rollcall.text" . }}}}]
      {{- end }}
      args:
        - serve
        - --node-id=$(POD)
        - --advertise=$(POD).{{ .Release.Name }}-peers:7848
        - --bootstrap-expect=$(REPLICAS)
        - --join=$(PEERS)
        - --cluster-secret-file=/secret/secret
        - --log-format=json
        {{- if $peerTLS }}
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
        {{- if $backup.s3URL }}
        - {{ print "--backup-s3-url=" $backup.s3URL | quote }}
        - {{ print "--backup-interval=" ($backup.interval | default "1h") | quote }}
        - --backup-keep={{ int $backup.keep }}
        {{- with $backup.recipients }}
        - {{ printf "--backup-recipient=%s" (join "," .) | quote }}
        {{- end }}
        {{- with $backup.addressing }}
        - {{ print "--backup-s3-addressing=" . | quote }}
        {{- end }}
        {{- end }}
        {{- if $auth.enabled }}
        - --auth
        {{- end }}
        {{- if $firstPassword }}
        - --auth-admin-password-file=/admin-password/password
        {{- end }}
        {{- if .Values.links }}
        - --config=/settings/rollcall.yaml
        {{- end }}
        {{- /* A repeated --trusted-proxies adds to the list, so a reset leaves out the flag and its value. */}}
        {{- $previous := "" }}
        {{- range .Values.args }}
        {{- $namesProxies := or (regexMatch "^--trusted-proxies(=|$)" (toString .)) (eq $previous "--trusted-proxies") }}
        {{- if not (and $auth.resetPassword $namesProxies) }}
        - {{ include "rollcall.text" . }}
        {{- end }}
        {{- $previous = toString . }}
        {{- end }}
        {{- if $auth.resetPassword }}
        # The last flag wins. On loopback the readiness probe fails, which keeps the pod out of the Service.
        - --auth=false
        - --http-addr=127.0.0.1:8848
        - --grpc-addr=127.0.0.1:9848
        {{- if include "rollcall.valuesSet" (list . "tls-required") }}
        - --tls-required=false
        {{- end }}
        - --http-tls-required=false
        - --http-tls-client-ca-file=
        - --trusted-proxies=
        {{- end }}
      ports:
        - {name: http, containerPort: 8848}
        - {name: grpc, containerPort: 9848}
        - {name: peer, containerPort: 7848}
      {{- if not $auth.resetPassword }}
      startupProbe: {httpGet: {path: /livez, port: http}, periodSeconds: 2, failureThreshold: 150}
      livenessProbe: {httpGet: {path: /livez, port: http}, timeoutSeconds: 5, failureThreshold: 6}
      {{- end }}
      # A member that is being removed serves for 5 s after it fails this probe, and must have left the Service by then.
      {{- if semverCompare ">=1.34.0-0" .Capabilities.KubeVersion.Version }}
      readinessProbe: {httpGet: {path: /readyz, port: http}, periodSeconds: 1, timeoutSeconds: 2, failureThreshold: 2}
      {{- else }}
      # Before 1.34 an update of parallel pods ignores minReadySeconds.
      readinessProbe: {httpGet: {path: /readyz, port: http}, periodSeconds: 1, timeoutSeconds: 2, failureThreshold: 2, initialDelaySeconds: 40}
      {{- end }}
      {{- if and $stopDelay (semverCompare ">=1.30.0-0" .Capabilities.KubeVersion.Version) }}
      # The Service sends clients here for a moment after the pod was told to stop.
      lifecycle: {preStop: {sleep: {seconds: {{ $stopDelay }}}}}
      {{- end }}
      resources: {{ include "rollcall.resources" $ }}
      securityContext:
        {{- include "rollcall.containerSecurity" . | nindent 8 }}
      volumeMounts:
        - {name: data, mountPath: /data}
        - {name: secret, mountPath: /secret, readOnly: true}
        {{- if $peerTLS }}
        - {name: tls, mountPath: /tls, readOnly: true}
        {{- end }}
        {{- if .Values.clientTLSSecret }}
        - {name: client-tls, mountPath: /client-tls, readOnly: true}
        {{- end }}
        {{- if $backup.caConfigMap }}
        - {name: backup-ca, mountPath: /etc/ssl/certs, readOnly: true}
        {{- end }}
        {{- if $firstPassword }}
        - {name: admin-password, mountPath: /admin-password, readOnly: true}
        {{- end }}
        {{- if .Values.links }}
        - {name: settings, mountPath: /settings, readOnly: true}
        {{- end }}
        {{- range .Values.extraVolumeMounts }}
        - {{ toJson . }}
        {{- end }}
  volumes:
    - {name: secret, secret: {secretName: {{ include "rollcall.text" .Values.clusterSecret }}}}
    {{- if $peerTLS }}
    - {name: tls, secret: {secretName: {{ .Release.Name }}-peers}}
    {{- end }}
    {{- with .Values.clientTLSSecret }}
    - {name: client-tls, secret: {secretName: {{ include "rollcall.text" . }}}}
    {{- end }}
    {{- with $backup.caConfigMap }}
    - {name: backup-ca, configMap: {name: {{ include "rollcall.text" . }}}}
    {{- end }}
    {{- if $firstPassword }}
    - name: admin-password
      secret: {secretName: {{ include "rollcall.text" $auth.adminPasswordSecret }}, items: [{key: password, path: password}]}
    {{- end }}
    {{- if .Values.links }}
    - name: settings
      projected:
        sources:
          - downwardAPI: {items: [{path: rollcall.yaml, fieldRef: {fieldPath: "metadata.annotations['rollcall.io/settings']"}}]}
          {{- range $i, $link := .Values.links }}
          {{- range $file := include "rollcall.linkFiles" . | fromYamlArray }}
          {{- with get $link $file.value }}
          - secret: {name: {{ include "rollcall.text" . }}, items: [{key: {{ $file.key }}, path: link-{{ $i }}-{{ $file.key }}}]}
          {{- end }}
          {{- end }}
          {{- end }}
    {{- end }}
    {{- range .Values.extraVolumes }}
    - {{ toJson . }}
    {{- end }}
{{- end }}

{{/* extraEnv as a JSON list. In a map, each name has a value, or the rest of an entry such as {valueFrom: ...}. */}}
{{- define "rollcall.extraEnv" -}}
{{- $entries := list -}}
{{- range $name, $value := .Values.extraEnv -}}
  {{- if kindIs "slice" $.Values.extraEnv -}}
    {{- $entries = append $entries $value -}}
  {{- else if kindIs "map" $value -}}
    {{- $entries = append $entries (set (deepCopy $value) "name" $name) -}}
  {{- else if not (kindIs "invalid" $value) -}}
    {{- $entries = append $entries (dict "name" $name "value" $value) -}}
  {{- end -}}
{{- end -}}
{{- toJson $entries -}}
{{- end }}

{{/* The value affinity, with the rule of topologyKey added to it. */}}
{{- define "rollcall.affinity" -}}
{{- $affinity := deepCopy (.Values.affinity | default dict) -}}
{{- with .Values.topologyKey -}}
  {{- $anti := $affinity.podAntiAffinity | default dict -}}
  {{- $required := "requiredDuringSchedulingIgnoredDuringExecution" -}}
  {{- $rule := dict "topologyKey" . "labelSelector" (dict "matchLabels" (include "rollcall.labels" $ | fromYaml)) -}}
  {{- $_ := set $affinity "podAntiAffinity" (set $anti $required (append (get $anti $required | default list) $rule)) -}}
{{- end -}}
{{- toJson $affinity -}}
{{- end }}

{{/* The files of a link: the value that names a Secret, the key in that Secret, and the setting that gets the path. */}}
{{- define "rollcall.linkFiles" -}}
- {value: tokenSecret, key: token, setting: token-file}
- {value: caSecret, key: ca.crt, setting: ca-file}
- {value: clientTLSSecret, key: tls.crt, setting: cert-file}
- {value: clientTLSSecret, key: tls.key, setting: key-file}
{{- end }}

{{/* The settings file, since links have no flags. */}}
{{- define "rollcall.settings" -}}
{{- $links := list -}}
{{- range $i, $link := .Values.links -}}
  {{- $settings := pick $link "name" "servers" "mirror" "lend" "ttl" -}}
  {{- range include "rollcall.linkFiles" . | fromYamlArray -}}
    {{- if get $link .value }}{{ $_ := set $settings .setting (printf "/settings/link-%d-%s" $i .key) }}{{ end -}}
  {{- end -}}
  {{- $links = append $links $settings -}}
{{- end -}}
{{- toYaml (dict "links" $links) -}}
{{- end }}
