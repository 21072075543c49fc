groups:
  - name: rollcall
    rules:
      - alert: RollcallNodeDown
        expr: up{job="rollcall"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          runbook: deploy/prometheus/README.md#rollcallnodedown
      - alert: RollcallNoLeader
        expr: rollcall_raft_leader_known == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} knows no leader and refuses writes"
          runbook: deploy/prometheus/README.md#rollcallnoleader
      - alert: RollcallFrequentElections
        expr: delta(rollcall_raft_term[15m]) > 5
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "more than five elections in 15 minutes"
          runbook: deploy/prometheus/README.md#rollcallfrequentelections
      - alert: RollcallNodeBehind
        expr: rollcall_lag_seconds > 5
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} serves old lists"
          runbook: deploy/prometheus/README.md#rollcallnodebehind
      - alert: RollcallClockWrong
        expr: abs(rollcall_clock_offset_seconds) > 60
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "the clock of {{ $labels.instance }} is off by {{ $value | humanizeDuration }}"
          runbook: deploy/prometheus/README.md#rollcallclockwrong
      - alert: RollcallServiceDown
        # Only leaders count problems. The range bridges a change of leader. A leader of 1.1.0 has only rollcall_problems.
        expr: |
          max without (instance, pod, kind) (
            rollcall_service_problems{kind="down"} or max_over_time(rollcall_service_problems{kind="down"}[30s])
            or on (job, instance) (rollcall_problems{kind="down"} > 0 or max_over_time(rollcall_problems{kind="down"}[30s]) > 0))
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ if $labels.group }}{{ or $labels.exported_service $labels.service }} is{{ else }}{{ $value }} services are{{ end }} down{{ with or $labels.exported_namespace $labels.namespace }} in namespace {{ . }}{{ end }}"
          runbook: deploy/prometheus/README.md#rollcallservicedown
      - alert: RollcallServiceProblems
        expr: |
          max without (instance, pod) (
            rollcall_service_problems{kind=~"misdirected|degraded"} or max_over_time(rollcall_service_problems{kind=~"misdirected|degraded"}[30s])
            or on (job, instance) (rollcall_problems{kind=~"misdirected|degraded"} > 0 or max_over_time(rollcall_problems{kind=~"misdirected|degraded"}[30s]) > 0))
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ if $labels.group }}{{ or $labels.exported_service $labels.service }} is{{ else }}{{ $value }} services are{{ end }} {{ $labels.kind }}{{ with or $labels.exported_namespace $labels.namespace }} in namespace {{ . }}{{ end }}"
          runbook: deploy/prometheus/README.md#rollcallserviceproblems
      - alert: RollcallFailoverLost
        # The delay lets a drain in the mirror pass, and the setting up of a link.
        expr: |
          max without (instance, pod, kind) (
            rollcall_service_problems{kind="no_failover"} or max_over_time(rollcall_service_problems{kind="no_failover"}[30s]))
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} services{{ with or $labels.exported_namespace $labels.namespace }} in namespace {{ . }}{{ end }} would not fail over to the other site"
          runbook: deploy/prometheus/README.md#rollcallfailoverlost
      - alert: RollcallConsumersBehind
        expr: sum without (protocol) (rollcall_consumers_behind) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} subscriptions on {{ $labels.instance }} have an old list of instances"
          runbook: deploy/prometheus/README.md#rollcallconsumersbehind
      - alert: RollcallStateDiverged
        expr: rollcall_fsm_diverged == 1
        for: 0s
        labels: {severity: critical}
        annotations:
          summary: "the state of {{ $labels.instance }} differs from the leader's"
          runbook: deploy/prometheus/README.md#rollcallstatediverged
      - alert: RollcallDiskNearlyFull
        expr: 0 < rollcall_disk_free_bytes < 2^30
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has less than 1 GiB free"
          runbook: deploy/prometheus/README.md#rollcalldisknearlyfull
      - alert: RollcallDiskSlow
        expr: histogram_quantile(0.99, rate(rollcall_store_seconds_bucket{op="append"}[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "appends on {{ $labels.instance }} take over 100 ms"
          runbook: deploy/prometheus/README.md#rollcalldiskslow
      - alert: RollcallEvictionStorm
        expr: increase(rollcall_health_storms_total[5m]) > 0
        for: 0s
        labels: {severity: critical}
        annotations:
          summary: "many instances fell silent together"
          runbook: deploy/prometheus/README.md#rollcallevictionstorm
      - alert: RollcallConnectionsRefused
        expr: rate(rollcall_http_connections_refused_total[5m]) > 0 or rate(rollcall_grpc_sockets_refused_total[5m]) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} turns clients away"
          runbook: deploy/prometheus/README.md#rollcallconnectionsrefused
      - alert: RollcallBackupFailed
        expr: increase(rollcall_backup_failures_total[10m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "backups to {{ $labels.target }} keep failing"
          runbook: deploy/prometheus/README.md#rollcallbackupfailed
      - alert: RollcallBackupTooOld
        # Only leaders set the metric. Three hours are three times the default --backup-interval.
        expr: time() - max without (instance, pod) (rollcall_backup_last_success_timestamp_seconds) > 3 * 3600
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "no backup to {{ $labels.target }} for three hours"
          runbook: deploy/prometheus/README.md#rollcallbackuptooold
      - alert: RollcallCertificateExpiring
        expr: rollcall_tls_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "the {{ $labels.certificate }} certificate of the {{ $labels.port }} port of {{ $labels.instance }} ends within 14 days"
          runbook: deploy/prometheus/README.md#rollcallcertificateexpiring
      - alert: RollcallCertificateProblem
        expr: rollcall_tls_certificate_problem == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "the {{ $labels.port }} port of {{ $labels.instance }} has certificate files that cannot work"
          runbook: deploy/prometheus/README.md#rollcallcertificateproblem
      - alert: RollcallTokenExpiring
        # 0 stands for no token. The alert goes on after the end, until the token is revoked or out of use.
        expr: min without (instance, pod) (rollcall_api_token_expiry_timestamp_seconds > 0) - time() < 14 * 86400
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "an API token that a client or a link uses ends within 14 days"
          runbook: deploy/prometheus/README.md#rollcalltokenexpiring
      - alert: RollcallWebhookStuck
        # The second part is a webhook that a node's settings have, and that no leader has stored.
        expr: >-
          max without (instance, pod) (rollcall_webhook_pending_events > 0 and increase(rollcall_webhook_delivered_events_total[5m]) == 0)
          or (max without (instance, pod, result) (rollcall_webhook_attempts_total) unless max without (instance, pod) (rollcall_webhook_pending_events))
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the webhook {{ $labels.webhook }} delivers nothing"
          runbook: deploy/prometheus/README.md#rollcallwebhookstuck
      - alert: RollcallStateBudgetNearlyUsed
        expr: sum without (domain) (rollcall_state_bytes) / (rollcall_state_budget_bytes > 0) >= 0.8
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "the state takes {{ $value | humanizePercentage }} of the budget of {{ $labels.instance }}"
          runbook: deploy/prometheus/README.md#rollcallstatebudgetnearlyused
      - alert: RollcallQuotaNearlyUsed
        expr: max without (instance, pod) (rollcall_quota_used_ratio) >= 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "a namespace uses {{ $value | humanizePercentage }} of its quota"
          runbook: deploy/prometheus/README.md#rollcallquotanearlyused
      - alert: RollcallMirrorStale
        # The age goes on growing when the mirror has expired, and is 0 before its first copy.
        expr: max without (instance, pod) (rollcall_link_age_seconds) > 60
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "a mirror of the link {{ $labels.link }} has had no update for {{ $value | humanizeDuration }}; rollcall namespaces set MIRROR --keep-for 4h keeps it beyond its ttl"
          runbook: deploy/prometheus/README.md#rollcallmirrorstale
      - alert: RollcallMirrorIncomplete
        # A first copy, and resynchronizing after a source was rebuilt, end sooner.
        expr: max without (instance, pod, state) (rollcall_link_mirrors{state=~"connecting|holding|incomplete"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "a mirror of the link {{ $labels.link }} differs from its source"
          runbook: deploy/prometheus/README.md#rollcallmirrorincomplete
