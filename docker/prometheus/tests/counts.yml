# Run by AlertsTest, or: promtool test rules counts.yml
rule_files:
  - ../rules/likewise.yml
evaluation_interval: 1m
tests:
  - name: drift is told after five minutes, and not when it is repaired
    interval: 1m
    input_series:
      - series: 'likewise_count_drift_posts{instance="us-1"}'
        values: '0 0 2x9 0x5'
    alert_rule_test:
      - eval_time: 5m
        alertname: LikewiseCountDrift
      - eval_time: 9m
        alertname: LikewiseCountDrift
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'critical'
            exp_annotations:
              summary: 'us-1 has counts that do not match their likes (posts: 2)'
              description: "These counts are wrong, because a disk or the code is faulty. Keep the output of an audit. Then repair the counts."
              runbook_url: docs/operations.md#likewisecountdrift
      - eval_time: 14m
        alertname: LikewiseCountDrift
  - name: a digest that differs is told at once
    interval: 1m
    input_series:
      - series: 'likewise_digest_mismatches_total{instance="us-1"}'
        values: '0 0 0 1x30'
    alert_rule_test:
      - eval_time: 2m
        alertname: LikewiseDigestMismatch
      - eval_time: 4m
        alertname: LikewiseDigestMismatch
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'critical'
            exp_annotations:
              summary: 'us-1 and a peer have different likes although they have applied the same records'
              description: "One of the two has lost or changed likes. The nodes restore lost likes from each other. Audit both nodes, and check the disk of the one with findings."
              runbook_url: docs/operations.md#likewisedigestmismatch
      - eval_time: 25m
        alertname: LikewiseDigestMismatch
  - name: an audit that is late by a whole round is told, one that is off is not
    interval: 1m
    input_series:
      - series: 'likewise_audit_age_seconds{instance="us-1"}'
        values: '7000+60x30'
      - series: 'likewise_audit_interval_seconds{instance="us-1"}'
        values: '3600x30'
      - series: 'likewise_audit_age_seconds{instance="eu-1"}'
        values: '9000+60x30'
      - series: 'likewise_audit_interval_seconds{instance="eu-1"}'
        values: '0x30'
    alert_rule_test:
      - eval_time: 13m
        alertname: LikewiseAuditOverdue
      - eval_time: 20m
        alertname: LikewiseAuditOverdue
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'warning'
            exp_annotations:
              summary: 'us-1 has not audited all its data for 2h 16m 40s'
              description: "No damage is known, but damage would stay unnoticed. Start an audit. If audits take too long, raise audit-rows-per-second."
              runbook_url: docs/operations.md#likewiseauditoverdue
  - name: a division that does not come further
    interval: 1m
    input_series:
      - series: 'likewise_division_idle_seconds{instance="us-1"}'
        values: '0+60x30'
      - series: 'likewise_division_idle_seconds{instance="eu-1"}'
        values: '4x30'
    alert_rule_test:
      - eval_time: 14m
        alertname: LikewiseDivisionStuck
      - eval_time: 20m
        alertname: LikewiseDivisionStuck
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'warning'
            exp_annotations:
              summary: 'the division of the cell of us-1 has not come further for 20m 0s'
              description: "Both halves serve their users, and counts are right. See what the division waits for. Bring that member back, or retire it if its disk is lost."
              runbook_url: docs/operations.md#likewisedivisionstuck
