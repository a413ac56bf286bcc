# Alert rules for Prometheus; docs/operating/monitoring.md shows how to load them.
#
# critical: wake somebody. Clients are affected, or will be after one more failure.
# warning: have a look the same day.
#
# Each cluster needs a scrape job of its own, whose name begins with "quorate".
groups:
  - name: quorate
    rules:
      # --- Clients are affected ---

      - alert: QuorateDown
        expr: max by (job) (up{job=~"quorate.*"}) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: No process of {{ $labels.job }} responds
          description: >-
            Prometheus cannot scrape any process of this cluster. Start the processes that are not running; their logs
            say why they ended. If they are running, check the network, and whether Prometheus may still log in
            (docs/operating/monitoring.md).

      # PostgreSQL has its own leader: there, a process has no nodes and writes no log.
      - alert: QuorateNoLeader
        expr: |
          max by (job) (quorate_node_leads or quorate_log_sync_duration_seconds_count > 0)
            unless on (job) quorate_node_leads == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} has no leader"
          description: >-
            Writes fail, and so do all reads but local ones. A leader needs a majority of the nodes. Start those that are
            down and check the network between them; /readyz of each process says what it lacks. If a majority is lost
            for good, follow docs/operating/recovery.md.

      - alert: QuorateCannotCommit
        expr: max by (job) (quorate_can_commit) == 0 and on (job) quorate_node_leads == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} has a leader, but cannot commit"
          description: >-
            Writes fail. `quorate status` says why: a disk may be full, or dual_write may require a node that is down.

      # A start may take long, so it has a rule of its own. A volume without hosts is stopped, and does not count.
      - alert: QuorateVolumeDown
        expr: sum by (job) (quorate_volumes_down{reason!="application_starting"}) > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: An application on a volume of {{ $labels.job }} does not serve
          description: >-
            `quorate status` names the volume and the cause, and its host's log has the details
            (docs/operating/volumes.md).

      - alert: QuorateVolumeStartsSlowly
        expr: sum by (job) (quorate_volumes_down{reason="application_starting"}) > 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: An application on a volume of {{ $labels.job }} has been starting for ten minutes
          description: >-
            It has not passed a health check yet. It may be migrating its data, or the URL of its check may be wrong.
            `quorate status` names the volume and its host.

      - alert: QuorateServerErrors
        expr: |
          sum by (job) (rate(quorate_http_requests_total{status="5xx", route!~"/readyz|/healthz|/metrics"}[5m]))
            / sum by (job) (rate(quorate_http_requests_total{route!~"/readyz|/healthz|/metrics"}[5m])) > 0.05
          and
          sum by (job) (rate(quorate_http_requests_total{status="5xx", route!~"/readyz|/healthz|/metrics"}[5m])) > 0.05
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value | humanizePercentage }} of the requests to {{ $labels.job }} fail"
          description: >-
            These requests get a 5xx response. The server logs each of them with its error code, and /problems/CODE
            explains the code. Run `quorate status` to see whether a node is down: in dual_write mode, writes need all
            nodes.

      # --- One more failure may stop the cluster ---

      # A node that is catching up is not running either, but needs no help.
      - alert: QuorateNodeDown
        expr: |
          max by (job, node) (quorate_cluster_node_up) == 0
            unless on (job, node) quorate_node_applied_index > quorate_node_applied_index offset 1m
        for: 15m
        labels:
          severity: critical
        annotations:
          summary: Node {{ $labels.node }} of {{ $labels.job }} is down
          description: >-
            The cluster works without it, but may not survive the next failure. Run `quorate status` to see the node's
            state. If it is unreachable, start it with its usual command: it catches up by itself. If it is failed or
            quarantined, its log says why, and docs/operating/recovery.md what to do. If it is repairing or installing, it is
            copying the data from another node: wait.

      - alert: QuorateLinkMissing
        expr: max by (job, node) (quorate_cluster_node_missing_links) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: Node {{ $labels.node }} of {{ $labels.job }} cannot reach another node
          description: >-
            Both reach the leader, but may be unable to elect the next one. `quorate status` names the link. Let every
            node reach the peer port of every other.

      - alert: QuorateDiskAlmostFull
        expr: quorate_node_disk_free_bytes < 2 * 1024 ^ 3
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: The disk of node {{ $labels.node }} has {{ $value | humanize1024 }}B left
          description: >-
            A node with a full disk cannot write, and if a majority of the nodes has none left, all writes fail. Free
            space or enlarge the disk. You can delete files and directories that Quorate has put aside: their names contain
            `.damaged` or `.before-`. A large `-wal` file shrinks once long streamed results have ended.

      # --- Have a look the same day ---

      # Its hosts may have been stopped on purpose, or have failed and not been started again.
      - alert: QuorateVolumeStopped
        expr: |
          sum by (job) (max by (job, state) (quorate_volumes{state=~"ok|no_standby"}))
            < max_over_time(sum by (job) (max by (job, state) (quorate_volumes{state=~"ok|no_standby"}))[1h:1m])
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A volume of {{ $labels.job }} that ran within the last hour has no owner
          description: >-
            `quorate volume list` shows which. If nobody has stopped it, the logs of its hosts say why they ended.

      # Only if more volumes lack one than at some time in the last day, since a single host may be intended.
      - alert: QuorateVolumeLostStandby
        expr: |
          max by (job) (quorate_volumes{state="no_standby"})
            > min by (job) (min_over_time(quorate_volumes{state="no_standby"}[1d]))
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: A volume of {{ $labels.job }} has no standby
          description: >-
            Its application stops if its owner's machine fails. `quorate status` names the volume. Start `quorate run` on
            another host.

      - alert: QuorateVolumeCacheFull
        expr: max by (job) (quorate_volumes_with_full_cache) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: A host of a volume of {{ $labels.job }} has a full disk
          description: >-
            On an owner, the application's writes fail, and a standby ends. `quorate status` names the host. Free space on
            the disk of its cache.

      - alert: QuorateDiskFillsUp
        expr: |
          predict_linear(quorate_node_disk_free_bytes[6h], 24 * 3600) < 0
            and quorate_node_disk_free_bytes < quorate_node_disk_free_bytes offset 1h
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: The disk of node {{ $labels.node }} will be full within a day
          description: >-
            It has been filling up at this speed for hours. The dashboard shows whether the database grows or something
            else does. The log stops growing at --log-retain-bytes. Enlarge the disk, or delete what you no longer need.

      # A node that was removed from the cluster may go on running, and gets no entries.
      - alert: QuorateNodeLagging
        expr: |
          max by (job, node) (quorate_node_applied_index and on (job, node) quorate_cluster_node_up)
            < on (job) group_left max by (job) (quorate_node_commit_index offset 1m)
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.node }} of {{ $labels.job }} is more than a minute behind
          description: >-
            Local reads from this node are stale, and it could not take over at once. Compare its disk and processor with
            those of the other nodes: it is probably slower, or busy with something else.

      - alert: QuorateSlowLogSync
        expr: |
          histogram_quantile(0.99, sum by (job, instance, le) (rate(quorate_log_sync_duration_seconds_bucket[5m]))) > 0.1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The disk of {{ $labels.instance }} is slow
          description: >-
            One in 100 log syncs takes {{ $value | humanizeDuration }} or longer, and writes wait for them. Check whether
            other programs keep the disk busy, and whether it is failing or throttled. If this node leads, transfer the
            leadership to another one: POST /v1/cluster/leader.

      - alert: QuorateOverloaded
        expr: |
          sum by (job) (rate(quorate_transactions_total{result="overloaded"}[5m]))
            / sum by (job) (rate(quorate_transactions_total[5m])) > 0.01
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} rejects {{ $value | humanizePercentage }} of the transactions"
          description: >-
            More transactions arrive than the cluster can write, so clients get 429 and have to retry. The dashboard shows
            which statements take the most time. Sending several rows in one transaction helps most.

      - alert: QuorateBackupLate
        expr: time() - max by (job) (quorate_backup_complete_timestamp_seconds) > 900
        labels:
          severity: warning
        annotations:
          summary: The backup of {{ $labels.job }} lacks the last {{ $value | humanizeDuration }}
          description: >-
            The leader cannot write to what --backup-to names; its log says why. The backup goes on by itself as soon as it
            can (docs/operating/recovery.md).

      - alert: QuorateBackupUnconfigured
        expr: max by (job) (quorate_backup_unconfigured_nodes) > 0
        labels:
          severity: critical
        annotations:
          summary: The backups of {{ $labels.job }} have ended, or will end under another leader
          description: >-
            A data node lacks --backup-to, and `quorate status` names it. Add the setting there, and restart the node
            (docs/operating/backups.md).

      - alert: QuorateBackupSplit
        expr: max by (job) (quorate_backup_split) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The nodes of {{ $labels.job }} do not share the directory of their backup
          description: >-
            The latest writes would be lost with the leader's machine. Mount the same storage at that path on all nodes, or
            use a bucket (docs/operating/deployments.md).

      # QuorateBackupLate cannot fire without its metric.
      - alert: QuorateBackupGone
        expr: >-
          max by (job) (max_over_time(quorate_backup_complete_timestamp_seconds[1d]))
          unless max by (job) (quorate_backup_complete_timestamp_seconds)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: No node of {{ $labels.job }} reports a backup any more
          description: Check that there is a leader, and that it has --backup-to (docs/operating/backups.md).

      # A backup that has never been written has no age.
      - alert: QuorateBackupFails
        expr: sum by (job) (increase(quorate_backup_failures_total[5m])) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The backup of {{ $labels.job }} keeps failing
          description: The leader's log says why. Check what --backup-to names (docs/operating/backups.md).

      - alert: QuorateBackupNotRestorable
        expr: max by (job) (quorate_backup_check_failed) > 0
        labels:
          severity: warning
        annotations:
          summary: The backup of {{ $labels.job }} could not be restored
          description: The leader's restore check failed, and `quorate status` says why (docs/operating/backups.md).

      - alert: QuorateCertificateExpires
        expr: quorate_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The certificate {{ $labels.file }} of {{ $labels.instance }} has less than two weeks left
          description: Replace the file and its key. The server needs no restart (docs/operating/certificates.md).

      - alert: QuorateFileDescriptors
        expr: process_open_fds{job=~"quorate.*"} / process_max_fds{job=~"quorate.*"} > 0.8
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors"
          description: >-
            Once they run out, new connections are refused. Find the clients that open many connections and do not reuse
            them, or raise the limit (`LimitNOFILE=` in systemd, `ulimit -n` in a shell) and restart the process.

      - alert: QuorateRestarts
        expr: resets(quorate_uptime_seconds[1h]) > 3
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has restarted {{ $value }} times within an hour"
          description: >-
            Its log says why it ended each time. If it says nothing, the system may have killed the process for lack of
            memory: see `journalctl -k`.

      - alert: QuorateNotScraped
        expr: up{job=~"quorate.*"} == 0 unless on (job) quorate_cluster_node_up == 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Prometheus gets no metrics from {{ $labels.instance }}
          description: >-
            The other processes know of no node that is down. The target's page in Prometheus shows the error: 401 means
            that its token is missing or has expired (docs/operating/monitoring.md).
