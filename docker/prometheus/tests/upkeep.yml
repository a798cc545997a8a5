# Run by AlertsTest, or: promtool test rules upkeep.yml
rule_files:
  - ../rules/likewise.yml
evaluation_interval: 1h
tests:
  - name: a one-year certificate fires three weeks before it expires
    interval: 1h
    input_series:
      - series: 'likewise_certificate_remaining_seconds{instance="us-1",setting="gossip-tls-cert-file"}'
        values: '1900800-3600x72'
      - series: 'likewise_certificate_lifetime_seconds{instance="us-1",setting="gossip-tls-cert-file"}'
        values: '31536000x72'
    alert_rule_test:
      - eval_time: 24h
        alertname: LikewiseCertificateExpiring
      - eval_time: 48h
        alertname: LikewiseCertificateExpiring
        exp_alerts:
          - exp_labels:
              severity: 'warning'
            exp_annotations:
              summary: 'the certificate of us-1 in gossip-tls-cert-file expires in 20d 0h 0m 0s'
              description: "Once it has expired, peers and clients reject this node. No likes are lost. Replace the certificate and its key. The node reloads them automatically."
              runbook_url: http://localhost:8080/docs/operate/runbooks/keys#likewisecertificateexpiring
  - name: an expired certificate is reported as expired
    interval: 1h
    input_series:
      - series: 'likewise_certificate_remaining_seconds{instance="us-1",setting="gossip-tls-cert-file"}'
        values: '0-3600x72'
      - series: 'likewise_certificate_lifetime_seconds{instance="us-1",setting="gossip-tls-cert-file"}'
        values: '31536000x72'
    alert_rule_test:
      - eval_time: 48h
        alertname: LikewiseCertificateExpiring
        exp_alerts:
          - exp_labels:
              severity: 'warning'
            exp_annotations:
              summary: 'the certificate of us-1 in gossip-tls-cert-file has expired'
              description: "Once it has expired, peers and clients reject this node. No likes are lost. Replace the certificate and its key. The node reloads them automatically."
              runbook_url: http://localhost:8080/docs/operate/runbooks/keys#likewisecertificateexpiring
  - name: a 90-day certificate that is renewed a month before it expires does not fire
    interval: 1h
    input_series:
      - series: 'likewise_certificate_remaining_seconds{instance="us-1",setting="tls-cert-file"}'
        values: '1641600x48'
      - series: 'likewise_certificate_lifetime_seconds{instance="us-1",setting="tls-cert-file"}'
        values: '7776000x48'
    alert_rule_test:
      - eval_time: 24h
        alertname: LikewiseCertificateExpiring
  - name: changed keys cannot be reloaded
    interval: 1h
    input_series:
      - series: 'likewise_unusable_files{instance="us-1"}'
        values: '0 0 1x4 0x4'
    alert_rule_test:
      - eval_time: 1h
        alertname: LikewiseKeyFilesUnusable
      - eval_time: 4h
        alertname: LikewiseKeyFilesUnusable
        exp_alerts:
          - exp_labels:
              severity: 'warning'
            exp_annotations:
              summary: 'us-1 cannot load changed keys or certificates, so a restart would fail'
              description: "The node keeps using the previous ones. Do not restart the node. Replace the file with a valid one."
              runbook_url: http://localhost:8080/docs/operate/runbooks/keys#likewisekeyfilesunusable
      - eval_time: 7h
        alertname: LikewiseKeyFilesUnusable
  - name: a backup is missed
    interval: 1h
    input_series:
      - series: 'likewise_backup_age_seconds{instance="us-1"}'
        values: '0+3600x72'
      - series: 'likewise_backup_age_limit_seconds{instance="us-1"}'
        values: '129600x72'
      # This node is backed up every day.
      - series: 'likewise_backup_age_seconds{instance="us-2"}'
        values: '0+3600x23 0+3600x23 0+3600x24'
      - series: 'likewise_backup_age_limit_seconds{instance="us-2"}'
        values: '129600x72'
      # This one was backed up once by hand, and has no limit.
      - series: 'likewise_backup_age_seconds{instance="dev"}'
        values: '0+3600x72'
    alert_rule_test:
      - eval_time: 35h
        alertname: LikewiseBackupOld
      - eval_time: 50h
        alertname: LikewiseBackupOld
        exp_alerts:
          - exp_labels:
              severity: 'warning'
            exp_annotations:
              summary: 'us-1 has not been backed up for 2d 2h 0m 0s'
              description: "Likes since the last backup exist only on the nodes' disks. Create a backup now, then find out why your backup job does not."
              runbook_url: http://localhost:8080/docs/operate/runbooks/recovery#likewisebackupold
  - name: the first backup fails, and a later one succeeds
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
              severity: 'warning'
            exp_annotations:
              summary: 'the last backup of us-1 failed'
              description: "Likes since the last successful backup exist only on the nodes' disks. Fix the cause that the node reports, then create a backup."
              runbook_url: http://localhost:8080/docs/operate/runbooks/recovery#likewisebackupfailed
      - eval_time: 7h
        alertname: LikewiseBackupFailed
