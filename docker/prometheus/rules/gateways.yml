# Alerts for gateways. They need likewise.yml, which explains the conventions; tests are in ../tests.
groups:
  - name: likewise-gateways
    rules:
      - alert: LikewiseGatewayDown
        expr: |
          max by (job, instance, region) (likewise:process:up{member=""}) == 0
          unless on (region) max by (region) (likewise:member:up) == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "the gateway {{ $labels.instance }} cannot be reached"
          description: "A gateway stores no data, and the others take over its clients. Restart it."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/cells#likewisegatewaydown'
      - alert: LikewiseCellUnreachable
        # If the cell's nodes are down, LikewiseRegionDown or LikewiseAllNodesDown reports that instead.
        expr: |
          topk by (job, cell) (1, max by (job, instance, cell) (
            likewise_gateway_links{state="up"} == 0
            and on (job, instance, cell) likewise_gateway_users_ratio > 0
          ))
          unless on (cell) max by (cell, region) (likewise:member:up) == 0
        for: 1m
        labels:
          severity: critical
          instance: ""
        annotations:
          summary: "the gateway {{ $labels.instance }} cannot reach any node of the cell {{ $labels.cell }}"
          description: "Writes by that cell's users fail on this gateway. Run likewise status against it to see why each link is down."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/cells#likewisecellunreachable'
      - alert: LikewiseCellMapMismatch
        expr: |
          likewise_gateway_map_version < on (job) group_left () max by (job) (likewise_gateway_map_version)
          unless on (instance) likewise:instance:rejecting
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "the gateway {{ $labels.instance }} has an older cell map than other gateways"
          description: "Counts stay correct, but the gateway cannot reach a cell that has the newer map. Run likewise status against each gateway."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/cells#likewisecellmapmismatch'
