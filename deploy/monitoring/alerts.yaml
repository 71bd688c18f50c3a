# Prometheus alert rules. They assume the job name "skein" and node certificates of 90 days.
groups:
  - name: skein
    rules:
      - alert: SkeinDaemonDown
        expr: up{job="skein"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} does not answer. Check systemctl status skeind."
      - alert: SkeinNodeFailed
        expr: skein_node_state{state=~"error|locked"} == 1
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is in state {{ $labels.state }}. Run skein info there."
      - alert: SkeinNoLeader
        expr: skein_raft_has_leader == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} knows no leader. Check the other managers."
      - alert: SkeinFrequentElections
        expr: increase(skein_raft_elections_total[15m]) > 4
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} sees frequent elections. Check the managers' load and network."
      - alert: SkeinManagerUnreachable
        expr: skein_raft_member_reachable == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "The leader cannot reach manager {{ $labels.node_id }}."
      - alert: SkeinManagerLagging
        expr: skein_raft_member_lag_entries > 1000
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Manager {{ $labels.node_id }} is {{ $value }} entries behind."
      - alert: SkeinSlowCommits
        expr: histogram_quantile(0.99, rate(swarm_raft_transaction_latency_seconds_bucket[5m])) > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Commits are slow. Check the managers' disks."
      - alert: SkeinEventLoopStalls
        expr: histogram_quantile(0.99, rate(skein_event_loop_delay_seconds_bucket[5m])) > 0.25
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} stalls. Check its CPU load and swap."
      - alert: SkeinNodesDown
        expr: swarm_manager_nodes{state="down"} > 0 and on (instance) swarm_manager_leader == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} nodes are down. Run skein node ls."
      - alert: SkeinEngineDown
        expr: skein_engine_up == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "The engine of {{ $labels.instance }} does not answer."
      - alert: SkeinDiskAlmostFull
        expr: skein_disk_free_bytes < 0.1 * skein_disk_size_bytes or skein_disk_free_inodes < 0.1 * skein_disk_inodes
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.path }} on {{ $labels.instance }} is short of space or inodes. Run skein top."
      - alert: SkeinTasksPending
        expr: skein_pending_tasks > 0 and on (instance) swarm_manager_leader == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} tasks are pending ({{ $labels.reason }}). Run skein explain SERVICE."
      - alert: SkeinServiceRestarting
        expr: sum by (job, service) (increase(skein_service_restarts_total[15m])) > 5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Tasks keep restarting. Run skein explain {{ $labels.service }}."
      - alert: SkeinJobFailing
        expr: skein_job_failing > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A scheduled run failed or was missed. Run skein job ls {{ $labels.service }}."
      - alert: SkeinNetworkAlmostFull
        expr: skein_network_free_addresses < 10
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Network {{ $labels.network }} has {{ $value }} free addresses."
      - alert: SkeinCertificateExpiring
        expr: skein_certificate_expiry_days{certificate="node"} < 7
        for: 1h
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has not renewed its certificate. Check its log."
      - alert: SkeinRootExpiring
        expr: skein_certificate_expiry_days{certificate="root"} < 400 and on (instance) swarm_manager_leader == 1
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "The root certificate expires soon. Run skein swarm ca --rotate."
      - alert: SkeinSiteCertificateExpiring
        expr: skein_proxy_certificate_expiry_days < 10
        for: 1h
        labels: { severity: critical }
        annotations:
          summary: "The certificate of {{ $labels.host }} expires within 10 days. Run skein proxy cert ls."
      - alert: SkeinSiteCertificateProblem
        expr: skein_proxy_certificate_problem == 1
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.host }} needs a new certificate and gets none. Run skein proxy cert ls."
      - alert: SkeinProxyOutdated
        expr: skein_proxy_outdated == 1
        for: 15m
        labels: { severity: critical }
        annotations:
          summary: "The proxy does not serve the current routes and certificates. Run skein proxy ls."
      - alert: SkeinStandbyNotReady
        expr: max by (job, volume) (skein_volume_standby_problem) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.volume }} might not survive its host. Run: skein volume ls"
      - alert: SkeinVolumeFailedOver
        expr: time() - max by (job, volume) (skein_volume_failover_timestamp_seconds) < 3600
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.volume }} has failed over, and lacks its last writes. Run: skein volume ls"
      - alert: SkeinVolumeBackupFailing
        expr: max by (job, volume) (skein_volume_backup_failing) == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The backup of {{ $labels.volume }} fails. Run: skein backup ls"
      - alert: SkeinWriterPaused
        expr: max by (job) (skein_writer_paused) == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Backups or entry jobs are paused, because this cluster may be a copy. Run: skein top"
      - alert: SkeinVolumeBackupOverdue
        expr: max by (job, volume) (skein_volume_backup_overdue) == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.volume }} has no current backup. Run: skein backup ls"
      - alert: SkeinBackupFailing
        expr: skein_backup_failing == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The nightly backup fails on {{ $labels.instance }}. Check its log."
      - alert: SkeinBackupOverdue
        expr: time() - skein_backup_last_success_timestamp_seconds > 26 * 3600
        for: 1h
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has no current backup. Check its log and backup directory."
      - alert: SkeinNodeFault
        expr: max by (job, node, cause) (skein_node_fault) == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} has the fault {{ $labels.cause }}. Run: skein top"
