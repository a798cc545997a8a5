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
              description: "The latest likes of that region may exist only on its own disks, so keep those disks. First check whether the region is serving. If it is, this is a network partition: repair the links, and leave its nodes and clients alone. Otherwise send its clients to another region, and start its nodes."
              runbook_url: docs/how-to/operate/runbooks/nodes.md#likewiseregiondown
      - eval_time: 16m
        alertname: LikewiseRegionDown
  - name: one of two siblings is missing; a single node has no sibling to miss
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
              summary: 'us-1 has a sibling that is unreachable or out of sync'
              description: "New likes have fewer copies than intended. Start the sibling. If it is running, check its disk and CPU."
              runbook_url: docs/how-to/operate/runbooks/replication.md#likewisesiblingmissing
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
              runbook_url: docs/how-to/operate/runbooks/replication.md#likewisedurabilitydegraded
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
  - name: forwards fail if they time out or the queue is full, not if they are declined
    interval: 1m
    input_series:
      - series: 'likewise_forwards_total{instance="us-1",outcome="responded"}'
        values: '0+300x20'
      - series: 'likewise_forwards_total{instance="us-1",outcome="timeout"}'
        values: '0+60x20'
      - series: 'likewise_forwards_total{instance="us-1",outcome="full"}'
        values: '0+40x20'
      - series: 'likewise_forwards_total{instance="us-2",outcome="responded"}'
        values: '0+300x20'
      - series: 'likewise_forwards_total{instance="us-2",outcome="timeout"}'
        values: '0+1x20'
      - series: 'likewise_forwards_total{instance="us-2",outcome="declined"}'
        values: '0+100x20'
    alert_rule_test:
      - eval_time: 4m
        alertname: LikewiseForwardsFailing
      - eval_time: 8m
        alertname: LikewiseForwardsFailing
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'warning'
            exp_annotations:
              summary: 'us-1 gets no response to 25% of its forwarded requests'
              description: "Another node handles these requests, so users only see higher latency. Find this node's slow sibling, and repair or stop it."
              runbook_url: docs/how-to/operate/runbooks/replication.md#likewiseforwardsfailing
