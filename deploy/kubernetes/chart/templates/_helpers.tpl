{{- define "rollcall.labels" -}}
{app.kubernetes.io/name: rollcall, app.kubernetes.io/instance: {{ .Release.Name }}}
{{- end }}

{{- define "rollcall.podSecurity" -}}
runAsNonRoot: true
runAsUser: 65532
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

{{/*
Refuses an upgrade while a pod that stays is not ready. The controller replaces the highest pod without looking at
lower ones, and no disruption budget applies to that. Without a connection to a cluster nothing is found.
*/}}
{{- define "rollcall.checkUpgrade" -}}
{{- if and .Release.IsUpgrade (not .Values.skipUpgradeCheck) -}}
{{- $running := dig "spec" "replicas" 0 (lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name) -}}
{{- range $i := until (int (min $running .Values.replicas)) -}}
{{- $name := printf "%s-%d" $.Release.Name $i -}}
{{- $pod := lookup "v1" "Pod" $.Release.Namespace $name -}}
{{- $ready := false -}}
{{- range dig "status" "conditions" list $pod -}}
{{- if and (eq .type "Ready") (eq .status "True") }}{{ $ready = true }}{{ end -}}
{{- end -}}
{{- if or (not $ready) (dig "metadata" "deletionTimestamp" "" $pod) -}}
{{- fail (printf "pod %s is not ready, and an upgrade would stop a second one: repair it first, or set skipUpgradeCheck=true" $name) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end }}
