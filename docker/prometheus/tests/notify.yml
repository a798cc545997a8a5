# Run by AlertsTest, or: promtool test rules notify.yml
rule_files:
  - ../rules/likewise.yml
  - ../rules/notify.yml
evaluation_interval: 1m
group_eval_order: [likewise, likewise-notify]
tests:
  - name: the webhook is dead for twenty minutes, while another is only slow
    interval: 1m
    input_series:
      - series: 'likewise_notify_outbox_age_seconds{instance="n-1"}'
        values: '0+60x20 0x10'
      - series: 'likewise_notify_outbox_age_seconds{instance="n-2"}'
        values: '30x30'
    alert_rule_test:
      - eval_time: 5m
        alertname: LikewiseNotificationsStuck
      - eval_time: 10m
        alertname: LikewiseNotificationsStuck
        exp_alerts:
          - exp_labels:
              instance: 'n-1'
              severity: 'warning'
            exp_annotations:
              summary: 'n-1 cannot deliver notifications'
              description: "The messages are queued on its disk and retried. Its log shows why they fail. Repair the receiver."
              runbook_url: http://localhost:8080/docs/operate/runbooks/consumers#likewisenotificationsstuck
      - eval_time: 25m
        alertname: LikewiseNotificationsStuck
  - name: the outbox of the webhook fills, and is emptied
    interval: 1m
    input_series:
      - series: 'likewise_notify_outbox_messages{instance="n-1"}'
        values: '0+100x10 1000x10 0x10'
      - series: 'likewise_notify_outbox_limit{instance="n-1"}'
        values: '1000x32'
      - series: 'likewise_notify_outbox_messages{instance="n-2"}'
        values: '5x32'
      - series: 'likewise_notify_outbox_limit{instance="n-2"}'
        values: '1000x32'
    alert_rule_test:
      - eval_time: 8m
        alertname: LikewiseOutboxNearFull
      - eval_time: 12m
        alertname: LikewiseOutboxNearFull
        exp_alerts:
          - exp_labels:
              instance: 'n-1'
              severity: 'critical'
            exp_annotations:
              summary: 'the outbox of n-1 is nearly full'
              description: "Once it is full, no more changes are read. Repair the receiver, or raise --outbox-max."
              runbook_url: http://localhost:8080/docs/operate/runbooks/consumers#likewiseoutboxnearfull
      - eval_time: 25m
        alertname: LikewiseOutboxNearFull
  - name: the off-file is wrong for a minute, and later for ten
    interval: 1m
    input_series:
      - series: 'likewise_notify_off_file_unusable{instance="n-1"}'
        values: '0 1 1 0 1x10 0x15'
    alert_rule_test:
      - eval_time: 2m
        alertname: LikewiseOffFileUnusable
      - eval_time: 12m
        alertname: LikewiseOffFileUnusable
        exp_alerts:
          - exp_labels:
              instance: 'n-1'
              severity: 'warning'
            exp_annotations:
              summary: 'n-1 cannot use its off-file'
              description: "The last valid content stays in use, so users may get notifications that they have since turned off. Fix the file before a restart."
              runbook_url: http://localhost:8080/docs/operate/runbooks/consumers#likewiseofffileunusable
      - eval_time: 25m
        alertname: LikewiseOffFileUnusable
