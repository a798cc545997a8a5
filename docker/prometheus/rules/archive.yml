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
          description: The changes are retained in the nodes' delta logs. Repair the directory or the bucket.
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/archive#likewisearchivestalled'
      - alert: LikewiseArchiveExportOverdue
        expr: |
          likewise_archive_export_overdue_seconds > 6 * 3600
          unless on (instance) ALERTS{alertname="LikewiseArchiveStalled"}
        labels:
          severity: warning
        annotations:
          summary: 'the archive of {{ $labels.instance }} has no recent export'
          description: Old files are kept, including the ids of erased users. Find out why exports do not finish.
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/archive#likewisearchiveexportoverdue'
      - alert: LikewiseArchiveRetentionFailing
        expr: likewise_archive_retention_failed == 1
        for: 2h
        labels:
          severity: warning
        annotations:
          summary: 'the archiver {{ $labels.instance }} cannot delete old files'
          description: The archive keeps growing, and erased ids remain in it. Allow the archiver to delete files.
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/archive#likewisearchiveretentionfailing'
