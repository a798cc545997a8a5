# Run by AlertsTest, or: promtool test rules regions.yml
rule_files:
  - ../rules/likewise.yml
evaluation_interval: 1m
tests:
  - name: a region is down when its last node is gone, and until one node is back
    interval: 1m
    input_series:
      - series: 'likewise_member_state{instance="us-1",cluster="prod",cell="b",member="us/us-1",state="self"}'
        values: '1x2 stale'
      - series: 'likewise_member_state{instance="us-2",cluster="prod",cell="b",member="us/us-2",state="self"}'
        values: '1x8 stale _x4 1x5'
      - series: 'likewise_member_state{instance="eu-1",cluster="prod",cell="b",member="eu/eu-1",state="self"}'
        values: '1x20'
      - series: 'likewise_member_state{instance="eu-1",cluster="prod",cell="b",member="us/us-2",state="unreachable"}'
        values: '_x9 1x4 stale'
    alert_rule_test:
      - eval_time: 8m
        alertname: LikewiseRegionDown
      - eval_time: 11m
        alertname: LikewiseRegionDown
        exp_alerts:
          - exp_labels:
              cluster: 'prod'
              region: 'us'
              severity: 'critical'
            exp_annotations:
              summary: 'no node of region us in cell b can be reached'
              description: "The latest likes of that region may exist only on its own disks, so keep those disks. First check whether the region is serving. If it is, this is a network partition: repair the links, and leave its nodes alone. Otherwise start its nodes. Send its clients to another region only if it does not accept writes."
              runbook_url: http://localhost:8080/docs/operate/runbooks/nodes#likewiseregiondown
      - eval_time: 16m
        alertname: LikewiseRegionDown
  - name: taps on one disk are normal for a single node (eu), with acks node (ap), and if they are rare (us-2)
    interval: 1m
    input_series:
      - series: 'likewise_taps_durable_total{instance="us-1",durability="node"}'
        values: '0+100x20'
      - series: 'likewise_taps_durable_total{instance="us-1",durability="region"}'
        values: '0+300x20'
      - series: 'likewise_region_nodes{instance="us-1"}'
        values: '2x20'
      - series: 'likewise_acks_region{instance="us-1"}'
        values: '1x20'
      - series: 'likewise_taps_durable_total{instance="us-2",durability="node"}'
        values: '0+1x20'
      - series: 'likewise_taps_durable_total{instance="us-2",durability="region"}'
        values: '0+300x20'
      - series: 'likewise_region_nodes{instance="us-2"}'
        values: '2x20'
      - series: 'likewise_acks_region{instance="us-2"}'
        values: '1x20'
      - series: 'likewise_taps_durable_total{instance="eu-1",durability="node"}'
        values: '0+100x20'
      - series: 'likewise_taps_durable_total{instance="eu-1",durability="region"}'
        values: '0x20'
      - series: 'likewise_region_nodes{instance="eu-1"}'
        values: '1x20'
      - series: 'likewise_acks_region{instance="eu-1"}'
        values: '1x20'
      - series: 'likewise_taps_durable_total{instance="ap-1",durability="node"}'
        values: '0+100x20'
      - series: 'likewise_taps_durable_total{instance="ap-1",durability="region"}'
        values: '0x20'
      - series: 'likewise_region_nodes{instance="ap-1"}'
        values: '2x20'
      - series: 'likewise_acks_region{instance="ap-1"}'
        values: '0x20'
    alert_rule_test:
      - eval_time: 4m
        alertname: LikewiseDurabilityDegraded
      - eval_time: 8m
        alertname: LikewiseDurabilityDegraded
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'warning'
            exp_annotations:
              summary: 'us-1 acknowledges 25% of its taps before a sibling has them'
              description: "If this disk fails now, its latest likes may be lost. Do not stop this node. Start a sibling, or repair its disk or network."
              runbook_url: http://localhost:8080/docs/operate/runbooks/replication#likewisedurabilitydegraded
  - name: a sibling that restarts within two minutes does not fire
    interval: 1m
    input_series:
      - series: 'likewise_taps_durable_total{instance="us-1",durability="node"}'
        values: '0 0 100 200x17'
      - series: 'likewise_taps_durable_total{instance="us-1",durability="region"}'
        values: '0 100 100 100+100x17'
      - series: 'likewise_region_nodes{instance="us-1"}'
        values: '2x20'
      - series: 'likewise_acks_region{instance="us-1"}'
        values: '1x20'
    alert_rule_test:
      - eval_time: 4m
        alertname: LikewiseDurabilityDegraded
      - eval_time: 7m
        alertname: LikewiseDurabilityDegraded
      - eval_time: 8m
        alertname: LikewiseDurabilityDegraded
