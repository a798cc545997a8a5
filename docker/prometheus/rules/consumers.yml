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
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/consumers#likewiseconsumerdown'
      - alert: LikewiseConsumerBehind
        # A consumer also falls behind if its node is down or its destination is blocked, which have their own alerts.
        expr: |
          likewise_consumer_lag_seconds > 300
          unless on (instance) (increase(likewise_consumer_failures_total[5m]) > 0 and on () likewise:member:up == 0)
          unless on (instance) ALERTS{alertname=~"LikewiseArchiveStalled|LikewiseOutboxNearFull"}
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.consumer }} on {{ $labels.instance }} is more than five minutes behind"
          description: "It cannot reach any node, is reading an export, or has a slow destination. Check its log."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/consumers#likewiseconsumerbehind'
      - alert: LikewiseConsumerFrequentExports
        expr: increase(likewise_consumer_exports_total[6h]) > 5
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.consumer }} on {{ $labels.instance }} keeps starting new exports"
          description: "The nodes delete changes before it can read them. Raise log-retention-bytes."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/consumers#likewiseconsumerfrequentexports'
