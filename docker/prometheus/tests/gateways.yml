# Run by AlertsTest, or: promtool test rules gateways.yml
rule_files:
  - ../rules/likewise.yml
  - ../rules/gateways.yml
evaluation_interval: 1m
group_eval_order: [likewise, likewise-gateways]
tests:
  - name: one of two gateways stops
    interval: 1m
    input_series:
      - series: 'likewise_gateway_build_info{job="g",instance="g-1",region="us"}'
        values: '1x2 stale'
      - series: 'likewise_gateway_build_info{job="g",instance="g-2",region="us",url="https://likes.example"}'
        values: '1x10'
      - series: 'up{job="g",instance="g-1"}'
        values: '1x2 0x8'
    alert_rule_test:
      - eval_time: 4m
        alertname: LikewiseGatewayDown
      - eval_time: 7m
        alertname: LikewiseGatewayDown
        exp_alerts:
          - exp_labels: {job: g, instance: g-1, region: us, severity: warning}
            exp_annotations:
              summary: "the gateway g-1 cannot be reached"
              description: "A gateway stores no data, and the others take over its clients. Restart it."
              runbook_url: https://likes.example/docs/operate/runbooks/cells#likewisegatewaydown
  - name: a loses one node, b loses both, and c has no users yet
    interval: 1m
    input_series:
      - series: 'likewise_gateway_links{job="g",instance="g-1",cell="a",state="up"}'
        values: '2x4 1x10'
      - series: 'likewise_gateway_users_ratio{job="g",instance="g-1",cell="a"}'
        values: '0.5x15'
      - series: 'likewise_gateway_links{job="g",instance="g-1",cell="b",state="up"}'
        values: '2x4 0x10'
      - series: 'likewise_gateway_users_ratio{job="g",instance="g-1",cell="b"}'
        values: '0.5x15'
      - series: 'likewise_gateway_links{job="g",instance="g-1",cell="c",state="up"}'
        values: '0x15'
      - series: 'likewise_gateway_users_ratio{job="g",instance="g-1",cell="c"}'
        values: '0x15'
    alert_rule_test:
      - eval_time: 5m
        alertname: LikewiseCellUnreachable
      - eval_time: 7m
        alertname: LikewiseCellUnreachable
        exp_alerts:
          - exp_labels: {job: g, cell: b, severity: critical}
            exp_annotations:
              summary: "the gateway g-1 cannot reach any node of the cell b"
              description: "Writes by that cell's users fail on this gateway. Run likewise status against it to see why each link is down."
              runbook_url: http://localhost:8080/docs/operate/runbooks/cells#likewisecellunreachable
  - name: one gateway learns a new map late, one never does, and another job has its own cells
    interval: 1m
    input_series:
      - series: 'likewise_gateway_map_version{job="g",instance="g-1"}'
        values: '2x4 4x15'
      - series: 'likewise_gateway_map_version{job="g",instance="g-2"}'
        values: '2x7 4x12'
      - series: 'likewise_gateway_map_version{job="g",instance="g-3"}'
        values: '2x20'
      - series: 'likewise_gateway_map_version{job="other",instance="g-4"}'
        values: '1x20'
    alert_rule_test:
      - eval_time: 7m
        alertname: LikewiseCellMapMismatch
      - eval_time: 12m
        alertname: LikewiseCellMapMismatch
        exp_alerts:
          - exp_labels: {job: g, instance: g-3, severity: warning}
            exp_annotations:
              summary: "the gateway g-3 has an older cell map than other gateways"
              description: "Counts stay correct, but the gateway cannot reach a cell that has the newer map. Run likewise status against each gateway."
              runbook_url: http://localhost:8080/docs/operate/runbooks/cells#likewisecellmapmismatch
