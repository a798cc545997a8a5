# Failed background work, and damage that it finds.
rule_files:
  - ../rules/likewise.yml
evaluation_interval: 1m
tests:
  - name: likewise_worker_failing rises and falls
    interval: 1m
    input_series:
      - series: 'likewise_worker_failing{instance="us-1",worker="erasure"}'
        values: '0 0 1x10 0x5'
    alert_rule_test:
      - eval_time: 1m
        alertname: LikewiseWorkerFailing
      - eval_time: 10m
        alertname: LikewiseWorkerFailing
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'warning'
              worker: 'erasure'
            exp_annotations:
              summary: 'worker erasure of us-1 has failed'
              description: "Stored likes are not affected, but the work of this worker is delayed. Find the cause in the log. The worker keeps running, and retries what is safe to retry."
              runbook_url: http://localhost:8080/docs/operate/runbooks/nodes#likewiseworkerfailing
      - eval_time: 15m
        alertname: LikewiseWorkerFailing
  - name: likewise_worker_stopped rises and falls
    interval: 1m
    input_series:
      - series: 'likewise_worker_stopped{instance="us-1",worker="erasure"}'
        values: '0 0 1x10 0x5'
    alert_rule_test:
      - eval_time: 1m
        alertname: LikewiseWorkerStopped
      - eval_time: 10m
        alertname: LikewiseWorkerStopped
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'critical'
              worker: 'erasure'
            exp_annotations:
              summary: 'worker erasure of us-1 has stopped'
              description: "Every acknowledged like is on disk. Save the log for a bug report, then restart the process."
              runbook_url: http://localhost:8080/docs/operate/runbooks/nodes#likewiseworkerstopped
      - eval_time: 15m
        alertname: LikewiseWorkerStopped
  - name: likewise_unreadable_rows rises and falls
    interval: 1m
    input_series:
      - series: 'likewise_unreadable_rows{instance="us-1"}'
        values: '0 0 1x10 0x5'
    alert_rule_test:
      - eval_time: 1m
        alertname: LikewiseRowsUnreadable
      - eval_time: 10m
        alertname: LikewiseRowsUnreadable
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'critical'
            exp_annotations:
              summary: 'us-1 has skipped unreadable rows (rows: 1)'
              description: "Exports, lists and counts of this node may lack these rows. Run an audit to find the rows, and check the disk."
              runbook_url: http://localhost:8080/docs/operate/runbooks/integrity#likewiserowsunreadable
      - eval_time: 15m
        alertname: LikewiseRowsUnreadable
  - name: likewise_store_damaged rises and falls
    interval: 1m
    input_series:
      - series: 'likewise_store_damaged{instance="us-1"}'
        values: '0 0 1x20 0x5'
    alert_rule_test:
      - eval_time: 1m
        alertname: LikewiseStoreDamaged
      - eval_time: 20m
        alertname: LikewiseStoreDamaged
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'critical'
            exp_annotations:
              summary: 'us-1 has a damaged store'
              description: "The node rejects writes, and keeps its files. It rebuilds itself once it reaches an intact member. Otherwise follow the runbook."
              runbook_url: http://localhost:8080/docs/operate/runbooks/disks#likewisestoredamaged
      - eval_time: 25m
        alertname: LikewiseStoreDamaged
  - name: a larger store has more time for its verification
    interval: 1m
    input_series:
      - series: 'likewise_verification_age_seconds{instance="us-1"}'
        values: '0 0 14400x20 0x5'
      - series: 'likewise_verification_interval_seconds{instance="us-1"}'
        values: '3600x30'
      - series: 'likewise_verification_age_seconds{instance="large"}'
        values: '0 0 14400x20 0x5'
      - series: 'likewise_verification_interval_seconds{instance="large"}'
        values: '7200x30'
      - series: 'likewise_verification_age_seconds{instance="disabled"}'
        values: '0 0 14400x20 0x5'
      - series: 'likewise_verification_interval_seconds{instance="disabled"}'
        values: '0x30'
    alert_rule_test:
      - eval_time: 1m
        alertname: LikewiseVerificationOverdue
      - eval_time: 20m
        alertname: LikewiseVerificationOverdue
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'warning'
            exp_annotations:
              summary: 'us-1 has not verified its files for 4h 0m 0s'
              description: "Damage to them may go unnoticed. Check whether the disk is slow or failing."
              runbook_url: http://localhost:8080/docs/operate/runbooks/disks#likewiseverificationoverdue
      - eval_time: 25m
        alertname: LikewiseVerificationOverdue
  - name: likewise_quarantined_stores rises and falls
    interval: 1m
    input_series:
      - series: 'likewise_quarantined_stores{instance="us-1"}'
        values: '0 0 1x10 0x5'
    alert_rule_test:
      - eval_time: 1m
        alertname: LikewiseStoreQuarantined
      - eval_time: 10m
        alertname: LikewiseStoreQuarantined
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'warning'
            exp_annotations:
              summary: 'us-1 keeps a quarantined store'
              description: "It may have writes that the cluster lacks, and erasures do not reach it. Act on the report of its recovery, then remove it."
              runbook_url: http://localhost:8080/docs/operate/runbooks/recovery#likewisestorequarantined
      - eval_time: 15m
        alertname: LikewiseStoreQuarantined
  - name: likewise_cluster_conflicts rises and falls
    interval: 1m
    input_series:
      - series: 'likewise_cluster_conflicts{instance="us-1"}'
        values: '0 0 1x10 0x5'
    alert_rule_test:
      - eval_time: 1m
        alertname: LikewiseClusterConflict
      - eval_time: 10m
        alertname: LikewiseClusterConflict
        exp_alerts:
          - exp_labels:
              severity: 'critical'
            exp_annotations:
              summary: 'us-1 cannot replicate with another cluster, a copy, or a diverged part of its own'
              description: "Each side has likes that the other lacks, so keep the disks of both. Separate the two, or let one side join the other."
              runbook_url: http://localhost:8080/docs/operate/runbooks/membership#likewiseclusterconflict
      - eval_time: 15m
        alertname: LikewiseClusterConflict
