# Alerts for `likewise notify`. Each has a runbook in docs/operations.md; tests are in ../tests/notify.yml.
groups:
  - name: likewise-notify
    rules:
      - alert: LikewiseNotificationsStuck
        expr: likewise_notify_outbox_age_seconds > 300
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot deliver notifications by {{ $labels.way }}"
          description: "The messages wait on its disk, and are tried again. Its log says why they fail. Repair the receiver."
          runbook_url: docs/operations.md#likewisenotificationsstuck
      - alert: LikewiseOutboxNearFull
        expr: likewise_notify_outbox_messages / likewise_notify_outbox_limit > 0.8
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "the outbox of {{ $labels.instance }} for {{ $labels.way }} is nearly full"
          description: "When it is full, no likes are read, and no way out gets new messages. Repair the receiver, or raise --outbox-max."
          runbook_url: docs/operations.md#likewiseoutboxnearfull
      - alert: LikewiseOffFileUnusable
        expr: likewise_notify_off_file_unusable == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot use its off-file"
          description: "The last good content holds, so users may get messages that they have switched off since. Correct the file before a restart."
          runbook_url: docs/operations.md#likewiseofffileunusable
