rule_files:
  - ../../../../monitoring/rules.yml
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
            exp_annotations: {summary: "No node leads. Tasks keep running, but nothing can change."}
      - alertname: GantryTargetErrors
        eval_time: 22m
        exp_alerts:
          - exp_labels: {severity: critical, target_group: g}
            exp_annotations: {summary: Over 5 % of the responses of g are 5xx.}
