{{/*
The release as it runs, as JSON: its StatefulSet (set) and, by ordinal, its pods as {name, pod, ready, claim}.
Without a connection to a cluster nothing is found, so nothing is refused.
*/}}
{{- define "rollcall.live" -}}
{{- $set := dict -}}
{{- if .Release.IsUpgrade }}{{ $set = lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}{{ end -}}
{{- $pods := list -}}
{{- range $i := until (int ($set.spec).replicas) -}}
  {{- $name := printf "%s-%d" $.Release.Name $i -}}
  {{- $pod := lookup "v1" "Pod" $.Release.Namespace $name -}}
  {{- $ready := false -}}
  {{- range ($pod.status).conditions -}}
    {{- if and (eq .type "Ready") (eq .status "True") }}{{ $ready = not $pod.metadata.deletionTimestamp }}{{ end -}}
  {{- end -}}
  {{- $claim := dict -}}
  {{- if ge $i (int $.Values.replicas) }}{{ $claim = lookup "v1" "PersistentVolumeClaim" $.Release.Namespace (print "data-" $name) }}{{ end -}}
  {{- $pods = append $pods (dict "name" $name "pod" $pod "ready" $ready "claim" $claim) -}}
{{- end -}}
{{- toJson (dict "set" $set "pods" $pods) -}}
{{- end }}

{{/*
Refuses an upgrade that could stop writes. Each guard prints its objection, or nothing. A confirmation names the
revision, because --reuse-values would carry a plain "true" into every later upgrade.
*/}}
{{- define "rollcall.checkUpgrade" -}}
{{- $live := include "rollcall.live" . | fromJson -}}
{{- if and $live.pods (ne (toString .Values.skipUpgradeCheck) (toString .Release.Revision)) -}}
  {{- $staying := min .Values.replicas (len $live.pods) | int -}}
  {{- $change := dict "Values" .Values "Release" .Release "set" $live.set -}}
  {{- $_ := set $change "staying" (slice $live.pods 0 $staying) -}}
  {{- $_ = set $change "leaving" (slice $live.pods $staying) -}}
  {{- $_ = set $change "wanted" (include "rollcall.pod" . | fromYaml) -}}
  {{- $_ = set $change "fingerprint" (include "rollcall.fingerprint" .) -}}
  {{- $_ = set $change "kubectl" (print "kubectl -n " .Release.Namespace) -}}
  {{- $_ = set $change "confirm" (printf "repeat this upgrade with --set skipUpgradeCheck=%d" .Release.Revision) -}}
  {{- $objections := list -}}
  {{- range list "size" "peers" "readiness" "reset" "image" -}}
    {{- $objections = append $objections (include (print "rollcall.guard." .) $change | trim) -}}
  {{- end -}}
  {{- with compact $objections }}{{ fail (print "nothing was changed.\n\n" (join "\n\n" .)) }}{{ end -}}
{{- end -}}
{{- end }}

{{- define "rollcall.guard.size" -}}
{{- $voters := list -}}
{{- range .leaving -}}
  {{- if not (or (include "rollcall.looksRemoved" .) (include "rollcall.neverRan" .)) }}{{ $voters = prepend $voters .name }}{{ end -}}
{{- end -}}
{{- if and $voters (not .staying) }}
replicas=0 stops the whole cluster; its volumes stay. If you mean that, {{ .confirm }}
{{- else if $voters }}
{{ join " and " $voters }} may still vote, and a voter without a pod counts against the majority. First run:
{{ range $voters }}
  {{ $.kubectl }} exec {{ $.Release.Name }}-0 -- /rollcall members remove {{ . }} --yes
{{- end }}

With accounts, run rollcall through kubectl port-forward instead. A pod that is down or has restarted cannot show its
removal: once "rollcall members" no longer lists it as a member, {{ .confirm }}
{{- end -}}
{{- end }}

{{/*
A removed member turns unready while its process keeps running. A voter that crashed, or is stuck at its start, was
unready before its present process began. A lost machine leaves the container's own status at ready.
*/}}
{{- define "rollcall.looksRemoved" -}}
{{- range $container := (.pod.status).containerStatuses -}}
  {{- if and (eq .name "rollcall") .started (not .ready) (.state).running (not $.pod.metadata.deletionTimestamp) -}}
    {{- range $.pod.status.conditions -}}
      {{- if and (eq .type "Ready") (gt (.lastTransitionTime | default "") $container.state.running.startedAt) }}true{{ end -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- end }}

{{/* A voter's replacement can be Pending too, but its claim is bound and older than the pod. */}}
{{- define "rollcall.neverRan" -}}
{{- if eq ((.pod.status).phase | default "Pending") "Pending" -}}
  {{- if eq ((.claim.status).phase | default "Pending") "Pending" -}}
    true
  {{- else if .pod -}}
    {{- $layout := "2006-01-02T15:04:05Z07:00" -}}
    {{- $claimed := toDate $layout .claim.metadata.creationTimestamp | unixEpoch -}}
    {{- if le (sub (toDate $layout .pod.metadata.creationTimestamp | unixEpoch) $claimed) 5 }}true{{ end -}}
  {{- end -}}
{{- end -}}
{{- end }}

{{/* What two pods must have in common to talk, in words. */}}
{{- define "rollcall.peerTerms" -}}
peer TLS {{ if include "rollcall.sets" (list . "tls-cert-file") }}on{{ else }}off{{ end }}
{{- range .spec.volumes }}{{ if eq .name "secret" }} and clusterSecret {{ .secret.secretName }}{{ end }}{{ end -}}
{{- end }}

{{/* Compares with the ready pods and not with the StatefulSet, so that going back to what they run is allowed. */}}
{{- define "rollcall.guard.peers" -}}
{{- $wanted := include "rollcall.peerTerms" .wanted -}}
{{- $present := $wanted -}}
{{- $names := list -}}
{{- range $i, $_ := .staying -}}
  {{- if and .ready (ne (include "rollcall.peerTerms" .pod) $wanted) }}{{ $present = include "rollcall.peerTerms" .pod }}{{ end -}}
  {{- if lt (add1 $i) (int $.Values.replicas) }}{{ $names = append $names .name }}{{ end -}}
{{- end -}}
{{- if and $names (ne $present $wanted) }}
This change needs a pause: the pods have {{ $present }}, and cannot talk to one with
{{ $wanted }}. They must restart together, and requests fail until they are ready again.

  1. When that suits you, {{ .confirm }}
  2. Wait until the new {{ .Release.Name }}-{{ sub .Values.replicas 1 }} is Running, which shows that its Secrets exist. It stays unready.
  3. {{ .kubectl }} delete pod {{ join " " $names }}

For the same secret under another name, step 1 is enough, and there is no pause.
To take back a peerIssuer, use --set peerIssuer.name= because --reuse-values does not apply a null.
{{- end -}}
{{- end }}

{{/*
The controller goes down from the highest pod: it deletes one of another revision, ready or not, and waits at an
unready one of the new revision. It does not look at lower pods, and no disruption budget applies. So a second pod
stops only if a ready pod is replaced above an unready one.
*/}}
{{- define "rollcall.guard.readiness" -}}
{{- $unready := "" -}}
{{- $second := "" -}}
{{- range .staying -}}
  {{- if not .ready -}}
    {{- $unready = $unready | default .name -}}
  {{- else if and $unready (ne (dig "metadata" "annotations" "rollcall.io/template" "" .pod) $.fingerprint) -}}
    {{- $second = .name -}}
  {{- end -}}
{{- end -}}
{{- if and $second (not (include "rollcall.skipsReadiness" .)) }}
Pod {{ $unready }} is not ready, and this upgrade would also stop {{ $second }}. Wait for it, or repair it first.
If this upgrade is the repair, {{ .confirm }} and at once run
"{{ .kubectl }} delete pod {{ $unready }}". Writes stop while no majority runs.
{{- end -}}
{{- end }}

{{- define "rollcall.skipsReadiness" -}}
{{- if has (toString .Values.skipUpgradeCheck | lower) (list "true" "yes" "1") }}true{{ end -}}
{{- end }}

{{/* During a reset, lower pods are made from the last revision that was rolled out in full, which may lack accounts. */}}
{{- define "rollcall.guard.reset" -}}
{{- if (.Values.auth).resetPassword -}}
{{- if dig "spec" "updateStrategy" "rollingUpdate" "partition" 0 .set }}
auth.resetPassword is still set, so this upgrade would reach only one pod. Add --set auth.resetPassword=false
{{- else if ne (int .Values.replicas) (int .set.spec.replicas) }}
Change replicas and auth.resetPassword in separate upgrades.
{{- else if ne (dig "status" "currentRevision" "" .set) (dig "status" "updateRevision" "" .set) }}
auth.resetPassword must wait for the present rollout: {{ .kubectl }} rollout status statefulset/{{ .Release.Name }}
{{- end -}}
{{- end -}}
{{- end }}

{{/* --set image.tag replaces an image that was given as a string, and its registry with it. */}}
{{- define "rollcall.guard.image" -}}
{{- $present := (include "rollcall.container" .set.spec.template | fromJson).image -}}
{{- if kindIs "map" .Values.image -}}
{{- if not (or .Values.image.repository (hasPrefix "rollcall:" $present)) }}
The pods run {{ $present }}, but the new image names no repository. Set image.repository too.
{{- end -}}
{{- end -}}
{{- end }}
