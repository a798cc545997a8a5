# Alerts for the commands that consume the change feed. Each links to its runbook; tests are in ../tests.
groups:
  - name: likewise-consumers
    rules:
      - alert: LikewiseConsumerDown
        expr: up{job="likewise-consumers"} == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "the consumer {{ $labels.instance }} is not responding"
          description: "It loses nothing as long as the nodes retain its changes. Restart it."
          runbook_url: docs/how-to/operate/runbooks/consumers.md#likewiseconsumerdown
      - alert: LikewiseConsumerBehind
        expr: likewise_consumer_lag_seconds > 300
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.consumer }} on {{ $labels.instance }} is more than five minutes behind"
          description: "It cannot reach any node, is reading an export, or has a slow destination. Check its log."
          runbook_url: docs/how-to/operate/runbooks/consumers.md#likewiseconsumerbehind
      - alert: LikewiseConsumerFrequentExports
        expr: increase(likewise_consumer_exports_total[6h]) > 5
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.consumer }} on {{ $labels.instance }} keeps starting new exports"
          description: "The nodes delete changes before it can read them. Raise log-retention-bytes."
          runbook_url: docs/how-to/operate/runbooks/consumers.md#likewiseconsumerfrequentexports
