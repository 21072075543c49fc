{{/* The keys of values.schema.json, which a template cannot read. Below an empty list, any key is known. */}}
{{- define "rollcall.knownKeys" -}}
image: [repository, tag, pullPolicy]
imagePullSecrets: []
replicas: []
skipUpgradeCheck: []
stopDelaySeconds: []
clusterSecret: []
args: []
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
auth: [enabled, adminPasswordSecret, resetPassword]
links: [name, servers, mirror, lend, ttl, tokenSecret, caSecret, clientTLSSecret]
backup: [s3URL, interval, keep, recipients, credentialsSecret, caConfigMap, addressing, region]
serviceAccountName: []
storage: [size, className]
resources: [requests, limits, claims]
topologyKey: []
nodeSelector: []
tolerations: []
affinity: [nodeAffinity, podAffinity, podAntiAffinity]
topologySpreadConstraints: []
priorityClassName: []
podAnnotations: []
podLabels: []
runAsGroup: []
service: [annotations]
networkPolicy: [enabled, clients, monitoring]
peerIssuer: [name, kind, group]
clientTLSSecret: []
serviceMonitor: [enabled, labels, basicAuthSecret]
recover: [pod, confirm]
global: []
{{- end }}

{{/* The paths of the values that the chart does not know, as a JSON list. */}}
{{- define "rollcall.unknownKeys" -}}
{{- $known := include "rollcall.knownKeys" . | fromYaml -}}
{{- $unknown := list -}}
{{- range $key, $value := .Values -}}
  {{- if kindIs "invalid" $value -}}
  {{- else if not (hasKey $known $key) -}}
    {{- $unknown = append $unknown $key -}}
  {{- else if get $known $key -}}
    {{- range ternary $value (list $value) (kindIs "slice" $value) -}}
      {{- range $inner, $_ := ternary . dict (kindIs "map" .) -}}
        {{- if not (has $inner (get $known $key)) }}{{ $unknown = append $unknown (print $key "." $inner) }}{{ end -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- toJson (uniq $unknown) -}}
{{- end }}

{{/* Refuses values that do not fit together. */}}
{{- define "rollcall.checkValues" -}}
{{- $own := dict "name" "rollcall" "args" (toStrings (.Values.args | default list)) "env" (include "rollcall.extraEnv" . | fromJsonArray) -}}
{{- $extras := dict "spec" (dict "containers" (list $own)) -}}
{{- if and (.Values.auth).enabled (eq (include "rollcall.auth" $extras) "off") -}}
  {{- fail "auth.enabled contradicts ROLLCALL_AUTH=false in extraEnv or --auth=false in args. To close the cluster, change that setting too, as with --set extraEnv.ROLLCALL_AUTH=true if extraEnv is a map. To open it, add --set auth.enabled=false" -}}
{{- end -}}
{{- if and (.Values.auth).enabled (not (.Values.auth).adminPasswordSecret) (not (include "rollcall.sets" (list $extras "auth"))) -}}
  {{- fail "auth.enabled needs auth.adminPasswordSecret, the name of a Secret whose key \"password\" holds the first password of admin" -}}
{{- end -}}
{{- if and .Values.peerIssuer (not (hasKey (.Values.peerIssuer | default dict) "name")) -}}
  {{- fail "peerIssuer needs a name; an empty one turns peer TLS off" -}}
{{- end -}}
{{- if and .Values.links (include "rollcall.sets" (list $extras "config")) -}}
  {{- fail "links makes a settings file, and a node reads only one: move the links into the file that your --config names" -}}
{{- end -}}
{{- range $link := .Values.links -}}
  {{- range .servers -}}
    {{- if not (regexMatch "(?i)^https?://" .) -}}
      {{- fail (printf "every server of the link %s must begin with http:// or https://" $link.name) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- range $key, $value := include "rollcall.labels" . | fromYaml -}}
  {{- if ne $value (get ($.Values.podLabels | default dict) $key | default $value | toString) -}}
    {{- fail (printf "podLabels cannot change %s, by which the Services select the pods" $key) -}}
  {{- end -}}
{{- end -}}
{{- end }}
