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
      - series: 'likewise_member_state{job="likewise",instance="us-1",cluster="prod",cell="main",member="us/us-1",state="self"}'
        values: '1x8 stale'
      - series: 'up{job="likewise",instance="eu-1"}'
        values: '1x8 0x20'
      - series: 'likewise_member_state{job="likewise",instance="eu-1",cluster="prod",cell="main",member="eu/eu-1",state="self"}'
        values: '1x8 stale'
    alert_rule_test:
      - eval_time: 2m
        alertname: LikewiseNodeDown
      - eval_time: 2m
        alertname: LikewiseAllNodesDown
      - eval_time: 5m
        alertname: LikewiseNodeDown
      - eval_time: 5m
        alertname: LikewiseAllNodesDown
        exp_alerts:
          - exp_labels:
              cluster: 'prod'
              severity: 'critical'
            exp_annotations:
              summary: 'Prometheus cannot reach any node'
              description: "No likes are lost while the disks are intact. If the nodes are serving, repair the scrape. Otherwise undo the last change to all of them, and start them."
              runbook_url: http://localhost:8080/docs/operate/runbooks/nodes#likewiseallnodesdown
  - name: one of two nodes fails in a job that also has unrelated targets
    interval: 15s
    input_series:
      - series: 'up{job="pods",instance="us-1"}'
        values: '1x8 0x20'
      - series: 'likewise_member_state{job="pods",instance="us-1",cluster="prod",cell="main",member="us/us-1",state="self"}'
        values: '1x8 stale'
      - series: 'up{job="pods",instance="us-2"}'
        values: '1x40'
      - series: 'likewise_member_state{job="pods",instance="us-2",cluster="prod",cell="main",member="us/us-2",state="self"}'
        values: '1x40'
      - series: 'likewise_member_state{job="pods",instance="us-2",cluster="prod",cell="main",member="us/us-1",state="unreachable"}'
        values: '_x9 1x30'
      - series: 'up{job="pods",instance="another-program"}'
        values: '0x40'
    alert_rule_test:
      - eval_time: 5m
        alertname: LikewiseNodeDown
        exp_alerts:
          - exp_labels:
              cluster: 'prod'
              cell: 'main'
              region: 'us'
              member: 'us/us-1'
              severity: 'warning'
            exp_annotations:
              summary: 'us/us-1 cannot be reached'
              description: "No likes are lost while its disk is intact. Other nodes of its region take over, if there are any. If the node is running, repair its link. Otherwise start it with the same data directory."
              runbook_url: http://localhost:8080/docs/operate/runbooks/nodes#likewisenodedown
      - eval_time: 5m
        alertname: LikewiseAllNodesDown
  - name: a consumer that exits is not a node
    interval: 15s
    input_series:
      - series: 'up{job="likewise-consumers",instance="notify"}'
        values: '1x8 0x20'
      - series: 'likewise_member_state{job="likewise",instance="us-1",cluster="prod",cell="main",member="us/us-1",state="self"}'
        values: '1x30'
    alert_rule_test:
      - eval_time: 5m
        alertname: LikewiseNodeDown
  - name: a target that has never responded is named by its address
    interval: 15s
    input_series:
      - series: 'up{job="likewise",instance="typo:7080"}'
        values: '0x30'
      - series: 'likewise_member_state{job="likewise",instance="us-1",cluster="prod",cell="main",member="us/us-1",state="self",url="https://us.example/"}'
        values: '1x30'
    alert_rule_test:
      - eval_time: 5m
        alertname: LikewiseNodeDown
        exp_alerts:
          - exp_labels: {member: 'typo:7080', severity: warning}
            exp_annotations:
              summary: 'typo:7080 cannot be reached'
              description: "No likes are lost while its disk is intact. Other nodes of its region take over, if there are any. If the node is running, repair its link. Otherwise start it with the same data directory."
              runbook_url: https://us.example/docs/operate/runbooks/nodes#likewisenodedown
