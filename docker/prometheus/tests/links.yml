# Run by AlertsTest, or: promtool test rules links.yml
rule_files:
  - ../rules/likewise.yml
evaluation_interval: 1m
tests:
  - name: a stale region fires after a minute
    interval: 1m
    input_series:
      - series: 'likewise_view_staleness_seconds{instance="us-1",region="eu"}'
        values: '0.2x3 70+60x5 0.1x3'
      - series: 'likewise_view_staleness_seconds{instance="us-1",region="ap"}'
        values: '0.3x15'
    alert_rule_test:
      - eval_time: 4m
        alertname: LikewiseViewStale
      - eval_time: 6m
        alertname: LikewiseViewStale
        exp_alerts:
          - exp_labels:
              severity: 'warning'
            exp_annotations:
              summary: 'us-1 has not been up to date with eu for 3m 10s'
              description: "Its counts are missing the latest likes from that region until they arrive. Check whether a link is down or the node is overloaded."
              runbook_url: http://localhost:8080/docs/operate/runbooks/replication#likewiseviewstale
      - eval_time: 12m
        alertname: LikewiseViewStale
  - name: a link that is down fires after two minutes
    interval: 1m
    input_series:
      - series: 'likewise_link_up{instance="us-1",peer="eu/eu-1"}'
        values: '1 1 0x5 1x5'
      - series: 'likewise_link_up{instance="us-1",peer="ap/ap-1"}'
        values: '1x15'
    alert_rule_test:
      - eval_time: 3m
        alertname: LikewiseLinkDown
      - eval_time: 5m
        alertname: LikewiseLinkDown
        exp_alerts:
          - exp_labels:
              severity: 'warning'
            exp_annotations:
              summary: 'us-1 has no link to eu/eu-1'
              description: "Both sides keep their likes and exchange them later, or through other nodes. Start the peer, or repair the network between the two."
              runbook_url: http://localhost:8080/docs/operate/runbooks/replication#likewiselinkdown
      - eval_time: 9m
        alertname: LikewiseLinkDown
  - name: a clock that is behind fires like one that is ahead
    interval: 1m
    input_series:
      - series: 'likewise_clock_offset_seconds{instance="us-1",peer="eu/eu-1"}'
        values: '0 -0.3x9'
      - series: 'likewise_clock_offset_seconds{instance="us-1",peer="ap/ap-1"}'
        values: '0.2x10'
    alert_rule_test:
      - eval_time: 2m
        alertname: LikewiseClockOffset
      - eval_time: 4m
        alertname: LikewiseClockOffset
        exp_alerts:
          - exp_labels:
              severity: 'warning'
            exp_annotations:
              summary: 'the clocks of us-1 and eu/eu-1 differ by 0.3 s'
              description: "Counts stay exact, but a user's earlier tap may win over a later one. Correct the clock that differs from all the others."
              runbook_url: http://localhost:8080/docs/operate/runbooks/replication#likewiseclockoffset
