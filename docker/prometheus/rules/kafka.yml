# Alerts for `likewise sink kafka`. Each has a runbook in docs/operations.md; tests are in ../tests.
groups:
  - name: likewise-kafka
    rules:
      # If sinks write to several Kafkas under one topic's name, give their targets a label `kafka`.
      - alert: LikewiseNoSinkWorks
        expr: max by (kafka, topic) (likewise_sink_active) == 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "no sink writes to the topic {{ $labels.topic }}"
          description: "Nothing is lost, but readers get no new likes. Kafka is away, or a sink still reads the state."
          runbook_url: docs/operations.md#likewisenosinkworks
      - alert: LikewiseSinkFails
        expr: increase(likewise_sink_failures_total[5m]) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "the sink {{ $labels.instance }} gets errors from Kafka again and again"
          description: "Nothing is lost or doubled, but likes come late. The sink's log has the error."
          runbook_url: docs/operations.md#likewisesinkfails
