# Alerts for `likewise notify`. Each links to its runbook; tests are in ../tests/notify.yml.
groups:
  - name: likewise-notify
    rules:
      - alert: LikewiseNotificationsStuck
        expr: likewise_notify_outbox_age_seconds > 300
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot deliver notifications"
          description: "The messages are queued on its disk and retried. Its log shows why they fail. Repair the receiver."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/consumers#likewisenotificationsstuck'
      - alert: LikewiseOutboxNearFull
        expr: likewise_notify_outbox_messages / likewise_notify_outbox_limit > 0.8
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "the outbox of {{ $labels.instance }} is nearly full"
          description: "Once it is full, no more changes are read. Repair the receiver, or raise --outbox-max."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/consumers#likewiseoutboxnearfull'
      - alert: LikewiseOffFileUnusable
        expr: likewise_notify_off_file_unusable == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot use its off-file"
          description: "The last valid content stays in use, so users may get notifications that they have since turned off. Fix the file before a restart."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/consumers#likewiseofffileunusable'
