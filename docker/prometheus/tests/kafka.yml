# Run by AlertsTest, or: promtool test rules kafka.yml
rule_files:
  - ../rules/kafka.yml
evaluation_interval: 1m
tests:
  - name: b takes over from a, which is no alert; later both wait
    interval: 1m
    input_series:
      - series: 'likewise_sink_active{instance="a",topic="likes"}'
        values: '1x5 0x50'
      - series: 'likewise_sink_active{instance="b",topic="likes"}'
        values: '0x7 1x20 0x27'
    alert_rule_test:
      - eval_time: 25m
        alertname: LikewiseNoSinkWorks
      - eval_time: 45m
        alertname: LikewiseNoSinkWorks
        exp_alerts:
          - exp_labels:
              topic: 'likes'
              severity: 'warning'
            exp_annotations:
              summary: 'no sink writes to the topic likes'
              description: "Nothing is lost, but readers get no new likes. Kafka is away, or a sink still reads the state."
              runbook_url: docs/operations.md#likewisenosinkworks
  - name: a fails all the time; b fails while one broker restarts
    interval: 1m
    input_series:
      - series: 'likewise_sink_failures_total{instance="a",topic="likes"}'
        values: '0+2x30'
      - series: 'likewise_sink_failures_total{instance="b",topic="likes"}'
        values: '0 2 4x28'
    alert_rule_test:
      - eval_time: 10m
        alertname: LikewiseSinkFails
      - eval_time: 20m
        alertname: LikewiseSinkFails
        exp_alerts:
          - exp_labels:
              instance: 'a'
              topic: 'likes'
              severity: 'warning'
            exp_annotations:
              summary: 'the sink a gets errors from Kafka again and again'
              description: "Nothing is lost or doubled, but likes come late. The sink's log has the error."
              runbook_url: docs/operations.md#likewisesinkfails
