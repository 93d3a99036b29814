# Alert rules for Prometheus. docs/operations.md, "What alerts mean", says how to label the targets.

groups:
  - name: felix
    rules:
      - alert: FelixTargetDown
        expr: (up{job=~".*felix.*"} == 0 unless on (cluster, namespace, job, instance) last_over_time(felix_mirror_started[1d])) or (up == 0 and on (cluster, namespace, job, instance) last_over_time(felix_ready_state[1d]))
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: >-
            {{ $labels.instance }}: Prometheus cannot scrape this server.
          description: >-
            Run `felix cluster status`. Start the server, or remove the target.
      - alert: FelixMetricsWithheld
        expr: max by (cluster, namespace, instance) (felix_metrics_withheld) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: >-
            {{ $labels.instance }}: Prometheus has no valid token for this broker, so the alerts on
            jobs, queues and groups cannot fire.
          description: >-
            The label `reason` of felix_metrics_withheld has the cause. See scrape with Prometheus
            (docs/metrics.md#scrape-with-prometheus).
      - alert: FelixClusterFailing
        expr: max by (cluster, namespace, code) (felix_cluster_findings{severity="critical"}) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: >-
            Something is not served: {{ $labels.code }}.
          description: >-
            Run `felix cluster status`, and see findings (docs/troubleshooting.md#findings).
      - alert: FelixClusterAtRisk
        expr: max by (cluster, namespace, code) (felix_cluster_findings{severity="warning"}) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: >-
            Stopping a machine is not safe: {{ $labels.code }}.
          description: >-
            Run `felix cluster status`, and see findings (docs/troubleshooting.md#findings).
      - alert: FelixBackupOverdue
        expr: max by (cluster, namespace) (felix_backup_age_seconds) > 26 * 3600
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: >-
            The last complete backup began over 26 hours ago.
          description: >-
            Check the job that runs `felix backup create`.
      - alert: FelixNotReady
        expr: felix_ready_state == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: >-
            {{ $labels.instance }}: The process is not accepting work.
          description: >-
            The body of `/ready` gives the reason.
      - alert: FelixShardsUnderReplicated
        expr: felix_shards_under_replicated > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: >-
            {{ $labels.instance }}: Replicas are missing or not in sync; another failure may stop
            their shards.
          description: >-
            Run `felix placement replication --lacking`. Is a broker down, or are there too few?
      - alert: FelixShardsUnplaceable
        expr: felix_shards_unplaceable > 0 and felix_placement_lease_held == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: >-
            {{ $labels.instance }}: Shards have no leader, because the brokers with their data are
            down.
          description: >-
            Restart those brokers, or see a broker is lost (docs/operations.md#a-broker-is-lost).
      - alert: FelixReplicasHalted
        expr: felix_shard_replicas_halted > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: >-
            {{ $labels.instance }}: A replica has diverged from its leader and cannot be rebuilt.
          description: >-
            `felix placement replication` names it. Check that broker's log and disk.
      - alert: FelixReplicationLag
        expr: felix_broker_replication_lag_records > 100000
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: >-
            {{ $labels.instance }}: A follower is lagging. With `leader` consistency, a failover
            can lose that many records.
          description: >-
            Check its disk and network.
      - alert: FelixQuorumFailed
        expr: rate(felix_broker_publish_quorum_failed_total[5m]) > 0
        labels: { severity: critical }
        annotations:
          summary: >-
            {{ $labels.instance }}: Writes did not reach a quorum in time; their outcome is
            unknown.
          description: >-
            Check that two of three brokers are up: `felix node list`.
      - alert: FelixNoMajority
        expr: felix_broker_shard_phase{phase="fencing"} > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: >-
            {{ $labels.instance }}: A new leader cannot reach a majority of its replicas.
          description: >-
            Run `felix node list`. With one broker left, see a broker is lost
            (docs/operations.md#a-broker-is-lost).
      - alert: FelixWrongDataDirectory
        expr: felix_broker_shards_refused > 0
        labels: { severity: critical }
        annotations:
          summary: >-
            {{ $labels.instance }}: The broker was started with a data directory that does not
            hold its records.
          description: >-
            Restart it with the right one.
      - alert: FelixLogDamaged
        expr: felix_storage_damaged_logs > 0
        labels: { severity: critical }
        annotations:
          summary: >-
            {{ $labels.instance }}: A log is corrupt, and this broker does not serve its shard.
          description: >-
            See a damaged log (docs/operations.md#a-damaged-log).
      - alert: FelixReplicaUnhealthy
        expr: felix_broker_replicas_unhealthy > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: >-
            {{ $labels.instance }}: Replicas on this broker are not voting; the reason is {{
            $labels.reason }}.
          description: >-
            Check its disk, and that the shard's other brokers are running.
      - alert: FelixLogSetAside
        expr: felix_storage_set_aside_logs > 0
        labels: { severity: warning }
        annotations:
          summary: >-
            {{ $labels.instance }}: A replaced log was moved to `set-aside/`.
          description: >-
            See logs that were set aside (docs/operations.md#logs-that-were-set-aside).
      - alert: FelixErasureOverdue
        expr: felix_storage_erase_overdue_seconds > 0
        labels: { severity: warning }
        annotations:
          summary: >-
            {{ $labels.instance }}: Removed data is still on the disk after its deadline.
          description: >-
            The broker's log names the shard. See a missed deadline
            (docs/removing-data.md#a-missed-deadline).
      - alert: FelixLogFailed
        expr: felix_storage_failed_logs > 0
        labels: { severity: critical }
        annotations:
          summary: >-
            {{ $labels.instance }}: An fsync failed. The log's contents are unknown until it is
            reopened.
          description: >-
            Check the disk. Replicated shards recover automatically; otherwise restart the broker.
      - alert: FelixDiskFilling
        expr: felix_storage_disk_free_bytes < 2 * felix_storage_disk_reserve_bytes or felix_storage_disk_free_bytes < 0.1 * felix_storage_disk_bytes
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: >-
            {{ $labels.instance }}: The data volume is nearly full. Writes stop at its reserve.
          description: >-
            Enlarge the volume or lower retention.
      - alert: FelixDiskFull
        expr: increase(felix_storage_full_total[5m]) > 0
        labels: { severity: critical }
        annotations:
          summary: >-
            {{ $labels.instance }}: The broker refuses writes because its disk is full.
          description: >-
            See a disk is full (docs/troubleshooting.md#a-disk-is-full).
      - alert: FelixJobsWaiting
        expr: felix_jobs_oldest_waiting_seconds > 900
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: >-
            {{ $labels.instance }}: A job of the shard {{ $labels.shard }} has waited 15 minutes
            for a worker.
          description: >-
            Run `felix queue show`. Are workers running? Is a limit too low?
      - alert: FelixJobsDead
        expr: sum by (cluster, namespace, queue, group) (felix_queue_jobs{state="dead"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: >-
            Jobs of the queue {{ $labels.queue }} have used all their attempts.
          description: >-
            Run `felix job list QUEUE --state dead` and `job show`, then `job retry` or `job
            cancel`.
      - alert: FelixGroupBlocked
        expr: max by (cluster, namespace, queue, group) (felix_group_blocked_attempts) >= 10
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: >-
            A record of {{ $labels.queue }} keeps failing, and holds back its subject in the
            ordered group {{ $labels.group }}.
          description: >-
            Run `felix group show STREAM GROUP`. Fix the handler, or dead-letter the record.
      - alert: FelixQueueWithoutRetention
        expr: sum by (cluster, namespace, queue) (felix_queue_unlimited_bytes) > 1073741824
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: >-
            The queue {{ $labels.queue }} holds over 1 GiB of finished jobs, and nothing removes
            them.
          description: >-
            Set a retention (docs/queues.md#retention): `felix queue update QUEUE --retention-ms
            MS`.
      - alert: FelixCompactStreamLarge
        expr: sum by (cluster, namespace, stream) (felix_compact_stream_bytes) > 1073741824
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: >-
            The compact stream {{ $labels.stream }} holds over 1 GiB, and nothing removes its
            records.
          description: >-
            See compact topics (docs/kafka.md#compact-topics).
      # A group's coordinator is usually not the leader of its partitions.
      - record: felix_kafka_group_lag
        expr: clamp_min(max by (cluster, namespace, topic, partition) (felix_kafka_partition_end_offset) - on (cluster, namespace, topic, partition) group_right max by (cluster, namespace, group, topic, partition) (felix_kafka_group_committed_offset), 0)
      - alert: FelixKafkaGroupStalled
        expr: sum by (cluster, namespace, group, topic) (felix_kafka_group_lag unless on (cluster, namespace, group, topic, partition) changes(felix_kafka_group_committed_offset[5m]) > 0) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: >-
            The Kafka group {{ $labels.group }} has unread records in a partition of {{
            $labels.topic }}, and commits nothing.
          description: >-
            Run `felix kafka group show GROUP`. Are its consumers running? Delete a group that is no
            longer used.
      - alert: FelixTimersLate
        expr: felix_jobs_timer_lateness_seconds > 10
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: >-
            {{ $labels.instance }}: Delayed jobs or schedules of the shard {{ $labels.shard }} are
            due but have not fired.
          description: >-
            Check the broker's log, its disk and the shard's replicas.
      - alert: FelixMemoryLow
        expr: felix_jobs_memory_bytes > 0.7 * felix_jobs_memory_limit_bytes or felix_key_memory_bytes > 0.7 * felix_key_memory_limit_bytes or process_heap_bytes > 0.85 * process_heap_limit_bytes
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: >-
            {{ $labels.instance }}: The job memory, the key memory or the heap is nearly full, so
            new jobs or keys may soon be refused.
          description: >-
            Retry or discard dead jobs, delete cache keys and counters, or give the broker more
            memory (docs/sizing.md#memory).
      - alert: FelixIdMemoryLow
        expr: felix_publish_ids_memory_bytes > 0 and felix_jobs_memory_bytes > 0.4 * felix_jobs_memory_limit_bytes
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: >-
            {{ $labels.instance }}: The job memory is more than 40 % full. From 50 % on, publishes
            with new ids have only a small reserve, and are then refused.
          description: >-
            If felix_publish_ids_memory_bytes is most of it, shorten dedupeMs. Otherwise retry or
            discard dead jobs, or give the broker more memory (docs/sizing.md#publish-ids).
      - alert: FelixClockWrong
        expr: felix_clock_offset_seconds != 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: >-
            {{ $labels.instance }}: The machine's clock differs from the cluster's by more than 5
            seconds.
          description: >-
            See a clock is wrong (docs/troubleshooting.md#a-clock-is-wrong).
      - alert: FelixCertificateEnds
        expr: felix_certificate_expires_in_seconds < 1209600
        labels: { severity: warning }
        annotations:
          summary: >-
            {{ $labels.instance }}: The certificate of the listener {{ $labels.listener }} expires
            within 14 days.
          description: >-
            Run `felix cluster renew`, or replace it (docs/operations.md#replace-a-certificate).
      - alert: FelixControlPlaneSilent
        expr: felix_broker_heartbeat_age_seconds > 30
        labels: { severity: warning }
        annotations:
          summary: >-
            {{ $labels.instance }}: The broker cannot reach the control plane. It keeps serving.
          description: >-
            Check the control planes; try `felix node list` through another one.
      - alert: FelixNoLeader
        expr: count by (cluster, namespace) (last_over_time(felix_placement_lease_held[1h]) or felix_broker_heartbeat_age_seconds) unless count by (cluster, namespace) (felix_placement_lease_held == 1)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: >-
            No control plane is leader, or none is running. Brokers keep serving, but there is no
            placement, failover or metadata change.
          description: >-
            Two of three must run and reach each other. Check `/ready` on each.
      # The smallest lag counts, because one working relay is enough.
      - alert: FelixMirrorBehind
        expr: min by (cluster, namespace, stream) (felix_mirror_lag_seconds) > 60
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: >-
            The stream mirror {{ $labels.stream }} is more than a minute behind its source.
          description: >-
            Run `felix mirror show STREAM`, and read the relay's log. Does it reach both clusters?
      - alert: FelixMirrorStopped
        expr: max by (cluster, namespace, stream, reason) (felix_mirror_shard_stopped) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: >-
            A shard of the stream mirror {{ $labels.stream }} has stopped: {{ $labels.reason }}.
          description: >-
            Run `felix mirror show STREAM`, and see when a shard stops
            (docs/mirrors.md#when-a-shard-stops).
      # A relay exits once every shard has stopped. The average also catches one that is restarted
      # again and again, and so responds to a few scrapes.
      - alert: FelixMirrorRelayDown
        expr: last_over_time(felix_mirror_started[1d]) and on (cluster, namespace, job, instance) avg_over_time(up[5m]) < 0.5
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: >-
            {{ $labels.instance }}: Prometheus cannot scrape this relay of the stream mirror {{
            $labels.stream }}.
          description: >-
            Run `felix mirror show STREAM`: a relay exits once every shard has stopped. Start the
            relay, or remove the target if the mirror was promoted.
