# Alert rules for Prometheus. docs/operations.md, "What alerts mean", says of each what it means and
# what to do. `critical`: something is not served, or is about to be lost.

groups:
  - name: felix
    rules:
      - alert: FelixNotReady
        expr: felix_ready_state == 0
        for: 1m
        labels: { severity: critical }
      - alert: FelixShardsUnderReplicated
        expr: felix_shards_under_replicated > 0
        for: 10m
        labels: { severity: warning }
      - alert: FelixShardsUnplaceable
        expr: felix_shards_unplaceable > 0 and felix_placement_lease_held == 1
        for: 1m
        labels: { severity: critical }
      - alert: FelixReplicasHalted
        expr: felix_shard_replicas_halted > 0
        for: 10m
        labels: { severity: warning }
      - alert: FelixReplicationLag
        expr: felix_broker_replication_lag_records > 100000
        for: 5m
        labels: { severity: warning }
      - alert: FelixQuorumFailed
        expr: rate(felix_broker_publish_quorum_failed_total[5m]) > 0
        labels: { severity: critical }
      - alert: FelixNoMajority
        expr: felix_broker_shard_phase{phase="fencing"} > 0
        for: 1m
        labels: { severity: critical }
      - alert: FelixWrongDataDirectory
        expr: felix_broker_shards_refused > 0
        labels: { severity: critical }
      - alert: FelixLogDamaged
        expr: felix_storage_damaged_logs > 0
        labels: { severity: critical }
      - alert: FelixReplicaUnhealthy
        expr: felix_broker_replicas_unhealthy > 0
        for: 5m
        labels: { severity: warning }
      - alert: FelixLogSetAside
        expr: felix_storage_set_aside_logs > 0
        labels: { severity: warning }
      - alert: FelixLogFailed
        expr: felix_storage_failed_logs > 0
        labels: { severity: critical }
      - alert: FelixDiskFilling
        expr: felix_storage_disk_free_bytes < 2 * felix_storage_disk_reserve_bytes or felix_storage_disk_free_bytes < 0.1 * felix_storage_disk_bytes
        for: 1m
        labels: { severity: warning }
      - alert: FelixDiskFull
        expr: increase(felix_storage_full_total[5m]) > 0
        labels: { severity: critical }
      - alert: FelixJobsWaiting
        expr: felix_jobs_oldest_waiting_seconds > 900
        for: 5m
        labels: { severity: warning }
      - alert: FelixJobsDead
        expr: sum by (queue, group) (felix_queue_jobs{state="dead"}) > 0
        for: 5m
        labels: { severity: warning }
      - alert: FelixQueueWithoutRetention
        expr: sum by (queue) (felix_queue_unlimited_bytes) > 1073741824
        for: 15m
        labels: { severity: warning }
      - alert: FelixTimersLate
        expr: felix_jobs_timer_lateness_seconds > 10
        for: 1m
        labels: { severity: warning }
      - alert: FelixClockWrong
        expr: felix_clock_offset_seconds != 0
        for: 1m
        labels: { severity: warning }
      - alert: FelixCertificateEnds
        expr: felix_certificate_expires_in_seconds < 1209600
        labels: { severity: warning }
      - alert: FelixControlPlaneSilent
        expr: felix_broker_heartbeat_age_seconds > 30
        labels: { severity: warning }
      - alert: FelixNoLeader
        expr: count(last_over_time(felix_placement_lease_held[1h]) or felix_broker_heartbeat_age_seconds) unless count(felix_placement_lease_held == 1)
        for: 1m
        labels: { severity: critical }
