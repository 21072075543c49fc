{{- /* Rendered alone with `helm template`; see "Recover from a lost majority" in the README. */}}
{{- with (.Values.recover).pod }}
{{- if $.Release.IsUpgrade }}
{{- fail "recover.pod is for `helm template -s templates/recover.yaml`, not for a release" }}
{{- end }}
apiVersion: v1
kind: Pod
metadata:
  # Without the release's labels: neither the Services nor the StatefulSet may select it.
  name: recover-{{ . }}
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  enableServiceLinks: false
  imagePullSecrets: {{ toJson ($.Values.imagePullSecrets | default list) }}
  securityContext:
    {{- include "rollcall.podSecurity" $ | nindent 4 }}
  {{- include "rollcall.placement" $ }}
  {{- with ($.Values.affinity | default dict).nodeAffinity }}
  affinity: {nodeAffinity: {{ toJson . }}}
  {{- end }}
  containers:
    - name: recover
      {{- include "rollcall.image" $ | nindent 6 }}
      args:
        - members
        - recover
        - --data-dir=/data
        - {{ if eq (toString $.Values.recover.confirm) "true" }}--yes{{ else }}--dry-run{{ end }}
      resources: {{ include "rollcall.resources" $ }}
      securityContext:
        {{- include "rollcall.containerSecurity" $ | nindent 8 }}
      volumeMounts:
        - {name: data, mountPath: /data}
  volumes:
    - {name: data, persistentVolumeClaim: {claimName: data-{{ . }}}}
{{- end }}
