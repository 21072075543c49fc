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
Refuses an upgrade that could stop writes or open the cluster. Each guard prints its objection, or nothing. A confirmation
names the revision, because --reuse-values would carry a plain "true" into every later upgrade.
*/}}
{{- define "rollcall.checkUpgrade" -}}
{{- $live := include "rollcall.live" . | fromJson -}}
{{- if and .Release.IsUpgrade (.Values.auth).resetPassword (not $live.pods) -}}
  {{- fail "auth.resetPassword needs a running StatefulSet, or every pod would start on loopback. First upgrade with --set auth.resetPassword=false" -}}
{{- end -}}
{{- if and $live.set (ne (toString .Values.skipUpgradeCheck) (toString .Release.Revision)) -}}
  {{- $staying := min .Values.replicas (len $live.pods) | int -}}
  {{- $change := dict "Values" .Values "Release" .Release "Chart" .Chart "set" $live.set -}}
  {{- $_ := set $change "before" ((first $live.pods).pod | default $live.set.spec.template) -}}
  {{- $_ = set $change "staying" (slice $live.pods 0 $staying) -}}
  {{- $_ = set $change "leaving" (slice $live.pods $staying) -}}
  {{- $_ = set $change "wanted" (include "rollcall.pod" . | fromYaml) -}}
  {{- $_ = set $change "fingerprint" (include "rollcall.fingerprint" .) -}}
  {{- $_ = set $change "kubectl" (print "kubectl -n " .Release.Namespace) -}}
  {{- $_ = set $change "confirm" (printf "repeat this upgrade with --set skipUpgradeCheck=%d" .Release.Revision) -}}
  {{- $objections := list -}}
  {{- $guards := list "auth" -}}
  {{- if $live.pods }}{{ $guards = concat $guards (list "size" "peers" "readiness" "votes" "memory" "reset" "image") }}{{ end -}}
  {{- range $guards -}}
    {{- $objections = append $objections (include (print "rollcall.guard." .) $change | trim) -}}
  {{- end -}}
  {{- with compact $objections }}{{ fail (print "nothing was changed.\n\n" (join "\n\n" .)) }}{{ end -}}
{{- end -}}
{{- end }}

{{/*
"true" if an upgrade takes --auth away and says nothing in its place. Takes the StatefulSet (set), its lowest pod (before)
and the new template (wanted). The chart cannot see whether the cluster has stored --auth: below feature level 25 it has not.
*/}}
{{- define "rollcall.dropsAuth" -}}
{{- $present := list (include "rollcall.usualAuth" .before) (include "rollcall.usualAuth" .set.spec.template) -}}
{{- if and (has "on" $present) (not (include "rollcall.usualAuth" .wanted)) }}true{{ end -}}
{{- end }}

{{- define "rollcall.guard.auth" -}}
{{- if include "rollcall.dropsAuth" . }}
This upgrade takes --auth from the pods, which could open the cluster to every client for good.
To keep logins, add --reuse-values or your values file, or --set auth.enabled=true,auth.adminPasswordSecret=SECRET
To open the cluster, add --set auth.enabled=false,extraEnv.ROLLCALL_AUTH=false
If your extraEnv is a list, edit it in your values file instead, because --set would replace it.
Only to undo a rollout of --auth that has stalled, {{ .confirm }}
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

If that needs a login, run rollcall through kubectl port-forward instead. A pod that is down or has restarted cannot show its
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

{{/*
A voter's replacement can be Pending too, but its claim is bound and older than the pod. A voter whose volume is being
replaced cannot be told from a new pod, so the notes warn of it.
*/}}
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
  3. {{ .kubectl }} delete pod --wait=false {{ join " " $names }}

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
If this upgrade is the repair, follow "Undo a stalled rollout" in the chart's README, which replaces {{ $unready }} first.
Only after its first step, {{ .confirm }}
{{- end -}}
{{- end }}

{{/* A pod that is unready for a password reset or for lack of memory still votes, so the majority may depend on it. */}}
{{- define "rollcall.guard.votes" -}}
{{- $ready := 0 -}}
{{- $voter := "" -}}
{{- range $member := .staying -}}
  {{- if .ready -}}
    {{- $ready = add1 $ready -}}
  {{- else if ne (dig "metadata" "annotations" "rollcall.io/template" "" .pod) $.fingerprint -}}
    {{- range (.pod.status).containerStatuses -}}
      {{- if and (eq .name "rollcall") (.state).running }}{{ $voter = $member.name }}{{ end -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- $size := len .staying -}}
{{- if and $voter (gt (sub $size $ready) 1) (le (mul 2 $ready) $size) (not (include "rollcall.skipsReadiness" .)) }}
{{ $voter }} is unready but running, so it may still vote, and this upgrade would replace it. With {{ $ready }} of {{ $size }} pods ready,
writes could stop. Repair the other unready pods first. If writes have stopped already, or you accept a pause,
{{ .confirm }}
{{- end -}}
{{- end }}

{{/* "adds" or "lowers" if the second pod of a list has a tighter memory limit than the first. */}}
{{- define "rollcall.tightensMemory" -}}
{{- $old := (((include "rollcall.container" (first .) | fromJson).resources).limits).memory -}}
{{- $new := (((include "rollcall.container" (last .) | fromJson).resources).limits).memory -}}
{{- if and $new (not $old) -}}
  adds
{{- else if and $new (lt (include "rollcall.bytes" $new | int64) (include "rollcall.bytes" $old | int64)) -}}
  lowers
{{- end -}}
{{- end }}

{{/* "true" if an image's tag is a version up to 1.1.0. A tag such as v2 or a date says nothing about the version. */}}
{{- define "rollcall.isOldImage" -}}
{{- if regexMatch `:v?(0\.\d+\.\d+|1\.0\.\d+|1\.1\.0)(@.*)?$` . }}true{{ end -}}
{{- end }}

{{/* A limit that is too low is harmless only if it reaches one pod, and that pod stays unready. */}}
{{- define "rollcall.guard.memory" -}}
{{- $tightens := include "rollcall.tightensMemory" (list .before .wanted) -}}
{{- $image := (include "rollcall.container" .wanted | fromJson).image -}}
{{- if and $tightens (gt (int .Values.replicas) (int .set.spec.replicas)) }}
Change the memory limit and replicas in separate upgrades, and let the first rollout finish. All new pods would get the
limit at once, and could join as voters that cannot hold the state. If you know that it fits,
{{ .confirm }}
{{- else if and $tightens (include "rollcall.isOldImage" $image) }}
This upgrade {{ $tightens }} a memory limit for {{ $image }}. Up to 1.1.0 a pod can turn ready with too little memory,
so the rollout may reach every pod. Upgrade the image first. If you know that the state fits,
{{ .confirm }}
{{- end -}}
{{- end }}

{{- define "rollcall.skipsReadiness" -}}
{{- if has (toString .Values.skipUpgradeCheck | lower) (list "true" "yes" "1") }}true{{ end -}}
{{- end }}

{{/* During a reset, lower pods are made from the last revision that was rolled out in full, which may be outdated. */}}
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

{{/*
A default must not replace a repository or tag that the user chose. That happens without --reuse-values, and when one
key of image replaces a whole string. Charts up to 1.1.0 did not record their default tag.
*/}}
{{- define "rollcall.guard.image" -}}
{{- $present := (include "rollcall.container" .set.spec.template | fromJson).image -}}
{{- $parts := .Values.image | default dict -}}
{{- if kindIs "map" $parts -}}
{{- $defaultRepository := hasPrefix "rollcall:" $present -}}
{{- $defaultTag := and $defaultRepository (include "rollcall.isOldImage" $present) -}}
{{- with dig "metadata" "annotations" "rollcall.io/default-tag" "" .set }}{{ $defaultTag = hasSuffix (print ":" .) $present }}{{ end -}}
{{- $lost := list -}}
{{- if not (or $parts.repository $defaultRepository) }}{{ $lost = append $lost "image.repository" }}{{ end -}}
{{- if not (or $parts.tag $defaultTag (hasSuffix (print ":" .Chart.AppVersion) $present)) }}{{ $lost = append $lost "image.tag" }}{{ end -}}
{{- if $lost }}
The pods run {{ $present }}, but would fall back to {{ (include "rollcall.container" .wanted | fromJson).image }}. Set {{ join " and " $lost }}.
If you forgot --reuse-values or your values file, add that instead. If you mean it, {{ .confirm }}
{{- end -}}
{{- end -}}
{{- end }}
