# Run by AlertsTest, or: promtool test rules upkeep.yml
rule_files:
  - ../rules/likewise.yml
evaluation_interval: 1h
tests:
  - name: a certificate of a year is told of three weeks before it ends
    interval: 1h
    input_series:
      - series: 'likewise_certificate_remaining_seconds{instance="us-1",setting="gossip-tls-cert-file"}'
        values: '1900800-3600x72'
      - series: 'likewise_certificate_lifetime_seconds{instance="us-1",setting="gossip-tls-cert-file"}'
        values: '31536000x72'
    alert_rule_test:
      - eval_time: 24h
        alertname: LikewiseCertificateEnds
      - eval_time: 48h
        alertname: LikewiseCertificateEnds
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              setting: 'gossip-tls-cert-file'
              severity: 'warning'
            exp_annotations:
              summary: 'the certificate of us-1 in gossip-tls-cert-file expires in 20d 0h 0m 0s'
              description: "When it has expired, others refuse this node. No like is lost. Replace the certificate and its key. The node reads them by itself."
              runbook_url: docs/operations.md#likewisecertificateends
  - name: one of ninety days that is renewed a month before its end is no alert
    interval: 1h
    input_series:
      - series: 'likewise_certificate_remaining_seconds{instance="us-1",setting="tls-cert-file"}'
        values: '1641600x48'
      - series: 'likewise_certificate_lifetime_seconds{instance="us-1",setting="tls-cert-file"}'
        values: '7776000x48'
    alert_rule_test:
      - eval_time: 24h
        alertname: LikewiseCertificateEnds
  - name: keys that cannot be read again
    interval: 1h
    input_series:
      - series: 'likewise_unusable_files{instance="us-1"}'
        values: '0 0 1x4 0x4'
    alert_rule_test:
      - eval_time: 1h
        alertname: LikewiseFilesUnusable
      - eval_time: 4h
        alertname: LikewiseFilesUnusable
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'warning'
            exp_annotations:
              summary: 'us-1 cannot read keys or certificates that were changed; a restart would fail'
              description: "The node continues with the old ones. Do not restart the node. Put a correct file there."
              runbook_url: docs/operations.md#likewisefilesunusable
      - eval_time: 7h
        alertname: LikewiseFilesUnusable
  - name: backups that are not made any more
    interval: 1h
    input_series:
      - series: 'likewise_backup_age_seconds{instance="us-1"}'
        values: '0+3600x72'
    alert_rule_test:
      - eval_time: 47h
        alertname: LikewiseBackupOld
      - eval_time: 50h
        alertname: LikewiseBackupOld
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'warning'
            exp_annotations:
              summary: 'the newest backup of us-1 is 2d 2h 0m 0s old'
              description: "Likes since that backup are only on the disks of the nodes. Make a backup now. Then find out why your job does not make them."
              runbook_url: docs/operations.md#likewisebackupold
  - name: the first backup fails, and a later one is made
    interval: 1h
    input_series:
      - series: 'likewise_backup_failed{instance="us-1"}'
        values: '0 0 1x3 0x3'
    alert_rule_test:
      - eval_time: 1h
        alertname: LikewiseBackupFailed
      - eval_time: 4h
        alertname: LikewiseBackupFailed
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'warning'
            exp_annotations:
              summary: 'the last backup of us-1 failed'
              description: "Likes since the last good backup are only on the disks of the nodes. Remove the reason that the node gives. Then make a backup."
              runbook_url: docs/operations.md#likewisebackupfailed
      - eval_time: 7h
        alertname: LikewiseBackupFailed
