# Run by AlertsTest, or: promtool test rules counts.yml
rule_files:
  - ../rules/likewise.yml
evaluation_interval: 1m
tests:
  - name: drift fires after five minutes and resolves when it is repaired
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
              description: "These counts are wrong because of a disk fault or a bug. Run an audit, which says what prevents their repair."
              runbook_url: http://localhost:8080/docs/operate/runbooks/integrity#likewisecountdrift
      - eval_time: 14m
        alertname: LikewiseCountDrift
  - name: a digest mismatch fires immediately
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
              severity: 'critical'
            exp_annotations:
              summary: 'us-1 and a peer have different likes although they have applied the same deltas'
              description: "One of the two has lost or corrupted likes. The nodes restore lost likes from each other. Check the disk of the one whose log reports missing likes."
              runbook_url: http://localhost:8080/docs/operate/runbooks/integrity#likewisedigestmismatch
      - eval_time: 25m
        alertname: LikewiseDigestMismatch
  - name: a repaired count is reported for a while
    interval: 1m
    input_series:
      - series: 'likewise_count_repairs_total{instance="us-1"}'
        values: '0 0 0 1x30'
    alert_rule_test:
      - eval_time: 4m
        alertname: LikewiseCountRepaired
        exp_alerts:
          - exp_labels:
              severity: 'warning'
            exp_annotations:
              summary: 'us-1 has repaired counts that did not match their likes'
              description: "A disk fault or a bug had damaged them, on this node or on a peer. Save the logs, and check the disks."
              runbook_url: http://localhost:8080/docs/operate/runbooks/integrity#likewisecountrepaired
      - eval_time: 25m
        alertname: LikewiseCountRepaired
  - name: an audit that is overdue by a whole interval fires, but not a disabled one or that of a large store
    interval: 1m
    input_series:
      - series: 'likewise_audit_age_seconds{instance="us-1"}'
        values: '7000+60x30'
      - series: 'likewise_audit_interval_seconds{instance="us-1"}'
        values: '3000x30'
      - series: 'likewise_audit_pass_seconds{instance="us-1"}'
        values: '600x30'
      - series: 'likewise_audit_age_seconds{instance="large-1"}'
        values: '7000+60x30'
      - series: 'likewise_audit_interval_seconds{instance="large-1"}'
        values: '3000x30'
      - series: 'likewise_audit_pass_seconds{instance="large-1"}'
        values: '86400x30'
      - series: 'likewise_audit_pass_seconds{instance="eu-1"}'
        values: '0x30'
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
              summary: 'us-1 has not completed a full audit for 2h 16m 40s'
              description: "No damage is known, but damage would go unnoticed. Start an audit. If the disk is too slow for the schedule, raise audit-interval."
              runbook_url: http://localhost:8080/docs/operate/runbooks/integrity#likewiseauditoverdue
  - name: anti-entropy is overdue after three intervals, but not because the interval is short or the store is large
    interval: 1m
    input_series:
      - series: 'likewise_anti_entropy_age_seconds{instance="us-1"}'
        values: '10600+60x30'
      - series: 'likewise_anti_entropy_interval_seconds{instance="us-1"}'
        values: '3000x30'
      - series: 'likewise_anti_entropy_pass_seconds{instance="us-1"}'
        values: '600x30'
      - series: 'likewise_anti_entropy_age_seconds{instance="large-1"}'
        values: '10600+60x30'
      - series: 'likewise_anti_entropy_interval_seconds{instance="large-1"}'
        values: '3000x30'
      - series: 'likewise_anti_entropy_pass_seconds{instance="large-1"}'
        values: '86400x30'
      - series: 'likewise_anti_entropy_pass_seconds{instance="eu-1"}'
        values: '0x30'
      - series: 'likewise_anti_entropy_age_seconds{instance="eu-1"}'
        values: '90x30'
      - series: 'likewise_anti_entropy_interval_seconds{instance="eu-1"}'
        values: '10x30'
    alert_rule_test:
      - eval_time: 13m
        alertname: LikewiseAntiEntropyOverdue
      - eval_time: 20m
        alertname: LikewiseAntiEntropyOverdue
        exp_alerts:
          - exp_labels:
              severity: 'warning'
            exp_annotations:
              summary: 'us-1 has not compared all its data with a peer for 3h 16m 40s'
              description: "No damage is known, but lost likes would not be restored. Check that a peer is connected and that neither node lags behind."
              runbook_url: http://localhost:8080/docs/operate/runbooks/integrity#likewiseantientropyoverdue
  - name: a split makes no progress
    interval: 1m
    input_series:
      - series: 'likewise_split_idle_seconds{instance="us-1"}'
        values: '0+60x30'
      - series: 'likewise_split_idle_seconds{instance="eu-1"}'
        values: '4x30'
    alert_rule_test:
      - eval_time: 14m
        alertname: LikewiseSplitStuck
      - eval_time: 20m
        alertname: LikewiseSplitStuck
        exp_alerts:
          - exp_labels:
              severity: 'warning'
            exp_annotations:
              summary: 'the cell split on us-1 has made no progress for 20m 0s'
              description: "Both halves serve their users, and counts are correct. Check which member the split is waiting for. Bring it back, or retire it if its disk is lost."
              runbook_url: http://localhost:8080/docs/operate/runbooks/cells#likewisesplitstuck
