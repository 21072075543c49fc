# For `promtool test rules`: the alerts that take too long to raise with real nodes.
rule_files: [../../deploy/prometheus/alerts.yml]
tests:
  - name: a clock that is minutes ahead or behind alerts, and one that is seconds off does not
    interval: 15s
    input_series:
      - {series: 'rollcall_clock_offset_seconds{instance="ahead"}', values: 28800x10}
      - {series: 'rollcall_clock_offset_seconds{instance="behind"}', values: -130x10}
      - {series: 'rollcall_clock_offset_seconds{instance="close"}', values: 5x10}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="RollcallClockWrong",alertstate="firing"})
        eval_time: 2m
        exp_samples: [{labels: '{instance="ahead"}', value: 1}, {labels: '{instance="behind"}', value: 1}]
  - name: a service that is down is reported with rare scrapes too
    interval: 2m
    input_series:
      - {series: 'rollcall_problems{instance="leader",kind="down"}', values: 1x5}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertstate="firing"})', eval_time: 5m, exp_samples: [{labels: '{}', value: 1}]}
  - name: a service stays down through a change of leader, and one that is back within seconds is no alert
    interval: 15s
    input_series:
      - {series: 'rollcall_problems{instance="first",kind="down"}', values: 1x10 0x10}
      - {series: 'rollcall_problems{instance="second",kind="down"}', values: 0x11 1x9}
      - {series: 'rollcall_problems{instance="first",kind="degraded"}', values: 1x20}
      - {series: 'rollcall_problems{instance="other",job="brief",kind="down"}', values: 0x10 1 0x9}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 3m30s
        exp_samples:
          - {labels: '{alertname="RollcallServiceDown"}', value: 1}
          - {labels: '{alertname="RollcallServiceProblems"}', value: 1}
  - name: each service has an alert of its own through a change of leader, and the total adds none
    interval: 15s
    input_series:
      - {series: 'rollcall_problems{instance="first",kind="down"}', values: 8x10 0x10}
      - {series: 'rollcall_problems{instance="second",kind="down"}', values: 0x11 8x9}
      - {series: 'rollcall_service_problems{instance="first",kind="down",namespace="prod",group="G",service="tax"}', values: 1x10 stale}
      - {series: 'rollcall_service_problems{instance="second",kind="down",namespace="prod",group="G",service="tax"}', values: _x12 1x9}
      - {series: 'rollcall_service_problems{instance="first",kind="down",namespace="dev"}', values: 7x10 stale}
      - {series: 'rollcall_service_problems{instance="second",kind="down",namespace="dev"}', values: _x12 7x9}
      - {series: 'rollcall_service_problems{instance="first",kind="degraded",namespace="prod",group="G",service="cart"}', values: 1x20}
    promql_expr_test:
      - expr: count by (kind, namespace, service) (ALERTS{alertname="RollcallServiceProblems",alertstate="firing"})
        eval_time: 3m30s
        exp_samples: [{labels: '{kind="degraded",namespace="prod",service="cart"}', value: 1}]
    alert_rule_test:
      - alertname: RollcallServiceDown
        eval_time: 3m30s
        exp_alerts:
          - exp_labels: {severity: critical, namespace: prod, group: G, service: tax}
            exp_annotations: {summary: tax is down in namespace prod, runbook: "deploy/prometheus/README.md#rollcallservicedown"}
          - exp_labels: {severity: critical, namespace: dev}
            exp_annotations: {summary: 7 services are down in namespace dev, runbook: "deploy/prometheus/README.md#rollcallservicedown"}
  - name: a lost failover alerts after 15 minutes, through a change of leader, and a brief one does not
    interval: 15s
    input_series:
      - {series: 'rollcall_service_problems{instance="first",kind="no_failover",namespace="prod"}', values: 7x30 stale}
      - {series: 'rollcall_service_problems{instance="second",kind="no_failover",namespace="prod"}', values: _x32 7x40}
      - {series: 'rollcall_service_problems{instance="first",kind="no_failover",namespace="dev"}', values: 1x20 stale}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertstate="firing"})', eval_time: 14m, exp_samples: []}
    alert_rule_test:
      - alertname: RollcallFailoverLost
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, namespace: prod}
            exp_annotations: {summary: 7 services in namespace prod would not fail over to the other site, runbook: "deploy/prometheus/README.md#rollcallfailoverlost"}
  - name: a webhook is stuck while events wait and none is delivered, or while no leader has it
    interval: 1m
    input_series:
      - {series: 'rollcall_webhook_pending_events{instance="a",webhook="refused"}', values: 1x12}
      - {series: 'rollcall_webhook_delivered_events_total{instance="a",webhook="refused"}', values: 7x12}
      - {series: 'rollcall_webhook_pending_events{instance="a",webhook="busy"}', values: 9x12}
      - {series: 'rollcall_webhook_delivered_events_total{instance="a",webhook="busy"}', values: 0+5x12}
      - {series: 'rollcall_webhook_pending_events{instance="a",webhook="idle"}', values: 0x12}
      - {series: 'rollcall_webhook_delivered_events_total{instance="a",webhook="idle"}', values: 3x12}
      - {series: 'rollcall_webhook_attempts_total{instance="a",webhook="idle",result="failed"}', values: 0x12}
      - {series: 'rollcall_webhook_attempts_total{instance="a",webhook="unstored",result="failed"}', values: 0x12}
    promql_expr_test:
      - expr: count by (webhook) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{webhook="refused"}', value: 1}
          - {labels: '{webhook="unstored"}', value: 1}
  - name: the newest backup of any node counts
    interval: 1m
    input_series:
      - {series: 'rollcall_backup_last_success_timestamp_seconds{instance="follower",target="s3"}', values: 0x400}
      - {series: 'rollcall_backup_last_success_timestamp_seconds{instance="leader",target="s3"}', values: 7200x400}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 4h, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5h20m
        exp_samples: [{labels: '{alertname="RollcallBackupTooOld"}', value: 1}]
  - name: one failed backup is no alert, repeated failures are
    interval: 1m
    input_series:
      - {series: 'rollcall_backup_failures_total{target="dir"}', values: 0 1x30}
      - {series: 'rollcall_backup_failures_total{target="s3"}', values: 0+1x30}
    promql_expr_test:
      - expr: count by (alertname, target) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="RollcallBackupFailed",target="s3"}', value: 1}]
  - name: a certificate is reported 14 days before its end, and when it cannot work
    interval: 1m
    input_series:
      - {series: 'rollcall_tls_certificate_expiry_timestamp_seconds{port="peer"}', values: 1200000x30}
      - {series: 'rollcall_tls_certificate_expiry_timestamp_seconds{port="http"}', values: 1300000x30}
      - {series: 'rollcall_tls_certificate_problem{port="peer"}', values: 0x30}
      - {series: 'rollcall_tls_certificate_problem{port="grpc"}', values: 1x30}
    promql_expr_test:
      - expr: count by (alertname, port) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="RollcallCertificateExpiring",port="peer"}', value: 1}
          - {labels: '{alertname="RollcallCertificateProblem",port="grpc"}', value: 1}
  - name: a token in use is reported once for a cluster, from 14 days before its end
    interval: 1m
    input_series:
      - {series: 'rollcall_api_token_expiry_timestamp_seconds{job="soon",instance="a"}', values: 1200000x30}
      - {series: 'rollcall_api_token_expiry_timestamp_seconds{job="soon",instance="b"}', values: 1200000x30}
      - {series: 'rollcall_api_token_expiry_timestamp_seconds{job="soon",instance="c"}', values: 0x30}
      - {series: 'rollcall_api_token_expiry_timestamp_seconds{job="late",instance="a"}', values: 1300000x30}
      - {series: 'rollcall_api_token_expiry_timestamp_seconds{job="none",instance="a"}', values: 0x30}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="RollcallTokenExpiring",job="soon"}', value: 1}]
  - name: the state budget and quotas are reported at 80 %, and a budget that is off never
    interval: 1m
    input_series:
      - {series: 'rollcall_state_bytes{instance="small",domain="naming"}', values: 70x10}
      - {series: 'rollcall_state_bytes{instance="small",domain="bookkeeping"}', values: 10x10}
      - {series: 'rollcall_state_bytes{instance="large",domain="naming"}', values: 80x10}
      - {series: 'rollcall_state_bytes{instance="off",domain="naming"}', values: 80x10}
      - {series: 'rollcall_state_budget_bytes{instance="small"}', values: 100x10}
      - {series: 'rollcall_state_budget_bytes{instance="large"}', values: 101x10}
      - {series: 'rollcall_state_budget_bytes{instance="off"}', values: 0x10}
      - {series: 'rollcall_quota_used_ratio{instance="small"}', values: 0.8x10}
      - {series: 'rollcall_quota_used_ratio{instance="large"}', values: 0.8x10}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="RollcallStateBudgetNearlyUsed",instance="small"}', value: 1}
          - {labels: '{alertname="RollcallQuotaNearlyUsed"}', value: 1}
  - name: a stale mirror is reported once and within three minutes, but not a short break or a first copy
    interval: 15s
    input_series:
      - {series: 'rollcall_link_age_seconds{instance="a",link="cut"}', values: 0+15x80}
      - {series: 'rollcall_link_age_seconds{instance="b",link="cut"}', values: 0+15x80}
      - {series: 'rollcall_link_age_seconds{instance="a",link="brief"}', values: 0x5 0+15x6 0x70}
      - {series: 'rollcall_link_mirrors{link="well",state="connecting"}', values: 1x12 0x68}
      - {series: 'rollcall_link_mirrors{link="well",state="live"}', values: 0x12 1x68}
      - {series: 'rollcall_link_mirrors{link="full",state="connecting"}', values: 1x12 0x68}
      - {series: 'rollcall_link_mirrors{link="full",state="incomplete"}', values: 0x12 1x68}
    promql_expr_test:
      - expr: count by (alertname, link) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples: [{labels: '{alertname="RollcallMirrorStale",link="cut"}', value: 1}]
      - expr: count by (alertname, link) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="RollcallMirrorStale",link="cut"}', value: 1}
          - {labels: '{alertname="RollcallMirrorIncomplete",link="full"}', value: 1}
