# Expected alert annotations, for `promtool test rules`; monitoring_test.ts runs it.

rule_files: [../../deploy/alerts.yml]
evaluation_interval: 1m

tests:
  - interval: 1m
    input_series:
      - series: up{job="felix",instance="a"}
        values: 0x5
      - series: felix_cluster_findings{cluster="east",code="disk_full",severity="critical"}
        values: 1x5
    alert_rule_test:
      - eval_time: 4m
        alertname: FelixTargetDown
        exp_alerts:
          - exp_labels: { severity: critical, job: felix, instance: a }
            exp_annotations:
              summary: "a: Prometheus cannot scrape this server."
              description: Run `felix cluster status`. Start the server, or remove the target.
      - eval_time: 4m
        alertname: FelixClusterFailing
        exp_alerts:
          - exp_labels: { severity: critical, cluster: east, code: disk_full }
            exp_annotations:
              summary: "Something is not served: disk_full."
              description: >-
                Run `felix cluster status`, and see findings (docs/troubleshooting.md#findings).
  - interval: 1m
    input_series:
      - series: felix_mirror_shard_stopped{stream="orders",shard="0",reason="gap"}
        values: 1x5
    alert_rule_test:
      - eval_time: 4m
        alertname: FelixMirrorStopped
        exp_alerts:
          - exp_labels: { severity: critical, stream: orders, reason: gap }
            exp_annotations:
              summary: "A shard of the stream mirror orders has stopped: gap."
              description: >-
                Run `felix mirror show STREAM`, and see when a shard stops
                (docs/mirrors.md#when-a-shard-stops).
