# Run by AlertsTest, or: promtool test rules archive.yml
rule_files:
  - ../rules/likewise.yml
  - ../rules/archive.yml
evaluation_interval: 1h
group_eval_order: [likewise, likewise-archive]
tests:
  - name: the archiver a-1 cannot write its changes
    interval: 1h
    input_series:
      - series: 'likewise_archive_flush_overdue_seconds{instance="a-1"}'
        values: '0 0+3600x9'
    alert_rule_test:
      - eval_time: 1h
        alertname: LikewiseArchiveStalled
      - eval_time: 2h
        alertname: LikewiseArchiveStalled
        exp_alerts:
          - exp_labels:
              instance: 'a-1'
              severity: 'warning'
            exp_annotations:
              summary: 'the archiver a-1 cannot write its changes'
              description: The changes are retained in the nodes' delta logs. Repair the directory or the bucket.
              runbook_url: http://localhost:8080/docs/operate/runbooks/archive#likewisearchivestalled
  - name: the archive of a-1 has no recent export
    interval: 1h
    input_series:
      - series: 'likewise_archive_export_overdue_seconds{instance="a-1"}'
        values: '0+3600x9'
    alert_rule_test:
      - eval_time: 6h
        alertname: LikewiseArchiveExportOverdue
      - eval_time: 7h
        alertname: LikewiseArchiveExportOverdue
        exp_alerts:
          - exp_labels:
              instance: 'a-1'
              severity: 'warning'
            exp_annotations:
              summary: 'the archive of a-1 has no recent export'
              description: Old files are kept, including the ids of erased users. Find out why exports do not finish.
              runbook_url: http://localhost:8080/docs/operate/runbooks/archive#likewisearchiveexportoverdue
  - name: the archiver a-1 cannot delete old files
    interval: 1h
    input_series:
      - series: 'likewise_archive_retention_failed{instance="a-1"}'
        values: '0 1x9'
    alert_rule_test:
      - eval_time: 2h
        alertname: LikewiseArchiveRetentionFailing
      - eval_time: 3h
        alertname: LikewiseArchiveRetentionFailing
        exp_alerts:
          - exp_labels:
              instance: 'a-1'
              severity: 'warning'
            exp_annotations:
              summary: 'the archiver a-1 cannot delete old files'
              description: The archive keeps growing, and erased ids remain in it. Allow the archiver to delete files.
              runbook_url: http://localhost:8080/docs/operate/runbooks/archive#likewisearchiveretentionfailing
