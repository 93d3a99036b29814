# Cases for `promtool test rules`; monitoring_test.ts runs them on the rules without annotations.

rule_files: [alerts.yml]
evaluation_interval: 1m

tests:
  - name: a scrape without a valid token is noticed, even if the reason changes
    interval: 1m
    input_series:
      - series: felix_metrics_withheld{instance="a",reason="no_token"}
        values: 1x2 0x7
      - series: felix_metrics_withheld{instance="a",reason="expired"}
        values: 0x2 1x7
      - series: felix_metrics_withheld{instance="starting",reason="unavailable"}
        values: 1x1 0x8
    alert_rule_test:
      - eval_time: 6m
        alertname: FelixMetricsWithheld
        exp_alerts: [{ exp_labels: { severity: warning, instance: a } }]
  - name: only the leader reports unplaceable shards
    interval: 1m
    input_series:
      - series: felix_shards_unplaceable{instance="a"}
        values: 2x10
      - series: felix_placement_lease_held{instance="a"}
        values: 1x4 0x5
      - series: felix_placement_lease_held{instance="b"}
        values: 0x4 1x5
    alert_rule_test:
      - eval_time: 3m
        alertname: FelixShardsUnplaceable
        exp_alerts: [{ exp_labels: { severity: critical, instance: a } }]
      - eval_time: 8m
        alertname: FelixShardsUnplaceable
        exp_alerts: []
      - eval_time: 8m
        alertname: FelixNoLeader
        exp_alerts: []
  - name: control planes run and none leads
    interval: 1m
    input_series:
      - series: felix_placement_lease_held{instance="a"}
        values: 1x2 0x5
      - series: felix_placement_lease_held{instance="b"}
        values: 0x8
    alert_rule_test:
      - eval_time: 2m
        alertname: FelixNoLeader
        exp_alerts: []
      - eval_time: 6m
        alertname: FelixNoLeader
        exp_alerts: [{ exp_labels: { severity: critical } }]
  - name: every server is dead
    interval: 1m
    input_series:
      - series: felix_placement_lease_held{instance="a"}
        values: 1x2 stale
    alert_rule_test:
      - eval_time: 6m
        alertname: FelixNoLeader
        exp_alerts: [{ exp_labels: { severity: critical } }]
  - name: all control planes have been dead for hours
    interval: 1m
    input_series:
      - series: felix_placement_lease_held{instance="a"}
        values: 1x2 stale
      - series: felix_broker_heartbeat_age_seconds{instance="b"}
        values: 0+60x130
    alert_rule_test:
      - eval_time: 2h
        alertname: FelixNoLeader
        exp_alerts: [{ exp_labels: { severity: critical } }]
  - name: a single broker needs no control plane
    interval: 1m
    input_series:
      - series: felix_ready_state{instance="b"}
        values: 1x10
    alert_rule_test:
      - eval_time: 8m
        alertname: FelixNoLeader
        exp_alerts: []
  - name: a disk fills up and is enlarged
    interval: 1m
    input_series:
      - series: felix_storage_full_total{instance="b"}
        values: 0x3 7x12
    alert_rule_test:
      - eval_time: 3m
        alertname: FelixDiskFull
        exp_alerts: []
      - eval_time: 5m
        alertname: FelixDiskFull
        exp_alerts: [{ exp_labels: { severity: critical, instance: b } }]
      - eval_time: 15m
        alertname: FelixDiskFull
        exp_alerts: []
  - name: a disk nears its reserve, and a clock is wrong for a while
    interval: 1m
    input_series:
      - series: felix_storage_disk_bytes{instance="b"}
        values: 64x10
      - series: felix_storage_disk_reserve_bytes{instance="b"}
        values: 8x10
      - series: felix_storage_disk_free_bytes{instance="b"}
        values: 40x2 15x3 40x3
      - series: felix_clock_offset_seconds{instance="b"}
        values: 0x2 -3600x3 0x3
    alert_rule_test:
      - eval_time: 2m
        alertname: FelixDiskFilling
        exp_alerts: []
      - eval_time: 5m
        alertname: FelixDiskFilling
        exp_alerts: [{ exp_labels: { severity: warning, instance: b } }]
      - eval_time: 5m
        alertname: FelixClockWrong
        exp_alerts: [{ exp_labels: { severity: warning, instance: b } }]
      - eval_time: 9m
        alertname: FelixClockWrong
        exp_alerts: []
  - name: a job waits for a worker
    interval: 1m
    input_series:
      - series: felix_jobs_oldest_waiting_seconds{shard="s"}
        values: 0+60x25 0x3
    alert_rule_test:
      - eval_time: 20m
        alertname: FelixJobsWaiting
        exp_alerts: []
      - eval_time: 22m
        alertname: FelixJobsWaiting
        exp_alerts: [{ exp_labels: { severity: warning, shard: s } }]
      - eval_time: 27m
        alertname: FelixJobsWaiting
        exp_alerts: []
  - name: timers are late once, then for minutes
    interval: 1m
    input_series:
      - series: felix_jobs_timer_lateness_seconds{shard="s"}
        values: 0 30 0 30 90 150 0
    alert_rule_test:
      - eval_time: 1m
        alertname: FelixTimersLate
        exp_alerts: []
      - eval_time: 5m
        alertname: FelixTimersLate
        exp_alerts: [{ exp_labels: { severity: warning, shard: s } }]
      - eval_time: 6m
        alertname: FelixTimersLate
        exp_alerts: []
  - name: dead jobs on two brokers are one alert, until they are retried
    interval: 1m
    input_series:
      - series: felix_queue_jobs{instance="a",queue="q",group="g",state="dead"}
        values: 0 1x8 0x3
      - series: felix_queue_jobs{instance="b",queue="q",group="g",state="dead"}
        values: 0 2x8 0x3
      - series: felix_queue_jobs{instance="a",queue="r",group="g",state="waiting"}
        values: 9x13
    alert_rule_test:
      - eval_time: 4m
        alertname: FelixJobsDead
        exp_alerts: []
      - eval_time: 7m
        alertname: FelixJobsDead
        exp_alerts: [{ exp_labels: { severity: warning, queue: q, group: g } }]
      - eval_time: 11m
        alertname: FelixJobsDead
        exp_alerts: []
  - name: a record that keeps failing in an ordered group alerts until it is finished
    interval: 1m
    input_series:
      - series: felix_group_blocked_attempts{instance="a",queue="q",group="g"}
        values: 0 10+2x8 0x3
      - series: felix_group_blocked_attempts{instance="a",queue="q",group="retrying"}
        values: 2x13
    alert_rule_test:
      - eval_time: 7m
        alertname: FelixGroupBlocked
        exp_alerts: [{ exp_labels: { severity: warning, queue: q, group: g } }]
      - eval_time: 11m
        alertname: FelixGroupBlocked
        exp_alerts: []
  - name: Kafka lag joins coordinator and leader, and alerts only without commits
    interval: 1m
    input_series:
      - series: felix_kafka_partition_end_offset{instance="a",topic="t",partition="0"}
        values: 100x30
      - series: felix_kafka_group_committed_offset{instance="b",group="stuck",topic="t",partition="0"}
        values: 40x20 100x9
      - series: felix_kafka_group_committed_offset{instance="b",group="slow",topic="t",partition="0"}
        values: 0+1x30
      - series: felix_kafka_group_committed_offset{instance="c",group="ahead",topic="t",partition="0"}
        values: 101x30
    promql_expr_test:
      - expr: felix_kafka_group_lag
        eval_time: 10m
        exp_samples:
          - { labels: 'felix_kafka_group_lag{group="stuck",topic="t",partition="0"}', value: 60 }
          - { labels: 'felix_kafka_group_lag{group="slow",topic="t",partition="0"}', value: 90 }
          - { labels: 'felix_kafka_group_lag{group="ahead",topic="t",partition="0"}', value: 0 }
    alert_rule_test:
      - eval_time: 18m
        alertname: FelixKafkaGroupStalled
        exp_alerts: [{ exp_labels: { severity: warning, group: stuck, topic: t } }]
      - eval_time: 29m
        alertname: FelixKafkaGroupStalled
        exp_alerts: []
  - name: finished jobs exceed 1 GiB over two brokers, until a retention is set
    interval: 1m
    input_series:
      - series: felix_queue_unlimited_bytes{instance="a",queue="q"}
        values: 600000000x20 0x3
      - series: felix_queue_unlimited_bytes{instance="b",queue="q"}
        values: 600000000x20 0x3
      - series: felix_queue_unlimited_bytes{instance="a",queue="r"}
        values: 600000000x24
    alert_rule_test:
      - eval_time: 16m
        alertname: FelixQueueWithoutRetention
        exp_alerts: [{ exp_labels: { severity: warning, queue: q } }]
      - eval_time: 22m
        alertname: FelixQueueWithoutRetention
        exp_alerts: []
  - name: the job memory of one broker is nearly full
    interval: 1m
    input_series:
      - series: felix_jobs_memory_bytes{instance="a"}
        values: 80x10 10x3
      - series: felix_jobs_memory_limit_bytes{instance="a"}
        values: 100x14
    alert_rule_test:
      - eval_time: 6m
        alertname: FelixMemoryLow
        exp_alerts: [{ exp_labels: { severity: warning, instance: a } }]
      - eval_time: 12m
        alertname: FelixMemoryLow
        exp_alerts: []
  - name: ids approach their limit on one broker, and another broker has none
    interval: 1m
    input_series:
      - series: felix_publish_ids_memory_bytes{instance="a"}
        values: 30x4 45x4
      - series: felix_jobs_memory_bytes{instance="a"}
        values: 30x4 45x4
      - series: felix_jobs_memory_limit_bytes{instance="a"}
        values: 100x9
      - series: felix_publish_ids_memory_bytes{instance="b"}
        values: 0x9
      - series: felix_jobs_memory_bytes{instance="b"}
        values: 45x9
      - series: felix_jobs_memory_limit_bytes{instance="b"}
        values: 100x9
    alert_rule_test:
      - eval_time: 4m
        alertname: FelixIdMemoryLow
        exp_alerts: []
      - eval_time: 7m
        alertname: FelixIdMemoryLow
        exp_alerts: [{ exp_labels: { severity: warning, instance: a } }]
  - name: the key memory of one broker is nearly full
    interval: 1m
    input_series:
      - series: felix_key_memory_bytes{instance="a"}
        values: 80x10 10x3
      - series: felix_key_memory_limit_bytes{instance="a"}
        values: 100x14
    alert_rule_test:
      - eval_time: 6m
        alertname: FelixMemoryLow
        exp_alerts: [{ exp_labels: { severity: warning, instance: a } }]
      - eval_time: 12m
        alertname: FelixMemoryLow
        exp_alerts: []
  - name: a compact stream exceeds 1 GiB over two brokers
    interval: 1m
    input_series:
      - series: felix_compact_stream_bytes{instance="a",stream="large"}
        values: 600000000x20
      - series: felix_compact_stream_bytes{instance="b",stream="large"}
        values: 600000000x20
      - series: felix_compact_stream_bytes{instance="a",stream="small"}
        values: 600000000x20
    alert_rule_test:
      - eval_time: 16m
        alertname: FelixCompactStreamLarge
        exp_alerts: [{ exp_labels: { severity: warning, stream: large } }]
  - name: one cluster's leader and queues do not stand in for another's
    interval: 1m
    input_series:
      - series: felix_placement_lease_held{cluster="east",instance="a"}
        values: 1x10
      - series: felix_placement_lease_held{cluster="west",instance="b"}
        values: 0x10
      - series: felix_placement_lease_held{namespace="staging",instance="c"}
        values: 0x10
      - series: felix_queue_jobs{cluster="east",queue="q",group="g",state="dead"}
        values: 0x10
      - series: felix_queue_jobs{cluster="west",queue="q",group="g",state="dead"}
        values: 1x10
      - series: felix_queue_unlimited_bytes{cluster="east",queue="q"}
        values: 600000000x20
      - series: felix_queue_unlimited_bytes{cluster="west",queue="q"}
        values: 600000000x20
    alert_rule_test:
      - eval_time: 8m
        alertname: FelixNoLeader
        exp_alerts:
          - exp_labels: { severity: critical, cluster: west }
          - exp_labels: { severity: critical, namespace: staging }
      - eval_time: 8m
        alertname: FelixJobsDead
        exp_alerts: [{ exp_labels: { severity: warning, cluster: west, queue: q, group: g } }]
      - eval_time: 18m
        alertname: FelixQueueWithoutRetention
        exp_alerts: []
  - name: dead targets are those of Felix, by their job's name or their past metrics
    interval: 1m
    input_series:
      - series: up{job="pods",instance="a"}
        values: 1x2 0x5 1x3
      - series: felix_ready_state{job="pods",instance="a"}
        values: 1x2 stale
      - series: up{job="pods",instance="database"}
        values: 0x12
      - series: up{job="felix",instance="never"}
        values: 0x8 1x3
    alert_rule_test:
      - eval_time: 6m
        alertname: FelixTargetDown
        exp_alerts:
          - exp_labels: { severity: critical, job: pods, instance: a }
          - exp_labels: { severity: critical, job: felix, instance: never }
      - eval_time: 11m
        alertname: FelixTargetDown
        exp_alerts: []
  - name: a finding outlasts a change of leader, and a notice never alerts
    interval: 1m
    input_series:
      - series: felix_cluster_findings{instance="a",code="replica_lagging",severity="warning"}
        values: 1x5 0x9
      - series: felix_cluster_findings{instance="b",code="replica_lagging",severity="warning"}
        values: 0x5 1x9
      - series: felix_cluster_findings{instance="b",code="few_replicas",severity="notice"}
        values: 1x15
    alert_rule_test:
      - eval_time: 9m
        alertname: FelixClusterAtRisk
        exp_alerts: []
      - eval_time: 11m
        alertname: FelixClusterAtRisk
        exp_alerts: [{ exp_labels: { severity: warning, code: replica_lagging } }]
      - eval_time: 11m
        alertname: FelixClusterFailing
        exp_alerts: []
  - name: a backup is overdue whichever member leads, and not in a cluster that has had none
    interval: 1m
    input_series:
      - series: felix_backup_age_seconds{cluster="east",instance="a"}
        values: 94000x5 0x9
      - series: felix_backup_age_seconds{cluster="east",instance="b"}
        values: 0x5 94400x9
      - series: felix_backup_age_seconds{cluster="west",instance="c"}
        values: 0x15
    alert_rule_test:
      - eval_time: 11m
        alertname: FelixBackupOverdue
        exp_alerts: [{ exp_labels: { severity: warning, cluster: east } }]
  - name: a stream mirror is behind only if all its relays report that
    interval: 1m
    input_series:
      - series: felix_mirror_lag_seconds{stream="orders",instance="a"}
        values: 0+60x15
      - series: felix_mirror_lag_seconds{stream="orders",instance="b"}
        values: 2x7 62+60x7
    alert_rule_test:
      - eval_time: 12m
        alertname: FelixMirrorBehind
        exp_alerts: []
      - eval_time: 14m
        alertname: FelixMirrorBehind
        exp_alerts: [{ exp_labels: { severity: warning, stream: orders } }]
  - name: stopped shards of a stream mirror give one alert for each reason, until they continue
    interval: 1m
    input_series:
      - series: felix_mirror_shard_stopped{stream="orders",shard="0",reason="gap",instance="a"}
        values: 1x3 stale
      - series: felix_mirror_shard_stopped{stream="orders",shard="1",reason="gap",instance="b"}
        values: 1x3 stale
    alert_rule_test:
      - eval_time: 2m
        alertname: FelixMirrorStopped
        exp_alerts: [{ exp_labels: { severity: critical, stream: orders, reason: gap } }]
      - eval_time: 5m
        alertname: FelixMirrorStopped
        exp_alerts: []
  - name: a relay that keeps exiting alerts until its target is removed, and a restart does not
    interval: 1m
    input_series:
      - series: up{job="felix",instance="exits"}
        values: 1x4 0x3 1 0x3 stale
      - series: felix_mirror_started{job="felix",instance="exits",stream="orders"}
        values: 1x4 stale _x3 0 stale
      - series: up{job="felix",instance="restarts"}
        values: 1x7 0 1x11
      - series: felix_mirror_started{job="felix",instance="restarts",stream="orders"}
        values: 1x7 stale 1x11
    alert_rule_test:
      - eval_time: 10m
        alertname: FelixMirrorRelayDown
        exp_alerts:
          - exp_labels: { severity: critical, job: felix, instance: exits, stream: orders }
      - eval_time: 13m
        alertname: FelixTargetDown
        exp_alerts: []
      - eval_time: 20m
        alertname: FelixMirrorRelayDown
        exp_alerts: []
