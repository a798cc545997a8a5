# Run by AlertsTest, or: promtool test rules load.yml
rule_files:
  - ../rules/likewise.yml
evaluation_interval: 1m
tests:
  - name: a node that rejects writes fires after a minute
    interval: 1m
    input_series:
      - series: 'likewise_writable{instance="us-1"}'
        values: '1 0x5 1x5'
    alert_rule_test:
      - eval_time: 1m
        alertname: LikewiseNotWritable
      - eval_time: 3m
        alertname: LikewiseNotWritable
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'critical'
            exp_annotations:
              summary: 'us-1 is not accepting writes'
              description: "New writes go to a sibling or are rejected. Follow the runbook for the cause that the node reports."
              runbook_url: http://localhost:8080/docs/operate/runbooks/nodes#likewisenotwritable
      - eval_time: 8m
        alertname: LikewiseNotWritable
  - name: shedding fires after five minutes, but rate limiting does not
    interval: 1m
    input_series:
      - series: 'likewise_shed_total{instance="us-1",reason="writes"}'
        values: '0+180x30'
      - series: 'likewise_shed_total{instance="us-1",reason="rate"}'
        values: '0+6000x30'
      - series: 'likewise_shed_total{instance="us-1",reason="reads"}'
        values: '0+30x30'
    alert_rule_test:
      - eval_time: 4m
        alertname: LikewiseShedding
      - eval_time: 15m
        alertname: LikewiseShedding
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              reason: 'writes'
              severity: 'warning'
            exp_annotations:
              summary: 'us-1 is shedding 3 requests per second: writes'
              description: "Clients are told to retry. Check the node's disk and CPU. If it is overloaded, send clients elsewhere."
              runbook_url: http://localhost:8080/docs/operate/runbooks/load#likewiseshedding
  - name: LikewiseBudgetExhausted fires for continued rejections, but not for one burst
    interval: 1m
    input_series:
      - series: 'likewise_budget_rejections_total{instance="us-1",resource="connections",cause="limit"}'
        values: '0+5x30'
      - series: 'likewise_budget_rejections_total{instance="us-1",resource="body_bytes",cause="limit"}'
        values: '0 900x30'
    alert_rule_test:
      - eval_time: 4m
        alertname: LikewiseBudgetExhausted
      - eval_time: 7m
        alertname: LikewiseBudgetExhausted
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              resource: 'connections'
              severity: 'warning'
            exp_annotations:
              summary: 'us-1 has exhausted its budget for connections'
              description: "Clients at any address may be rejected and told to retry. If this is an attack from many addresses, block it upstream. Otherwise raise the limit or add nodes."
              runbook_url: http://localhost:8080/docs/operate/runbooks/load#likewisebudgetexhausted
  - name: LikewiseAddressShareExceeded fires for continued rejections, but not for one burst
    interval: 1m
    input_series:
      - series: 'likewise_budget_rejections_total{instance="us-1",resource="connections",cause="share"}'
        values: '0+5x30'
      - series: 'likewise_budget_rejections_total{instance="us-1",resource="body_bytes",cause="share"}'
        values: '0 900x30'
    alert_rule_test:
      - eval_time: 4m
        alertname: LikewiseAddressShareExceeded
      - eval_time: 7m
        alertname: LikewiseAddressShareExceeded
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              resource: 'connections'
              severity: 'warning'
            exp_annotations:
              summary: 'us-1 rejects an address that exceeds its share of connections'
              description: "Clients at other addresses are still served. The log names the address. If it is your proxy, add it to trusted-proxies. Otherwise consider blocking it."
              runbook_url: http://localhost:8080/docs/operate/runbooks/load#likewiseaddressshareexceeded
  - name: a disk with less than the required free space fires
    interval: 1m
    input_series:
      - series: 'likewise_disk_free_bytes{instance="us-1"}'
        values: '200x3 99x10'
      - series: 'likewise_disk_free_min_bytes{instance="us-1"}'
        values: '100x20'
    alert_rule_test:
      - eval_time: 4m
        alertname: LikewiseDiskNearFull
      - eval_time: 10m
        alertname: LikewiseDiskNearFull
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'critical'
            exp_annotations:
              summary: 'the disk of us-1 has 99B left'
              description: "Without room, a node cannot rebuild a damaged store. With a full disk it rejects writes, but keeps all its data. Free some space or enlarge the disk. Do not touch the files in db."
              runbook_url: http://localhost:8080/docs/operate/runbooks/disks#likewisedisknearfull
  - name: a hot shard fires, but random variation on an idle node does not
    interval: 1m
    input_series:
      - series: 'likewise_shard_writes_total{instance="us-1",shard="0"}'
        values: '0+600x40'
      - series: 'likewise_shard_writes_total{instance="us-1",shard="1"}'
        values: '0+600x40'
      - series: 'likewise_shard_writes_total{instance="us-1",shard="2"}'
        values: '0+600x40'
      - series: 'likewise_shard_writes_total{instance="us-1",shard="3"}'
        values: '0+6000x40'
      - series: 'likewise_shard_writes_total{instance="eu-1",shard="0"}'
        values: '0+6x40'
      - series: 'likewise_shard_writes_total{instance="eu-1",shard="1"}'
        values: '0+6x40'
      - series: 'likewise_shard_writes_total{instance="eu-1",shard="2"}'
        values: '0+6x40'
      - series: 'likewise_shard_writes_total{instance="eu-1",shard="3"}'
        values: '0+60x40'
    alert_rule_test:
      - eval_time: 8m
        alertname: LikewiseShardImbalance
      - eval_time: 25m
        alertname: LikewiseShardImbalance
        exp_alerts:
          - exp_labels:
              severity: 'warning'
            exp_annotations:
              summary: 'shard 3 of us-1 receives more than three times as many taps as the median shard'
              description: "No likes are affected. Look for a hot post. No action is needed while tap latency stays low."
              runbook_url: http://localhost:8080/docs/operate/runbooks/load#likewiseshardimbalance
  - name: a few busy posts that leave a shard idle are not an imbalance
    interval: 1m
    input_series:
      - series: 'likewise_shard_writes_total{instance="us-1",shard="0"}'
        values: '0+0x40'
      - series: 'likewise_shard_writes_total{instance="us-1",shard="1"}'
        values: '0+600x40'
      - series: 'likewise_shard_writes_total{instance="us-1",shard="2"}'
        values: '0+6000x40'
    alert_rule_test:
      - eval_time: 25m
        alertname: LikewiseShardImbalance
  - name: continuously dropped views fire, but one burst does not
    interval: 1m
    input_series:
      - series: 'likewise_views_dropped_total{instance="us-1"}'
        values: '0+500x20'
      - series: 'likewise_views_dropped_total{instance="eu-1"}'
        values: '0 0 9000x18'
    alert_rule_test:
      - eval_time: 8m
        alertname: LikewiseViewsDropped
      - eval_time: 13m
        alertname: LikewiseViewsDropped
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'warning'
            exp_annotations:
              summary: 'us-1 is dropping views'
              description: "No likes are affected. Viewer counts are too low unless clients resend their views. If the node is accepting writes, lower views-interval, or raise memory-budget and the heap size."
              runbook_url: http://localhost:8080/docs/operate/runbooks/load#likewiseviewsdropped
