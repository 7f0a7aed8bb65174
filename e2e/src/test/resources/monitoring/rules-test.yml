rule_files:
  - ../../../../../deploy/monitoring/rules.yml
tests:
  - interval: 1m
    input_series:
      - {series: 'gantry_raft_leader{job="gantry-nodes", instance="a"}', values: 1x5 0x20}
      - {series: 'gantry_raft_leader{job="tasks", instance="t"}', values: 1x25}
      - {series: 'gantry_service_cpu_used_cores{job="gantry-nodes", instance="a", service="web"}', values: 1x25}
      - {series: 'gantry_service_cpu_used_cores{job="gantry-nodes", instance="b", service="web"}', values: 0x25}
      - {series: 'gantry_service_cpu_reserved_cores{job="gantry-nodes", instance="a", service="web"}', values: 1x25}
      - {series: 'gantry_service_cpu_reserved_cores{job="gantry-nodes", instance="b", service="web"}', values: 3x25}
      - {series: 'gantry_target_group_responses_total{job="gantry-nodes", target_group="g", code="2xx"}', values: 0+90x25}
      - {series: 'gantry_target_group_responses_total{job="gantry-nodes", target_group="g", code="5xx"}', values: 0x10 10+10x14}
    promql_expr_test:
      - expr: service:gantry_cpu_utilization:ratio
        eval_time: 2m
        exp_samples: [{labels: 'service:gantry_cpu_utilization:ratio{service="web"}', value: 0.25}]
    alert_rule_test:
      - {alertname: GantryNoLeader, eval_time: 4m}
      - {alertname: GantryTargetErrors, eval_time: 10m}
      - alertname: GantryNoLeader
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: "No node leads, so nothing can change. Tasks keep running, except fenced ones, which stop when their lease expires: single tasks with maximumPercent below 200, tasks with gantry:retries, and services with gantry:volume-lost=latest-snapshot, a duration in gantry:lost-after, gantry:fencing=on or the setting fencing set to all."}
      - alertname: GantryTargetErrors
        eval_time: 22m
        exp_alerts:
          - exp_labels: {severity: critical, target_group: g}
            exp_annotations: {summary: Over 5 % of the responses of g are 5xx.}
  - interval: 1m
    input_series:
      - {series: 'gantry_headroom{job="gantry-nodes", instance="a", resource="subnet", name="subnet-1"}', values: 60x4 40x25 10x20}
      - {series: 'gantry_headroom{job="gantry-nodes", instance="b", resource="subnet", name="subnet-1"}', values: 60x5 40x25 10x19}
      - {series: 'gantry_headroom_threshold{job="gantry-nodes", instance="a", resource="subnet", name="subnet-1"}', values: 51x50}
      - {series: 'gantry_headroom_threshold{job="gantry-nodes", instance="b", resource="subnet", name="subnet-1"}', values: 51x50}
      - {series: 'gantry_headroom{job="gantry-nodes", instance="a", resource="log_quota"}', values: 200x50}
      - {series: 'gantry_headroom_threshold{job="gantry-nodes", instance="a", resource="log_quota"}', values: 200x50}
      - {series: 'gantry_headroom{job="tasks", instance="t", resource="other"}', values: 0x50}
      - {series: 'gantry_headroom_threshold{job="tasks", instance="t", resource="other"}', values: 1x50}
    alert_rule_test:
      - {alertname: GantryHeadroomLow, eval_time: 15m}
      - {alertname: GantryHeadroomCritical, eval_time: 25m}
      - alertname: GantryHeadroomLow
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, resource: subnet, name: subnet-1}
            exp_annotations: {summary: subnet subnet-1 is running out. See gantry status.}
      - alertname: GantryHeadroomCritical
        eval_time: 45m
        exp_alerts:
          - exp_labels: {severity: critical, resource: subnet, name: subnet-1}
            exp_annotations: {summary: subnet subnet-1 has nearly run out. See gantry status.}
  - interval: 1m
    input_series:
      - {series: 'gantry_volume_snapshot_failed{job="gantry-nodes", instance="a", volume="vol-1"}', values: 1x10 stale}
    alert_rule_test:
      - {alertname: GantryVolumeSnapshotFailed, eval_time: 4m}
      - {alertname: GantryVolumeSnapshotFailed, eval_time: 12m}
      - alertname: GantryVolumeSnapshotFailed
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, volume: vol-1}
            exp_annotations: {summary: "The automatic snapshot of vol-1 has failed. See its StateMessage in aws ec2 describe-snapshots."}
  - interval: 1m
    input_series:
      - {series: 'gantry_database_archive_lag_seconds{job="gantry-nodes", instance="a", database="db:shop"}', values: 20x4 80+60x25}
      - {series: 'gantry_database_archive_gap_age_seconds{job="gantry-nodes", instance="a", database="db:shop"}', values: 85800+60x30}
      - {series: 'gantry_database_snapshot_age_seconds{job="gantry-nodes", instance="a", database="db:shop"}', values: 107700+60x30}
    alert_rule_test:
      - {alertname: GantryDatabaseArchiveBehind, eval_time: 10m}
      - {alertname: GantryDatabaseArchiveGap, eval_time: 15m}
      - {alertname: GantryDatabaseSnapshotOld, eval_time: 15m}
      - alertname: GantryDatabaseArchiveBehind
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, database: "db:shop"}
            exp_annotations: {summary: "The WAL archive of db:shop is behind. See its StatusInfos."}
      - alertname: GantryDatabaseArchiveGap
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, database: "db:shop"}
            exp_annotations: {summary: "The WAL archive of db:shop has a gap. See its StatusInfos."}
      - alertname: GantryDatabaseSnapshotOld
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, database: "db:shop"}
            exp_annotations: {summary: "db:shop has no daily snapshot of the last 30 hours."}
