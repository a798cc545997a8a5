# Run by AlertsTest, or: promtool test rules consumers.yml
rule_files:
  - ../rules/likewise.yml
  - ../rules/consumers.yml
evaluation_interval: 1m
group_eval_order: [likewise, likewise-consumers]
tests:
  - name: a consumer exits
    interval: 1m
    input_series:
      - series: 'up{job="likewise-consumers",instance="c-1"}'
        values: '1x5 0x10'
    alert_rule_test:
      - eval_time: 8m
        alertname: LikewiseConsumerDown
      - eval_time: 14m
        alertname: LikewiseConsumerDown
        exp_alerts:
          - exp_labels: {job: likewise-consumers, instance: c-1, severity: warning}
            exp_annotations:
              summary: "the consumer c-1 is not responding"
              description: "It loses nothing as long as the nodes retain its changes. Restart it."
              runbook_url: http://localhost:8080/docs/operate/runbooks/consumers#likewiseconsumerdown
  - name: no node responds to a consumer
    interval: 1m
    input_series:
      - series: 'likewise_consumer_lag_seconds{instance="c-1",consumer="notify"}'
        values: '0+60x20'
    alert_rule_test:
      - eval_time: 8m
        alertname: LikewiseConsumerBehind
      - eval_time: 15m
        alertname: LikewiseConsumerBehind
        exp_alerts:
          - exp_labels: {consumer: notify, instance: c-1, severity: warning}
            exp_annotations:
              summary: "notify on c-1 is more than five minutes behind"
              description: "It cannot reach any node, is reading an export, or has a slow destination. Check its log."
              runbook_url: http://localhost:8080/docs/operate/runbooks/consumers#likewiseconsumerbehind
  - name: one export, and later many
    interval: 1m
    input_series:
      - series: 'likewise_consumer_exports_total{instance="c-1",consumer="notify"}'
        values: '0 1x30 1+1x20'
    alert_rule_test:
      - eval_time: 30m
        alertname: LikewiseConsumerFrequentExports
      - eval_time: 45m
        alertname: LikewiseConsumerFrequentExports
        exp_alerts:
          - exp_labels: {consumer: notify, instance: c-1, severity: warning}
            exp_annotations:
              summary: "notify on c-1 keeps starting new exports"
              description: "The nodes delete changes before it can read them. Raise log-retention-bytes."
              runbook_url: http://localhost:8080/docs/operate/runbooks/consumers#likewiseconsumerfrequentexports
