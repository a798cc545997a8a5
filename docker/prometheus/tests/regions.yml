# Run by AlertsTest, or: promtool test rules regions.yml
rule_files:
  - ../rules/likewise.yml
evaluation_interval: 1m
tests:
  - name: a region is down when its last node is gone, and until one node is back
    interval: 1m
    input_series:
      - series: 'likewise_build_info{instance="us-1",cluster="prod",region="us"}'
        values: '1x2 stale'
      - series: 'likewise_build_info{instance="us-2",cluster="prod",region="us"}'
        values: '1x8 stale _x4 1x5'
      - series: 'likewise_build_info{instance="eu-1",cluster="prod",region="eu"}'
        values: '1x20'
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
              summary: 'no node of region us can be reached'
              description: "The newest likes of that region may be only on its own disks. Keep these disks. Send its clients to another region. Then start its nodes again, or repair its network."
              runbook_url: docs/operations.md#likewiseregiondown
      - eval_time: 16m
        alertname: LikewiseRegionDown
  - name: one of two siblings is missing; a single node misses nobody
    interval: 1m
    input_series:
      - series: 'likewise_region_nodes{instance="us-1"}'
        values: '3x20'
      - series: 'likewise_siblings_in_sync{instance="us-1"}'
        values: '2 2 1x8 2x9'
      - series: 'likewise_region_nodes{instance="eu-1"}'
        values: '1x20'
      - series: 'likewise_siblings_in_sync{instance="eu-1"}'
        values: '0x20'
    alert_rule_test:
      - eval_time: 5m
        alertname: LikewiseSiblingMissing
      - eval_time: 8m
        alertname: LikewiseSiblingMissing
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'warning'
            exp_annotations:
              summary: 'us-1 has a sibling that is away or not in sync'
              description: "New likes have fewer copies than you planned. Start the sibling. If it runs, check its disk and its processors."
              runbook_url: docs/operations.md#likewisesiblingmissing
      - eval_time: 12m
        alertname: LikewiseSiblingMissing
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
        alertname: LikewiseTapsOnOneDisk
      - eval_time: 8m
        alertname: LikewiseTapsOnOneDisk
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'warning'
            exp_annotations:
              summary: 'us-1 answers 25% of its taps before a sibling has them'
              description: "If this disk is lost now, its newest likes may be lost. Do not stop this node. Bring a sibling back."
              runbook_url: docs/operations.md#likewisetapsononedisk
  - name: a sibling that restarts within two minutes is no alert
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
        alertname: LikewiseTapsOnOneDisk
      - eval_time: 7m
        alertname: LikewiseTapsOnOneDisk
      - eval_time: 8m
        alertname: LikewiseTapsOnOneDisk
  - name: forwards fail if they time out or find no room, not if they are declined
    interval: 1m
    input_series:
      - series: 'likewise_forwards_total{instance="us-1",outcome="answered"}'
        values: '0+300x20'
      - series: 'likewise_forwards_total{instance="us-1",outcome="timeout"}'
        values: '0+60x20'
      - series: 'likewise_forwards_total{instance="us-1",outcome="full"}'
        values: '0+40x20'
      - series: 'likewise_forwards_total{instance="us-2",outcome="answered"}'
        values: '0+300x20'
      - series: 'likewise_forwards_total{instance="us-2",outcome="timeout"}'
        values: '0+1x20'
      - series: 'likewise_forwards_total{instance="us-2",outcome="declined"}'
        values: '0+100x20'
    alert_rule_test:
      - eval_time: 4m
        alertname: LikewiseForwardsFail
      - eval_time: 8m
        alertname: LikewiseForwardsFail
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'warning'
            exp_annotations:
              summary: 'us-1 gets no answer to 25% of its forwards'
              description: "Another node takes these requests, so users only wait longer. Find the slow sibling of this node, and repair it or stop it."
              runbook_url: docs/operations.md#likewiseforwardsfail
