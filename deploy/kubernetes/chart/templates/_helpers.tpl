{{- define "rollcall.labels" -}}
{app.kubernetes.io/name: rollcall, app.kubernetes.io/instance: {{ toYaml .Release.Name }}}
{{- end }}

{{- define "rollcall.podSecurity" -}}
runAsNonRoot: true
runAsUser: 65532
runAsGroup: {{ ternary 65532 .Values.runAsGroup (kindIs "invalid" .Values.runAsGroup) | int }}
fsGroup: 65532
seccompProfile: {type: RuntimeDefault}
{{- end }}

{{- define "rollcall.containerSecurity" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities: {drop: [ALL]}
{{- end }}

{{/* The peer addresses of all pods, so that one with an empty volume asks every member. */}}
{{- define "rollcall.join" -}}
{{- range $i := until (int .Values.replicas) -}}
{{ if $i }},{{ end }}{{ $.Release.Name }}-{{ $i }}.{{ $.Release.Name }}-peers:7848
{{- end -}}
{{- end }}

{{/* A scalar as a quoted string. `quote` would turn 20270101 from a values file into "2.0270101e+07". */}}
{{- define "rollcall.text" -}}
{{ ternary . (toJson .) (kindIs "string" .) | toJson }}
{{- end }}

{{/* A map as JSON with string values, as labels and annotations need them. A null removes its key. */}}
{{- define "rollcall.textMap" -}}
{{- $texts := dict -}}
{{- range $key, $value := . -}}
  {{- if not (kindIs "invalid" $value) }}{{ $_ := set $texts $key (ternary $value (toJson $value) (kindIs "string" $value)) }}{{ end -}}
{{- end -}}
{{- toJson $texts -}}
{{- end }}

{{- define "rollcall.image" -}}
{{- $name := .Values.image | default dict -}}
{{- $policy := "" -}}
{{- if kindIs "map" $name -}}
  {{- $parts := include "rollcall.textMap" $name | fromJson -}}
  {{- $name = printf "%s:%s" ($parts.repository | default "rollcall") ($parts.tag | default .Chart.AppVersion) -}}
  {{- $policy = $parts.pullPolicy -}}
{{- end -}}
image: {{ toYaml (trim $name) }}
imagePullPolicy: {{ $policy | default "IfNotPresent" }}
{{- end }}

{{/* What a pod needs to run on the machines of the volumes, indented for its spec. */}}
{{- define "rollcall.placement" -}}
  {{- with .Values.nodeSelector }}
  nodeSelector: {{ include "rollcall.textMap" . }}
  {{- end }}
  {{- with .Values.tolerations }}
  tolerations:
    {{- range . }}
    - {{ toJson (merge (include "rollcall.textMap" (pick . "value") | fromJson) (omit . "value")) }}
    {{- end }}
  {{- end }}
  {{- with .Values.priorityClassName }}
  priorityClassName: {{ include "rollcall.text" . }}
  {{- end }}
{{- end }}

{{/* A quantity of Kubernetes, such as 1.5Gi, in bytes. */}}
{{- define "rollcall.bytes" -}}
{{- $unit := regexFind "[a-zA-Z]*$" (toString .) -}}
{{- $factors := dict "m" 0.001 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 0x1p10 "Mi" 0x1p20 "Gi" 0x1p30 "Ti" 0x1p40 -}}
{{- mulf (trimSuffix $unit (toString .)) (get $factors $unit | default 1) | int64 -}}
{{- end }}

{{/* The rollcall container of a pod as JSON. A service mesh may have put its own first. */}}
{{- define "rollcall.container" -}}
{{- range (.spec).containers }}{{ if eq .name "rollcall" }}{{ toJson . }}{{ end }}{{ end -}}
{{- end }}

{{/* What the flags or variables of a pod give a setting, in lower case. Takes a list of the pod and the flag's name. */}}
{{- define "rollcall.setting" -}}
{{- $container := include "rollcall.container" (first .) | fromJson -}}
{{- $flag := print "--" (last .) -}}
{{- $variable := print "ROLLCALL_" (last . | upper | replace "-" "_") -}}
{{- $value := "" -}}
{{- range $container.env -}}
  {{- if eq .name $variable -}}
    {{- /* As text, because `default` would take the false of a values file for no value. */ -}}
    {{- $text := (include "rollcall.textMap" (pick . "value") | fromJson).value -}}
    {{- $value = $text | default .valueFrom | default "" | toString -}}
  {{- end -}}
{{- end -}}
{{- range $container.args -}}
  {{- if eq . $flag }}{{ $value = "true" }}{{ else if hasPrefix (print $flag "=") . }}{{ $value = trimPrefix (print $flag "=") . }}{{ end -}}
{{- end -}}
{{- lower $value -}}
{{- end }}

{{/* "true" if a pod turns a setting on. Takes the list of rollcall.setting. */}}
{{- define "rollcall.sets" -}}
{{- if not (has (include "rollcall.setting" .) (list "" "false" "no" "off" "0")) }}true{{ end -}}
{{- end }}

{{/* "true" if args or extraEnv turn a setting on, also during a password reset. Takes a list of the root and the flag's name. */}}
{{- define "rollcall.valuesSet" -}}
{{- $container := dict "name" "rollcall" "args" (toStrings ((first .).Values.args | default list)) "env" (include "rollcall.extraEnv" (first .) | fromJsonArray) -}}
{{- include "rollcall.sets" (list (dict "spec" (dict "containers" (list $container))) (last .)) -}}
{{- end }}

{{/* "true" if the pods refuse plain HTTP. */}}
{{- define "rollcall.needsHTTPS" -}}
{{- $needs := "" -}}
{{- range list "tls-required" "http-tls-required" "http-tls-client-ca-file" -}}
  {{- $needs = or $needs (include "rollcall.valuesSet" (list $ .)) -}}
{{- end -}}
{{- $needs -}}
{{- end }}

{{/* What a pod says about logins: "on", "off", "reset" for a lost password, or nothing, which leaves it to the cluster. */}}
{{- define "rollcall.auth" -}}
{{- if include "rollcall.sets" (list . "auth") }}on
{{- else if not (include "rollcall.setting" (list . "auth")) }}
{{- else if hasPrefix "127.0.0.1:" (include "rollcall.setting" (list . "http-addr")) }}reset
{{- else }}off
{{- end -}}
{{- end }}

{{/* Like rollcall.auth, but for a pod in a password reset, what it says without the reset. */}}
{{- define "rollcall.usualAuth" -}}
{{- $container := include "rollcall.container" . | fromJson -}}
{{- if eq (include "rollcall.auth" .) "reset" -}}
  {{- $_ := set $container "args" (without $container.args "--auth=false" "--http-addr=127.0.0.1:8848") -}}
{{- end -}}
{{- include "rollcall.auth" (dict "spec" (dict "containers" (list $container))) -}}
{{- end }}

{{/* An empty quantity is left out. That is the way to remove a limit, since --reuse-values does not apply a null. */}}
{{- define "rollcall.resources" -}}
{{- $resources := deepCopy (.Values.resources | default dict) -}}
{{- range $quantities := pick $resources "requests" "limits" -}}
  {{- range $name, $size := $quantities -}}
    {{- if has $size (list nil "") }}{{ $_ := unset $quantities $name }}{{ end -}}
  {{- end -}}
{{- end -}}
{{- toJson $resources -}}
{{- end }}
