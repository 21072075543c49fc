global:
  scrape_interval: 5s
  evaluation_interval: 15s
rule_files: [alerts.yml]
scrape_configs:
  - job_name: rollcall
    static_configs:
      - targets: [127.0.0.1:8848, 127.0.0.1:8849, 127.0.0.1:8850]
  - job_name: services
    http_sd_configs:
      - url: http://127.0.0.1:8848/api/v1/sd
        refresh_interval: 5s
    relabel_configs:
      - {source_labels: [__meta_rollcall_service], target_label: job}
