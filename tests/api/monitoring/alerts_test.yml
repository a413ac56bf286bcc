# For `promtool test rules`: when each alert of docs/operating/monitoring/alerts.yml fires, and that a healthy cluster has none.
rule_files:
  - ../../../docs/operating/monitoring/alerts.yml
evaluation_interval: 1m

tests:
  - name: a cluster at work, whose follower n3 is restarted and catches up
    interval: 1m
    input_series:
      - {series: 'up{job="quorate", instance="a"}', values: 1x400}
      - {series: 'up{job="quorate", instance="b"}', values: 1x400}
      - {series: 'up{job="quorate", instance="c"}', values: 1x60 0x5 1x400}
      - {series: 'quorate_uptime_seconds{job="quorate", instance="c"}', values: 0+60x60 _x5 0+60x400}
      - {series: 'quorate_node_leads{job="quorate", instance="a", node="n1"}', values: 1x400}
      - {series: 'quorate_node_leads{job="quorate", instance="b", node="n2"}', values: 0x400}
      - {series: 'quorate_node_commit_index{job="quorate", instance="a", node="n1"}', values: 0+1000x400}
      - {series: 'quorate_node_applied_index{job="quorate", instance="b", node="n2"}', values: 0+1000x400}
      - {series: 'quorate_node_applied_index{job="quorate", instance="c", node="n3"}', values: 0+1000x60 _x5 60000+1500x10 76000+1000x400}
      - {series: 'quorate_cluster_node_up{job="quorate", instance="a", node="n1"}', values: 1x400}
      - {series: 'quorate_cluster_node_up{job="quorate", instance="a", node="n3"}', values: 1x60 0x15 1x400}
      - {series: 'quorate_http_requests_total{job="quorate", route="/v1/query", status="2xx"}', values: 0+6000x400}
      - {series: 'quorate_http_requests_total{job="quorate", route="/v1/query", status="5xx"}', values: 0+10x400}
      - {series: 'quorate_http_requests_total{job="quorate", route="/readyz", status="5xx"}', values: 0+6000x400}
      - {series: 'quorate_transactions_total{job="quorate", result="applied"}', values: 0+6000x400}
      - {series: 'quorate_transactions_total{job="quorate", result="version_conflict"}', values: 0+600x400}
      # The log grows up to its limit, and then stays as it is.
      - {series: 'quorate_node_disk_free_bytes{job="quorate", instance="a", node="n1"}', values: 10000000000-20000000x50 9000000000x400}
      - {series: 'process_open_fds{job="quorate", instance="a"}', values: 500x400}
      - {series: 'process_max_fds{job="quorate", instance="a"}', values: 1024x400}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 30m}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 64m}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 76m}
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[6h])', eval_time: 6h}

  - name: no process responds
    interval: 1m
    input_series:
      - {series: 'up{job="quorate-shop", instance="a"}', values: 1 0x10}
      - {series: 'up{job="quorate-shop", instance="b"}', values: 0x10}
      - {series: 'up{job="other", instance="c"}', values: 0x10}
    alert_rule_test:
      - {alertname: QuorateDown, eval_time: 0m}
      - alertname: QuorateDown
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical, job: quorate-shop}
            exp_annotations:
              summary: No process of quorate-shop responds
              description: >-
                Prometheus cannot scrape any process of this cluster. Start the processes that are not running; their
                logs say why they ended. If they are running, check the network, and whether Prometheus may still log in
                (docs/operating/monitoring.md).

  - name: no node leads; of the second cluster only the witness is left, and the third is on PostgreSQL
    interval: 1m
    input_series:
      - {series: 'quorate_node_leads{job="first", instance="a", node="n1"}', values: 1 0x10}
      - {series: 'quorate_node_leads{job="first", instance="b", node="n2"}', values: 0x10}
      - {series: 'quorate_node_leads{job="second", instance="a", node="n1"}', values: 1 stale}
      - {series: 'quorate_log_sync_duration_seconds_count{job="second", instance="w"}', values: 9x10}
      - {series: 'quorate_log_sync_duration_seconds_count{job="third", instance="p"}', values: 0x10}
    promql_expr_test:
      - expr: max by (alertname, job, instance, node) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="QuorateNoLeader", job="first"}', value: 1}
          - {labels: '{alertname="QuorateNoLeader", job="second"}', value: 1}

  - name: one in ten requests fails
    interval: 1m
    input_series:
      - {series: 'quorate_http_requests_total{job="quorate", route="/v1/query", status="2xx"}', values: 0+90x20}
      - {series: 'quorate_http_requests_total{job="quorate", route="/v1/query", status="5xx"}', values: 0+10x20}
    promql_expr_test:
      - expr: max by (alertname, job, instance, node) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="QuorateServerErrors", job="quorate"}', value: 1}

  - name: n2 is down and n3 stuck, n4 is catching up but too slow, and n5 was removed
    interval: 1m
    input_series:
      - {series: 'quorate_cluster_node_up{job="quorate", instance="a", node="n1"}', values: 1x60}
      - {series: 'quorate_cluster_node_up{job="quorate", instance="a", node="n2"}', values: 0x60}
      - {series: 'quorate_cluster_node_up{job="quorate", instance="a", node="n3"}', values: 1x60}
      - {series: 'quorate_cluster_node_up{job="quorate", instance="a", node="n4"}', values: 0x60}
      - {series: 'quorate_node_commit_index{job="quorate", instance="a", node="n1"}', values: 5000+10x60}
      - {series: 'quorate_node_applied_index{job="quorate", instance="a", node="n1"}', values: 5000+10x60}
      - {series: 'quorate_node_applied_index{job="quorate", instance="c", node="n3"}', values: 5000x60}
      - {series: 'quorate_node_applied_index{job="quorate", instance="d", node="n4"}', values: 0+10x60}
      - {series: 'quorate_node_applied_index{job="quorate", instance="e", node="n5"}', values: 3000x60}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 14m}
      - expr: max by (alertname, job, instance, node) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="QuorateNodeDown", job="quorate", node="n2"}', value: 1}
          - {labels: '{alertname="QuorateNodeLagging", job="quorate", node="n3"}', value: 1}
          - {labels: '{alertname="QuorateNodeLagging", job="quorate", node="n4"}', value: 1}

  - name: a disk fills up by 5 GB an hour
    interval: 1m
    input_series:
      - {series: 'quorate_node_disk_free_bytes{job="quorate", instance="a", node="n1"}', values: 50000000000-83333333x590}
    alert_rule_test:
      - {alertname: QuorateDiskFillsUp, eval_time: 1h}
      - alertname: QuorateDiskFillsUp
        eval_time: 3h
        exp_alerts:
          - exp_labels: {severity: warning, job: quorate, instance: a, node: n1}
            exp_annotations:
              summary: The disk of node n1 will be full within a day
              description: >-
                It has been filling up at this speed for hours. The dashboard shows whether the database grows or
                something else does. The log stops growing at --log-retain-bytes. Enlarge the disk, or delete what you no
                longer need.
      - {alertname: QuorateDiskAlmostFull, eval_time: 9h}
    promql_expr_test:
      - expr: max by (alertname, job, instance, node) (ALERTS{alertname="QuorateDiskAlmostFull", alertstate="firing"})
        eval_time: 585m
        exp_samples:
          - {labels: '{alertname="QuorateDiskAlmostFull", job="quorate", instance="a", node="n1"}', value: 1}

  - name: a slow disk, too many writes, too many connections, a process that keeps ending, and one that is not scraped
    interval: 1m
    input_series:
      - {series: 'quorate_log_sync_duration_seconds_bucket{job="quorate", instance="a", le="0.1"}', values: 0+90x60}
      - {series: 'quorate_log_sync_duration_seconds_bucket{job="quorate", instance="a", le="0.25"}', values: 0+100x60}
      - {series: 'quorate_log_sync_duration_seconds_bucket{job="quorate", instance="a", le="+Inf"}', values: 0+100x60}
      - {series: 'quorate_transactions_total{job="quorate", result="applied"}', values: 0+900x60}
      - {series: 'quorate_transactions_total{job="quorate", result="overloaded"}', values: 0+100x60}
      - {series: 'process_open_fds{job="quorate", instance="a"}', values: 900x60}
      - {series: 'process_max_fds{job="quorate", instance="a"}', values: 1024x60}
      - {series: 'quorate_uptime_seconds{job="quorate", instance="b"}', values: 1+60x3 1+60x3 1+60x3 1+60x3 1+60x40}
      - {series: 'up{job="quorate", instance="a"}', values: 1x60}
      - {series: 'up{job="quorate", instance="c"}', values: 0x60}
      - {series: 'quorate_backup_complete_timestamp_seconds{job="quorate", instance="a"}', values: 0+60x10 600x50}
      - {series: 'quorate_backup_failures_total{job="quorate", instance="a"}', values: 0+6x60}
      - {series: 'quorate_backup_check_failed{job="quorate", instance="a"}', values: 1x60}
      - {series: 'quorate_certificate_expiry_timestamp_seconds{job="quorate", instance="a"}', values: 86400x60}
      - {series: 'quorate_certificate_expiry_timestamp_seconds{job="quorate", instance="b"}', values: 8640000x60}
    promql_expr_test:
      - expr: max by (alertname, job, instance, node) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="QuorateSlowLogSync", job="quorate", instance="a"}', value: 1}
          - {labels: '{alertname="QuorateOverloaded", job="quorate"}', value: 1}
          - {labels: '{alertname="QuorateBackupLate", job="quorate"}', value: 1}
          - {labels: '{alertname="QuorateBackupNotRestorable", job="quorate"}', value: 1}
          - {labels: '{alertname="QuorateBackupFails", job="quorate"}', value: 1}
          - {labels: '{alertname="QuorateCertificateExpires", job="quorate", instance="a"}', value: 1}
          - {labels: '{alertname="QuorateFileDescriptors", job="quorate", instance="a"}', value: 1}
          - {labels: '{alertname="QuorateRestarts", job="quorate", instance="b"}', value: 1}
          - {labels: '{alertname="QuorateNotScraped", job="quorate", instance="c"}', value: 1}

  - name: a leader without backup-to takes over
    interval: 1m
    input_series:
      - {series: 'quorate_backup_complete_timestamp_seconds{job="quorate", instance="a"}', values: 0+60x4 stale}
      - {series: 'quorate_backup_unconfigured_nodes{job="quorate", instance="a"}', values: 0x4 1x10}
    promql_expr_test:
      - expr: max by (alertname) (ALERTS{alertstate="firing", alertname=~"QuorateBackup.*"})
        eval_time: 4m
        exp_samples: []
      - expr: max by (alertname) (ALERTS{alertstate="firing", alertname=~"QuorateBackup.*"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="QuorateBackupUnconfigured"}', value: 1}
      - expr: max by (alertname) (ALERTS{alertstate="firing", alertname=~"QuorateBackup.*"})
        eval_time: 11m
        exp_samples:
          - {labels: '{alertname="QuorateBackupUnconfigured"}', value: 1}
          - {labels: '{alertname="QuorateBackupGone"}', value: 1}

  - name: two followers cannot reach each other, and later a disk is full
    interval: 1m
    input_series:
      - {series: 'quorate_node_leads{job="quorate", instance="a", node="n1"}', values: 1x20}
      - {series: 'quorate_can_commit{job="quorate", instance="a"}', values: 1x10 0x10}
      - {series: 'quorate_cluster_node_missing_links{job="quorate", instance="a", node="n1"}', values: 0x20}
      - {series: 'quorate_cluster_node_missing_links{job="quorate", instance="a", node="n2"}', values: 1x8 0x12}
    promql_expr_test:
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 7m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateLinkMissing", alertstate="firing", job="quorate", node="n2", severity="critical"}'
            value: 1
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 14m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateCannotCommit", alertstate="firing", job="quorate", severity="critical"}'
            value: 1

  - name: one after the other, a volume is taken over, fails, starts slowly, fills its cache, and loses its standby
    interval: 1m
    input_series:
      - {series: 'quorate_volumes_down{job="quorate", instance="a", reason="no_owner"}', values: 0 1 0 0 0 0 1 0 1 0x70}
      - {series: 'quorate_volumes_down{job="quorate", instance="a", reason="application_failing"}', values: 0x4 1 0 1 0 0x70}
      - {series: 'quorate_volumes_down{job="quorate", instance="a", reason="application_starting"}', values: 0x9 1x12 0x60}
      - {series: 'quorate_volumes_with_full_cache{job="quorate", instance="a"}', values: 0x29 1x4 0x50}
      - {series: 'quorate_volumes{job="quorate", instance="a", state="no_standby"}', values: 1x39 2x40}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 2m}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 16m}
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 8m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateVolumeDown", alertstate="firing", job="quorate", severity="critical"}'
            value: 1
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 21m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateVolumeStartsSlowly", alertstate="firing", job="quorate", severity="critical"}'
            value: 1
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 33m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateVolumeCacheFull", alertstate="firing", job="quorate", severity="warning"}'
            value: 1
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 60m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateVolumeLostStandby", alertstate="firing", job="quorate", severity="warning"}'
            value: 1

  - name: each node has a backup directory of its own
    interval: 1m
    input_series:
      - {series: 'quorate_backup_split{job="quorate", instance="a"}', values: 0 1x10}
    promql_expr_test:
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 7m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateBackupSplit", alertstate="firing", job="quorate", severity="warning"}'
            value: 1

  - name: the last host of a volume ends, beside a fork that has never run
    interval: 1m
    input_series:
      - {series: 'quorate_volumes{job="quorate", instance="a", state="ok"}', values: 2x19 1x90}
      - {series: 'quorate_volumes{job="quorate", instance="a", state="no_owner"}', values: 0x4 1x14 2x90}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 18m}
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 27m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateVolumeStopped", alertstate="firing", job="quorate", severity="warning"}'
            value: 1
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 90m}
