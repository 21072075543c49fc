{{- define "rollcall.labels" -}}
{app.kubernetes.io/name: rollcall, app.kubernetes.io/instance: {{ .Release.Name }}}
{{- end }}

{{/* The peer addresses of the founders. */}}
{{- define "rollcall.join" -}}
{{- range $i := until (int .Values.founders) -}}
{{ if $i }},{{ end }}{{ $.Release.Name }}-{{ $i }}.{{ $.Release.Name }}-peers:7848
{{- end -}}
{{- end }}
