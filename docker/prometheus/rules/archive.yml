# Alerts for `likewise archive`. Tested by ../tests/archive.yml.
groups:
  - name: likewise-archive
    rules:
      - alert: LikewiseArchiveStalled
        expr: likewise_archive_flush_overdue_seconds > 600
        labels:
          severity: warning
        annotations:
          summary: 'the archiver {{ $labels.instance }} cannot write its changes'
          description: The changes wait in the logs of the nodes. Repair the directory or the bucket.
          runbook_url: docs/operations.md#likewisearchivestalled
      - alert: LikewiseArchiveExportOverdue
        expr: likewise_archive_export_overdue_seconds > 6 * 3600
        labels:
          severity: warning
        annotations:
          summary: 'the archive of {{ $labels.instance }} lacks a fresh export'
          description: Old files stay, with the names of forgotten users. Find out why exports do not end.
          runbook_url: docs/operations.md#likewisearchiveexportoverdue
      - alert: LikewiseArchiveRetentionFails
        expr: likewise_archive_retention_failed == 1
        for: 2h
        labels:
          severity: warning
        annotations:
          summary: 'the archiver {{ $labels.instance }} cannot delete old files'
          description: The archive grows, and forgotten names stay in it. Allow the archiver to delete files.
          runbook_url: docs/operations.md#likewisearchiveretentionfails
