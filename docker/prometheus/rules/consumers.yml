# Alerts for the commands that consume the changes. Each has a runbook in docs/operations.md; tests are in ../tests.
groups:
  - name: likewise-consumers
    rules:
      - alert: LikewiseConsumerDown
        expr: up{job="likewise-consumers"} == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "the consumer {{ $labels.instance }} does not answer"
          description: "It loses nothing while the nodes keep its changes. Start it again."
          runbook_url: docs/operations.md#likewiseconsumerdown
      - alert: LikewiseConsumerBehind
        expr: likewise_consumer_lag_seconds > 300
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.consumer }} on {{ $labels.instance }} is more than five minutes behind"
          description: "No node answers it, it reads an export, or its destination is too slow. Its log says which."
          runbook_url: docs/operations.md#likewiseconsumerbehind
      - alert: LikewiseConsumerExportsOften
        expr: increase(likewise_consumer_exports_total[6h]) > 5
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.consumer }} on {{ $labels.instance }} begins one export after the other"
          description: "The nodes delete changes before it can read them. Raise events-retention-bytes."
          runbook_url: docs/operations.md#likewiseconsumerexportsoften
