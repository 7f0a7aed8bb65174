groups:
  - name: gantry-records
    rules:
      - record: service:gantry_cpu_utilization:ratio
        expr: >
          sum by (account, region, cluster, service) (gantry_service_cpu_used_cores{job="gantry-nodes"})
          / (sum by (account, region, cluster, service) (gantry_service_cpu_reserved_cores{job="gantry-nodes"}) > 0)
      - record: service:gantry_memory_utilization:ratio
        expr: >
          sum by (account, region, cluster, service) (gantry_service_memory_used_bytes{job="gantry-nodes"})
          / (sum by (account, region, cluster, service) (gantry_service_memory_reserved_bytes{job="gantry-nodes"}) > 0)
      - record: cluster:gantry_memory_reservation:ratio
        expr: >
          max by (account, region, cluster) (gantry_cluster_memory_reserved_bytes{job="gantry-nodes"})
          / (max by (account, region, cluster) (gantry_cluster_memory_registered_bytes{job="gantry-nodes"}) > 0)
      - record: resource:gantry_headroom:ratio
        expr: >
          min by (resource, name, account, region) (
            gantry_headroom{job=~"gantry-nodes|gantry-workers"} / (gantry_headroom_threshold > 0))

  - name: gantry-alerts
    rules:
      - alert: GantryNoLeader
        expr: absent(gantry_raft_leader{job="gantry-nodes"} == 1)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No node leads, so nothing can change. Tasks keep running, except fenced ones, which stop when their lease expires: single tasks with maximumPercent below 200, tasks with gantry:retries, and services with gantry:volume-lost=latest-snapshot, a duration in gantry:lost-after, gantry:fencing=on or the setting fencing set to all."
      - alert: GantryProcessDown
        expr: up{job=~"gantry-nodes|gantry-workers"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer."
      - alert: GantryDiskLow
        expr: gantry_disk_free_bytes{job="gantry-nodes"} < 2 * 2^30
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has less than 2 GiB of free disk."
      - alert: GantryHeadroomLow
        expr: resource:gantry_headroom:ratio < 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.resource }} {{ with $labels.name }}{{ . }} {{ end }}is running out. See gantry status."
      - alert: GantryHeadroomCritical
        expr: resource:gantry_headroom:ratio < 0.25
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.resource }} {{ with $labels.name }}{{ . }} {{ end }}has nearly run out. See gantry status."
      - alert: GantryServiceBelowDesired
        expr: >
          max by (account, region, cluster, service) (gantry_service_desired_tasks{job="gantry-nodes"})
          > max by (account, region, cluster, service) (gantry_service_running_tasks{job="gantry-nodes"})
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.service }} runs too few tasks. See gantry why."
      - alert: GantryClusterMemoryReserved
        expr: cluster:gantry_memory_reservation:ratio > 0.9
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Tasks reserve over 90 % of the memory of {{ $labels.cluster }}."
      - alert: GantryUnhealthyTargets
        expr: max by (account, region, target_group) (gantry_target_group_targets{job="gantry-nodes", state="unhealthy"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.target_group }} has unhealthy targets."
      - alert: GantryTargetErrors
        expr: >
          sum by (account, region, target_group) (rate(gantry_target_group_responses_total{job="gantry-nodes", code="5xx"}[5m]))
          / sum by (account, region, target_group) (rate(gantry_target_group_responses_total{job="gantry-nodes"}[5m])) > 0.05
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Over 5 % of the responses of {{ $labels.target_group }} are 5xx."
      - alert: GantryVolumeSnapshotFailed
        expr: max by (account, region, volume) (gantry_volume_snapshot_failed{job="gantry-nodes"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The automatic snapshot of {{ $labels.volume }} has failed. See its StateMessage in aws ec2 describe-snapshots."
      - alert: GantryDatabaseSnapshotOld
        expr: min by (account, region, database) (gantry_database_snapshot_age_seconds{job="gantry-nodes"}) > 30 * 3600
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.database }} has no daily snapshot of the last 30 hours."
      - alert: GantryDatabaseArchiveBehind
        expr: min by (account, region, database) (gantry_database_archive_lag_seconds{job="gantry-nodes"}) > 300
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The WAL archive of {{ $labels.database }} is behind. See its StatusInfos."
      - alert: GantryDatabaseArchiveGap
        expr: min by (account, region, database) (gantry_database_archive_gap_age_seconds{job="gantry-nodes"}) < 24 * 3600
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The WAL archive of {{ $labels.database }} has a gap. See its StatusInfos."
