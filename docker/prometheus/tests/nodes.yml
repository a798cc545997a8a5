# Run by AlertsTest, or: promtool test rules nodes.yml
rule_files:
  - ../rules/likewise.yml
evaluation_interval: 30s
tests:
  - name: all nodes fail at once
    interval: 15s
    input_series:
      - series: 'up{job="likewise",instance="us-1"}'
        values: '1x8 0x20'
      - series: 'likewise_build_info{job="likewise",instance="us-1"}'
        values: '1x8 stale'
      - series: 'up{job="likewise",instance="eu-1"}'
        values: '1x8 0x20'
      - series: 'likewise_build_info{job="likewise",instance="eu-1"}'
        values: '1x8 stale'
    alert_rule_test:
      - eval_time: 2m
        alertname: LikewiseNodeDown
      - eval_time: 2m
        alertname: LikewiseAllNodesDown
      - eval_time: 4m30s
        alertname: LikewiseNodeDown
        exp_alerts:
          - exp_labels:
              job: 'likewise'
              instance: 'us-1'
              severity: 'warning'
            exp_annotations:
              summary: 'us-1 cannot be reached'
              description: "No likes are lost while its disk is intact. Other nodes of its region take over, if there are any. If the node is running, repair its link. Otherwise start it with the same data directory."
              runbook_url: docs/how-to/operate/runbooks/nodes.md#likewisenodedown
          - exp_labels:
              job: 'likewise'
              instance: 'eu-1'
              severity: 'warning'
            exp_annotations:
              summary: 'eu-1 cannot be reached'
              description: "No likes are lost while its disk is intact. Other nodes of its region take over, if there are any. If the node is running, repair its link. Otherwise start it with the same data directory."
              runbook_url: docs/how-to/operate/runbooks/nodes.md#likewisenodedown
      - eval_time: 4m30s
        alertname: LikewiseAllNodesDown
        exp_alerts:
          - exp_labels:
              severity: 'critical'
            exp_annotations:
              summary: 'Prometheus cannot reach any node'
              description: "No likes are lost while the disks are intact. If the nodes are serving, repair the scrape. Otherwise undo the last change to all of them, and start them."
              runbook_url: docs/how-to/operate/runbooks/nodes.md#likewiseallnodesdown
  - name: one of two nodes fails in a job that also has unrelated targets
    interval: 15s
    input_series:
      - series: 'up{job="pods",instance="us-1"}'
        values: '1x8 0x20'
      - series: 'likewise_build_info{job="pods",instance="us-1"}'
        values: '1x8 stale'
      - series: 'up{job="pods",instance="eu-1"}'
        values: '1x40'
      - series: 'likewise_build_info{job="pods",instance="eu-1"}'
        values: '1x40'
      - series: 'up{job="pods",instance="another-program"}'
        values: '0x40'
    alert_rule_test:
      - eval_time: 4m30s
        alertname: LikewiseNodeDown
        exp_alerts:
          - exp_labels:
              job: 'pods'
              instance: 'us-1'
              severity: 'warning'
            exp_annotations:
              summary: 'us-1 cannot be reached'
              description: "No likes are lost while its disk is intact. Other nodes of its region take over, if there are any. If the node is running, repair its link. Otherwise start it with the same data directory."
              runbook_url: docs/how-to/operate/runbooks/nodes.md#likewisenodedown
      - eval_time: 4m30s
        alertname: LikewiseAllNodesDown
  - name: a consumer that exits is not a node
    interval: 15s
    input_series:
      - series: 'up{job="likewise-consumers",instance="notify"}'
        values: '1x8 0x20'
    alert_rule_test:
      - eval_time: 4m30s
        alertname: LikewiseNodeDown
  - name: a node that restarts does not fire
    interval: 15s
    input_series:
      - series: 'up{job="likewise",instance="us-1"}'
        values: '1x8 0 0 1x20'
    alert_rule_test:
      - eval_time: 2m30s
        alertname: LikewiseNodeDown
      - eval_time: 4m30s
        alertname: LikewiseNodeDown
