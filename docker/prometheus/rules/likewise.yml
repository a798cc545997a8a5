# Alerts for Likewise nodes. Each links to its runbook; tests are in ../tests, run by AlertsTest.
# Severities, texts, thresholds and `for` durations are declared in Alert.java, which also drives the console and
# `likewise status`. AlertRulesTest fails if this file differs from it.
# Runbook URLs are paths in this repository. Prefix them with the address at which your operators read it.
# Each node is checked separately: every expression keeps the label `instance`, except those for a region or all nodes.
groups:
  - name: likewise
    rules:
      - alert: LikewiseNodeDown
        # A dead node reports nothing, so this uses `up`, which Prometheus records for each scrape. A target counts as
        # a node if its job name contains "likewise", or if it has exported a node's metrics within the last day.
        # That includes gateways. Consumers have their own alert, LikewiseConsumerDown.
        # Only a warning, because siblings take over. LikewiseRegionDown fires if no sibling is left.
        expr: |
          up{job=~".*likewise.*",job!="likewise-consumers"} == 0
          or
          up == 0 and on (job, instance) last_over_time(likewise_build_info[1d])
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot be reached"
          description: "No likes are lost while its disk is intact. Other nodes of its region take over, if there are any. If the node is running, repair its link. Otherwise start it with the same data directory."
          runbook_url: docs/how-to/operate/runbooks/nodes.md#likewisenodedown
      - alert: LikewiseRegionDown
        # The region had a node within the last day and has none now. Also works if service discovery drops the pods.
        expr: |
          count by (cluster, cell, region) (last_over_time(likewise_build_info[1d]))
          unless
          count by (cluster, cell, region) (likewise_build_info)
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "no node of region {{ $labels.region }} can be reached"
          description: "The latest likes of that region may exist only on its own disks, so keep those disks. First check whether the region is serving. If it is, this is a network partition: repair the links, and leave its nodes and clients alone. Otherwise send its clients to another region, and start its nodes."
          runbook_url: docs/how-to/operate/runbooks/nodes.md#likewiseregiondown
      - alert: LikewiseAllNodesDown
        # Also works if service discovery drops dead targets, such as pods, which then have no `up` series.
        expr: absent(likewise_build_info)
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Prometheus cannot reach any node"
          description: "No likes are lost while the disks are intact. If the nodes are serving, repair the scrape. Otherwise undo the last change to all of them, and start them."
          runbook_url: docs/how-to/operate/runbooks/nodes.md#likewiseallnodesdown
      - alert: LikewiseSiblingMissing
        # Also fires in a region without taps, and for a pod that service discovery has dropped.
        expr: |
          likewise_siblings_in_sync < likewise_region_nodes - 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has a sibling that is unreachable or out of sync"
          description: "New likes have fewer copies than intended. Start the sibling. If it is running, check its disk and CPU."
          runbook_url: docs/how-to/operate/runbooks/replication.md#likewisesiblingmissing
      - alert: LikewiseDurabilityDegraded
        # Single-disk durability is normal for the only node of a region, and with `acks node`.
        # The window is shorter than `for`, so that the restart of a sibling causes no alert.
        expr: |
          sum by (instance) (rate(likewise_taps_durable_total{durability="node"}[2m]))
            / sum by (instance) (rate(likewise_taps_durable_total[2m])) > 0.01
          and on (instance) likewise_region_nodes != 1
          and on (instance) likewise_acks_region == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} acknowledges {{ $value | humanizePercentage }} of its taps before a sibling has them"
          description: "If this disk fails now, its latest likes may be lost. Do not stop this node. Start a sibling, or repair its disk or network."
          runbook_url: docs/how-to/operate/runbooks/replication.md#likewisedurabilitydegraded
      - alert: LikewiseForwardsFailing
        # Ignores declined forwards, because a sibling that is shutting down declines some.
        expr: |
          sum by (instance) (rate(likewise_forwards_total{outcome=~"timeout|full"}[2m]))
            / sum by (instance) (rate(likewise_forwards_total[2m])) > 0.01
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} gets no response to {{ $value | humanizePercentage }} of its forwarded requests"
          description: "Another node handles these requests, so users only see higher latency. Find this node's slow sibling, and repair or stop it."
          runbook_url: docs/how-to/operate/runbooks/replication.md#likewiseforwardsfailing
      - alert: LikewiseCountDrift
        expr: likewise_count_drift_posts > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has counts that do not match their likes (posts: {{ $value }})"
          description: "These counts are wrong because of a disk fault or a bug. Run an audit, which says what prevents their repair."
          runbook_url: docs/how-to/operate/runbooks/integrity.md#likewisecountdrift
      - alert: LikewiseViewStale
        expr: likewise_view_staleness_seconds > 10
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has not been up to date with {{ $labels.region }} for {{ $value | humanizeDuration }}"
          description: "Its counts are missing the latest likes from that region until they arrive. Check whether a link is down or the node is overloaded."
          runbook_url: docs/how-to/operate/runbooks/replication.md#likewiseviewstale
      - alert: LikewiseShardImbalance
        # Ignores idle nodes, whose shards differ by chance alone, and nodes with too few active posts to reach every shard.
        expr: |
          rate(likewise_shard_writes_total[10m])
            > on (instance) group_left ()
              3 * quantile by (instance) (0.5, rate(likewise_shard_writes_total[10m]))
          and on (instance)
            sum by (instance) (rate(likewise_shard_writes_total[10m])) > 10
          and on (instance)
            min by (instance) (rate(likewise_shard_writes_total[10m])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "shard {{ $labels.shard }} of {{ $labels.instance }} receives more than three times as many taps as the median shard"
          description: "No likes are affected. Look for a hot post. No action is needed while tap latency stays low."
          runbook_url: docs/how-to/operate/runbooks/load.md#likewiseshardimbalance
      - alert: LikewiseErrorBudgetFast
        # At this rate, the 30-day budget lasts two days. 99.9 % of taps and 99.99 % of reads must succeed.
        # At least 20 requests must fail, because in a quiet hour even one is a large share.
        expr: |
          (
            likewise:tap_errors:increase1h / likewise:taps:increase1h > 14.4 * 0.001
              and likewise:tap_errors:increase5m / likewise:taps:increase5m > 14.4 * 0.001
              and likewise:tap_errors:increase1h >= 20
          ) or (
            likewise:read_errors:increase1h / likewise:reads:increase1h > 14.4 * 0.0001
              and likewise:read_errors:increase5m / likewise:reads:increase5m > 14.4 * 0.0001
              and likewise:read_errors:increase1h >= 20
          )
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} responds with an error to {{ $value | humanizePercentage }} of its {{ $labels.slo }}"
          description: "Every acknowledged like is on disk. Check the node's disk and CPU. In the meantime, send clients elsewhere."
          runbook_url: docs/how-to/operate/runbooks/load.md#likewiseerrorbudgetfast
      - alert: LikewiseErrorBudgetSlow
        # At this rate, the budget lasts five days.
        expr: |
          (
            likewise:tap_errors:increase6h / likewise:taps:increase6h > 6 * 0.001
              and likewise:tap_errors:increase30m / likewise:taps:increase30m > 6 * 0.001
              and likewise:tap_errors:increase6h >= 20
          ) or (
            likewise:read_errors:increase6h / likewise:reads:increase6h > 6 * 0.0001
              and likewise:read_errors:increase30m / likewise:reads:increase30m > 6 * 0.0001
              and likewise:read_errors:increase6h >= 20
          )
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} responds with an error to {{ $value | humanizePercentage }} of its {{ $labels.slo }}"
          description: "Every acknowledged like is on disk. This is not urgent, but find the cause before the next peak."
          runbook_url: docs/how-to/operate/runbooks/load.md#likewiseerrorbudgetslow
      - alert: LikewiseLatencyHigh
        # Either burn rate, for the latency objectives: 99.9 % of taps within 100 ms, and 99.99 % of reads within 50 ms.
        expr: |
          (
            likewise:slow_taps:increase1h / likewise:taps:increase1h > 14.4 * 0.001
              and likewise:slow_taps:increase5m / likewise:taps:increase5m > 14.4 * 0.001
              and likewise:slow_taps:increase1h >= 20
          ) or (
            likewise:slow_reads:increase1h / likewise:reads:increase1h > 14.4 * 0.0001
              and likewise:slow_reads:increase5m / likewise:reads:increase5m > 14.4 * 0.0001
              and likewise:slow_reads:increase1h >= 20
          ) or (
            likewise:slow_taps:increase6h / likewise:taps:increase6h > 6 * 0.001
              and likewise:slow_taps:increase30m / likewise:taps:increase30m > 6 * 0.001
              and likewise:slow_taps:increase6h >= 20
          ) or (
            likewise:slow_reads:increase6h / likewise:reads:increase6h > 6 * 0.0001
              and likewise:slow_reads:increase30m / likewise:reads:increase30m > 6 * 0.0001
              and likewise:slow_reads:increase6h >= 20
          )
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} responds slowly to {{ $value | humanizePercentage }} of its {{ $labels.slo }}"
          description: "Requests succeed, but users wait longer. Check the node's disk and CPU. If it is overloaded, send clients elsewhere."
          runbook_url: docs/how-to/operate/runbooks/load.md#likewiselatencyhigh
      - alert: LikewiseLinkDown
        expr: likewise_link_up == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has no link to {{ $labels.peer }}"
          description: "Both sides keep their likes and exchange them later, or through other nodes. Start the peer, or repair the network between the two."
          runbook_url: docs/how-to/operate/runbooks/replication.md#likewiselinkdown
      - alert: LikewiseNotWritable
        expr: likewise_writable == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} is not accepting writes"
          description: "New writes go to a sibling or are rejected. Follow the runbook for the cause that the node reports."
          runbook_url: docs/how-to/operate/runbooks/nodes.md#likewisenotwritable
      - alert: LikewiseClockOffset
        # Half the default max-clock-drift.
        expr: abs(likewise_clock_offset_seconds) > 0.25
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "the clocks of {{ $labels.instance }} and {{ $labels.peer }} differ by {{ $value }} s"
          description: "Counts stay exact, but a user's earlier tap may win over a later one. Correct the clock that differs from all the others."
          runbook_url: docs/how-to/operate/runbooks/replication.md#likewiseclockoffset
      - alert: LikewiseShedding
        # Rate limiting is not a fault of the node, and budgets have their own alerts.
        expr: sum by (instance, reason) (rate(likewise_shed_total{reason!~"rate|budget"}[5m])) > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is shedding {{ $value | humanize }} requests per second: {{ $labels.reason }}"
          description: "Clients are told to retry. Check the node's disk and CPU. If it is overloaded, send clients elsewhere."
          runbook_url: docs/how-to/operate/runbooks/load.md#likewiseshedding
      - alert: LikewiseBudgetExhausted
        # One burst leaves the window before the alert fires.
        expr: sum by (instance, resource) (rate(likewise_budget_rejections_total{cause="limit"}[2m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has exhausted its budget for {{ $labels.resource }}"
          description: "Clients at any address may be rejected and told to retry. If this is an attack from many addresses, block it upstream. Otherwise raise the limit or add nodes."
          runbook_url: docs/how-to/operate/runbooks/load.md#likewisebudgetexhausted
      - alert: LikewiseAddressShareExceeded
        # One burst leaves the window before the alert fires.
        expr: sum by (instance, resource) (rate(likewise_budget_rejections_total{cause="share"}[2m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} rejects an address that exceeds its share of {{ $labels.resource }}"
          description: "Clients at other addresses are still served. The log names the address. If it is your proxy, add it to trusted-proxies. Otherwise consider blocking it."
          runbook_url: docs/how-to/operate/runbooks/load.md#likewiseaddressshareexceeded
      - alert: LikewiseViewsDropped
        # One burst leaves the window before the alert fires.
        expr: sum by (instance) (rate(likewise_views_dropped_total[5m])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is dropping views"
          description: "No likes are affected. Viewer counts are too low unless clients resend their views. If the node is accepting writes, lower views-interval, or raise memory-budget and the heap size."
          runbook_url: docs/how-to/operate/runbooks/load.md#likewiseviewsdropped
      - alert: LikewiseLogNearLimit
        # A full log is normal if all peers have its deltas, so this fires only while a peer lags.
        expr: |
          likewise_log_bytes > 0.9 * likewise_log_limit_bytes
          and on (instance)
            max by (instance) (likewise_replication_lag_seconds) > 300
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "the delta logs of {{ $labels.instance }} are near their size limit, and a peer still needs them"
          description: "The peer will have to fetch a snapshot, which is slower but just as exact. Start the lagging peer, or repair its link."
          runbook_url: docs/how-to/operate/runbooks/replication.md#likewiselognearlimit
      - alert: LikewiseDiskNearFull
        expr: likewise_disk_free_bytes < likewise_disk_free_min_bytes
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "the disk of {{ $labels.instance }} has {{ $value | humanize1024 }}B left"
          description: "Without room, a node cannot rebuild a damaged store. With a full disk it rejects writes, but keeps all its data. Free some space or enlarge the disk. Do not touch the files in db."
          runbook_url: docs/how-to/operate/runbooks/disks.md#likewisedisknearfull
      - alert: LikewiseAuditOverdue
        expr: likewise_audit_age_seconds > 2 * (likewise_audit_interval_seconds + likewise_audit_pass_seconds) and likewise_audit_interval_seconds > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has not completed a full audit for {{ $value | humanizeDuration }}"
          description: "No damage is known, but damage would go unnoticed. Start an audit. If the disk is too slow for the schedule, raise audit-interval."
          runbook_url: docs/how-to/operate/runbooks/integrity.md#likewiseauditoverdue
      - alert: LikewiseAntiEntropyOverdue
        expr: likewise_anti_entropy_age_seconds > 3 * (likewise_anti_entropy_interval_seconds + likewise_anti_entropy_pass_seconds) and likewise_anti_entropy_age_seconds > 600
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has not compared all its data with a peer for {{ $value | humanizeDuration }}"
          description: "No damage is known, but lost likes would not be restored. Check that a peer is connected and that neither node lags behind."
          runbook_url: docs/how-to/operate/runbooks/integrity.md#likewiseantientropyoverdue
      - alert: LikewiseSplitStuck
        expr: likewise_split_idle_seconds > 600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "the cell split on {{ $labels.instance }} has made no progress for {{ $value | humanizeDuration }}"
          description: "Both halves serve their users, and counts are correct. Check which member the split is waiting for. Bring it back, or retire it if its disk is lost."
          runbook_url: docs/how-to/operate/runbooks/cells.md#likewisesplitstuck
      - alert: LikewiseDigestMismatch
        expr: increase(likewise_digest_mismatches_total[15m]) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} and a peer have different likes although they have applied the same deltas"
          description: "One of the two has lost or corrupted likes. The nodes restore lost likes from each other. Check the disk of the one whose log reports missing likes."
          runbook_url: docs/how-to/operate/runbooks/integrity.md#likewisedigestmismatch
      - alert: LikewiseCountRepaired
        expr: increase(likewise_count_repairs_total[15m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has repaired counts that did not match their likes"
          description: "A disk fault or a bug had damaged them, on this node or on a peer. Save the logs, and check the disks."
          runbook_url: docs/how-to/operate/runbooks/integrity.md#likewisecountrepaired
      - alert: LikewiseCertificateExpiring
        # Fires three weeks before expiry. Certificates that are valid for less than fifteen weeks are renewed later, so
        # for them it fires in the last fifth.
        expr: |
          likewise_certificate_remaining_seconds < 21 * 86400
          and
          likewise_certificate_remaining_seconds < 0.2 * likewise_certificate_lifetime_seconds
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'the certificate of {{ $labels.instance }} in {{ $labels.setting }} {{ or (and (lt $value 0.0) "has expired") (print "expires in " (humanizeDuration $value)) }}'
          description: "Once it has expired, peers and clients reject this node. No likes are lost. Replace the certificate and its key. The node reloads them automatically."
          runbook_url: docs/how-to/operate/runbooks/keys.md#likewisecertificateexpiring
      - alert: LikewiseAuditLogIncomplete
        expr: sum by (instance) (increase(likewise_logging_dropped_total{log="audit"}[10m])) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has dropped entries of the audit log"
          description: "No likes are affected. Some administrative actions have no entry. Repair what reads the standard error of the process."
          runbook_url: docs/how-to/operate/runbooks/keys.md#likewiseauditlogincomplete
      - alert: LikewiseKeyFilesUnusable
        expr: likewise_unusable_files > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot load changed keys or certificates, so a restart would fail"
          description: "The node keeps using the previous ones. Do not restart the node. Replace the file with a valid one."
          runbook_url: docs/how-to/operate/runbooks/keys.md#likewisekeyfilesunusable
      - alert: LikewiseUnknownTokenKeys
        # A node with one secret cannot tell an unknown key from a wrong signature, so both count.
        # The window is shorter than `for`, so that one burst of forged tokens causes no alert.
        expr: sum by (instance) (increase(likewise_tokens_rejected_total{reason=~"key|signature"}[2m])) >= 10
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is rejecting tokens that are signed with an unknown key"
          description: "Stored likes are not affected. Users with these tokens cannot write. If a key file lacks a new key, add it. Otherwise the tokens are forged, or their key was withdrawn."
          runbook_url: docs/how-to/operate/runbooks/keys.md#likewiseunknowntokenkeys
      - alert: LikewiseProviderKeysStale
        expr: likewise_provider_keys_stale > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot fetch the keys of the identity provider"
          description: "Tokens of known keys still work, even if the provider has withdrawn them. Tokens of new keys get 503. Repair the provider or the connection to it."
          runbook_url: docs/how-to/operate/runbooks/keys.md#likewiseproviderkeysstale
      - alert: LikewiseNoProviderKeys
        expr: likewise_provider_keys_missing > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has no keys of the identity provider"
          description: "Stored likes are not affected. The provider's users cannot use this node. Check jwt-issuer, the provider and the connection to it."
          runbook_url: docs/how-to/operate/runbooks/keys.md#likewisenoproviderkeys
      - alert: LikewiseBackupFailed
        # The delay lets a backup job retry before the alert fires.
        expr: likewise_backup_failed == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "the last backup of {{ $labels.instance }} failed"
          description: "Likes since the last successful backup exist only on the nodes' disks. Fix the cause that the node reports, then create a backup."
          runbook_url: docs/how-to/operate/runbooks/recovery.md#likewisebackupfailed
      - alert: LikewiseBackupOld
        # Applies to nodes with the setting backup-age-limit, also if they have never been backed up.
        expr: likewise_backup_age_seconds > likewise_backup_age_limit_seconds
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has not been backed up for {{ $value | humanizeDuration }}"
          description: "Likes since the last backup exist only on the nodes' disks. Create a backup now, then find out why your backup job does not."
          runbook_url: docs/how-to/operate/runbooks/recovery.md#likewisebackupold
      - alert: LikewiseWorkerFailing
        expr: likewise_worker_failing > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "worker {{ $labels.worker }} of {{ $labels.instance }} has failed"
          description: "Stored likes are not affected, but the work of this worker is delayed. Find the cause in the log. The worker keeps running, and retries what is safe to retry."
          runbook_url: docs/how-to/operate/runbooks/nodes.md#likewiseworkerfailing
      - alert: LikewiseWorkerStopped
        expr: likewise_worker_stopped > 0
        labels:
          severity: critical
        annotations:
          summary: "worker {{ $labels.worker }} of {{ $labels.instance }} has stopped"
          description: "Every acknowledged like is on disk. Save the log for a bug report, then restart the process."
          runbook_url: docs/how-to/operate/runbooks/nodes.md#likewiseworkerstopped
      - alert: LikewiseRowsUnreadable
        expr: likewise_unreadable_rows > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has skipped unreadable rows (rows: {{ $value }})"
          description: "Exports, lists and counts of this node may lack these rows. Run an audit to find the rows, and check the disk."
          runbook_url: docs/how-to/operate/runbooks/integrity.md#likewiserowsunreadable
      - alert: LikewiseStoreDamaged
        expr: likewise_store_damaged > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has a damaged store"
          description: "The node rejects writes, and keeps its files. It rebuilds itself once it reaches an intact member. Otherwise follow the runbook."
          runbook_url: docs/how-to/operate/runbooks/disks.md#likewisestoredamaged
      - alert: LikewiseVerificationOverdue
        expr: likewise_verification_age_seconds > 3 * (likewise_verification_interval_seconds > 0)
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has not verified its files for {{ $value | humanizeDuration }}"
          description: "Damage to them may go unnoticed. Check whether the disk is slow or failing."
          runbook_url: docs/how-to/operate/runbooks/disks.md#likewiseverificationoverdue
      - alert: LikewiseClusterConflict
        expr: likewise_cluster_conflicts > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot replicate with another cluster, a copy, or a diverged part of its own"
          description: "Each side has likes that the other lacks, so keep the disks of both. Separate the two, or let one side join the other."
          runbook_url: docs/how-to/operate/runbooks/membership.md#likewiseclusterconflict

      - alert: LikewiseStoreQuarantined
        expr: likewise_quarantined_stores > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} keeps a quarantined store"
          description: "It may have writes that the cluster lacks, and erasures do not reach it. Act on the report of its recovery, then remove it."
          runbook_url: docs/how-to/operate/runbooks/recovery.md#likewisestorequarantined

  # The number of all, failed and slow taps and reads, by node. A 4xx response is not a failure, because the client
  # caused it. A failed request does not also count as slow.
  - name: likewise-error-budgets
    rules:
      - record: likewise:taps:increase5m
        labels:
          slo: taps
        expr: sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/me/likes",method=~"POST|DELETE"}[5m]))
      - record: likewise:tap_errors:increase5m
        labels:
          slo: taps
        expr: sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/me/likes",method=~"POST|DELETE",status=~"5.."}[5m]))
      - record: likewise:slow_taps:increase5m
        labels:
          slo: taps
        expr: |
          sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/me/likes",method=~"POST|DELETE",status!~"[45].."}[5m]))
          - sum by (instance) (increase(likewise_http_request_duration_seconds_bucket{route=~"/v1/posts/{post}/likes|/v1/me/likes",method=~"POST|DELETE",status!~"[45]..",le="0.1"}[5m]))
      - record: likewise:taps:increase30m
        labels:
          slo: taps
        expr: sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/me/likes",method=~"POST|DELETE"}[30m]))
      - record: likewise:tap_errors:increase30m
        labels:
          slo: taps
        expr: sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/me/likes",method=~"POST|DELETE",status=~"5.."}[30m]))
      - record: likewise:slow_taps:increase30m
        labels:
          slo: taps
        expr: |
          sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/me/likes",method=~"POST|DELETE",status!~"[45].."}[30m]))
          - sum by (instance) (increase(likewise_http_request_duration_seconds_bucket{route=~"/v1/posts/{post}/likes|/v1/me/likes",method=~"POST|DELETE",status!~"[45]..",le="0.1"}[30m]))
      - record: likewise:taps:increase1h
        labels:
          slo: taps
        expr: sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/me/likes",method=~"POST|DELETE"}[1h]))
      - record: likewise:tap_errors:increase1h
        labels:
          slo: taps
        expr: sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/me/likes",method=~"POST|DELETE",status=~"5.."}[1h]))
      - record: likewise:slow_taps:increase1h
        labels:
          slo: taps
        expr: |
          sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/me/likes",method=~"POST|DELETE",status!~"[45].."}[1h]))
          - sum by (instance) (increase(likewise_http_request_duration_seconds_bucket{route=~"/v1/posts/{post}/likes|/v1/me/likes",method=~"POST|DELETE",status!~"[45]..",le="0.1"}[1h]))
      - record: likewise:taps:increase6h
        labels:
          slo: taps
        expr: sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/me/likes",method=~"POST|DELETE"}[6h]))
      - record: likewise:tap_errors:increase6h
        labels:
          slo: taps
        expr: sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/me/likes",method=~"POST|DELETE",status=~"5.."}[6h]))
      - record: likewise:slow_taps:increase6h
        labels:
          slo: taps
        expr: |
          sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/me/likes",method=~"POST|DELETE",status!~"[45].."}[6h]))
          - sum by (instance) (increase(likewise_http_request_duration_seconds_bucket{route=~"/v1/posts/{post}/likes|/v1/me/likes",method=~"POST|DELETE",status!~"[45]..",le="0.1"}[6h]))
      - record: likewise:reads:increase5m
        labels:
          slo: reads
        expr: sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/likes|/v1/me/liked|/v1/me/likes|/v1/posts/{post}/likers",method=~"GET|HEAD"}[5m]))
      - record: likewise:read_errors:increase5m
        labels:
          slo: reads
        expr: sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/likes|/v1/me/liked|/v1/me/likes|/v1/posts/{post}/likers",method=~"GET|HEAD",status=~"5.."}[5m]))
      - record: likewise:slow_reads:increase5m
        labels:
          slo: reads
        expr: |
          sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/likes|/v1/me/liked|/v1/me/likes|/v1/posts/{post}/likers",method=~"GET|HEAD",status!~"[45].."}[5m]))
          - sum by (instance) (increase(likewise_http_request_duration_seconds_bucket{route=~"/v1/posts/{post}/likes|/v1/likes|/v1/me/liked|/v1/me/likes|/v1/posts/{post}/likers",method=~"GET|HEAD",status!~"[45]..",le="0.05"}[5m]))
      - record: likewise:reads:increase30m
        labels:
          slo: reads
        expr: sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/likes|/v1/me/liked|/v1/me/likes|/v1/posts/{post}/likers",method=~"GET|HEAD"}[30m]))
      - record: likewise:read_errors:increase30m
        labels:
          slo: reads
        expr: sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/likes|/v1/me/liked|/v1/me/likes|/v1/posts/{post}/likers",method=~"GET|HEAD",status=~"5.."}[30m]))
      - record: likewise:slow_reads:increase30m
        labels:
          slo: reads
        expr: |
          sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/likes|/v1/me/liked|/v1/me/likes|/v1/posts/{post}/likers",method=~"GET|HEAD",status!~"[45].."}[30m]))
          - sum by (instance) (increase(likewise_http_request_duration_seconds_bucket{route=~"/v1/posts/{post}/likes|/v1/likes|/v1/me/liked|/v1/me/likes|/v1/posts/{post}/likers",method=~"GET|HEAD",status!~"[45]..",le="0.05"}[30m]))
      - record: likewise:reads:increase1h
        labels:
          slo: reads
        expr: sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/likes|/v1/me/liked|/v1/me/likes|/v1/posts/{post}/likers",method=~"GET|HEAD"}[1h]))
      - record: likewise:read_errors:increase1h
        labels:
          slo: reads
        expr: sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/likes|/v1/me/liked|/v1/me/likes|/v1/posts/{post}/likers",method=~"GET|HEAD",status=~"5.."}[1h]))
      - record: likewise:slow_reads:increase1h
        labels:
          slo: reads
        expr: |
          sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/likes|/v1/me/liked|/v1/me/likes|/v1/posts/{post}/likers",method=~"GET|HEAD",status!~"[45].."}[1h]))
          - sum by (instance) (increase(likewise_http_request_duration_seconds_bucket{route=~"/v1/posts/{post}/likes|/v1/likes|/v1/me/liked|/v1/me/likes|/v1/posts/{post}/likers",method=~"GET|HEAD",status!~"[45]..",le="0.05"}[1h]))
      - record: likewise:reads:increase6h
        labels:
          slo: reads
        expr: sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/likes|/v1/me/liked|/v1/me/likes|/v1/posts/{post}/likers",method=~"GET|HEAD"}[6h]))
      - record: likewise:read_errors:increase6h
        labels:
          slo: reads
        expr: sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/likes|/v1/me/liked|/v1/me/likes|/v1/posts/{post}/likers",method=~"GET|HEAD",status=~"5.."}[6h]))
      - record: likewise:slow_reads:increase6h
        labels:
          slo: reads
        expr: |
          sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/likes|/v1/me/liked|/v1/me/likes|/v1/posts/{post}/likers",method=~"GET|HEAD",status!~"[45].."}[6h]))
          - sum by (instance) (increase(likewise_http_request_duration_seconds_bucket{route=~"/v1/posts/{post}/likes|/v1/likes|/v1/me/liked|/v1/me/likes|/v1/posts/{post}/likers",method=~"GET|HEAD",status!~"[45]..",le="0.05"}[6h]))
