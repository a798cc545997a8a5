# Alerts for gateways. Each has a runbook in docs/operations.md; tests are in ../tests.
groups:
  - name: likewise-gateways
    rules:
      - alert: LikewiseCellUnreachable
        expr: |
          likewise_gateway_links{state="up"} == 0
          and on (job, instance, cell) likewise_gateway_users_ratio > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "the gateway {{ $labels.instance }} reaches no node of the cell {{ $labels.cell }}"
          description: "Taps of that cell's users fail there. Run likewise status at the gateway: it says why each link is down."
          runbook_url: docs/operations.md#likewisecellunreachable
      - alert: LikewiseMapsDiffer
        expr: likewise_gateway_map_version < on (job) group_left () max by (job) (likewise_gateway_map_version)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "the gateway {{ $labels.instance }} has an older map of the cells than other gateways"
          description: "Counts stay right, but a gateway does not reach a cell that has the newer map. Run likewise status at each gateway."
          runbook_url: docs/operations.md#likewisemapsdiffer
