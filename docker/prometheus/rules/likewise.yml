# Alerts for nodes of Likewise. Each has a runbook in docs/operations.md; tests are in ../tests, run by AlertsTest.
# The words are those of Alert.java, which the operator's page and `likewise status` show too; AlertsTest compares them.
# Runbook URLs are paths in this repository. Prefix them with the address at which your operators read it.
# Each node is checked separately: every expression keeps the label `instance`, except those for a region or all nodes.
groups:
  - name: likewise
    rules:
      - alert: LikewiseNodeDown
        # A dead node reports nothing, so this uses `up`, which Prometheus records for each scrape. A target is a node
        # if the name of its job says so, or if it has shown a node's metrics within a day.
        # Only a warning, because siblings take over. LikewiseRegionDown fires if no sibling is left.
        expr: |
          up{job=~".*likewise.*"} == 0
          or
          up == 0 and on (job, instance) last_over_time(likewise_build_info[1d])
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot be reached"
          description: "Its likes are on its disk, and the other nodes of its region have all that they confirmed. Start the node again with the same data directory, or repair its network."
          runbook_url: docs/operations.md#likewisenodedown
      - alert: LikewiseRegionDown
        # The region had a node within a day, and has none now. Also works if Prometheus forgets pods that are gone.
        expr: |
          count by (cluster, cell, region) (last_over_time(likewise_build_info[1d]))
          unless
          count by (cluster, cell, region) (likewise_build_info)
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "no node of region {{ $labels.region }} can be reached"
          description: "The newest likes of that region may be only on its own disks. Keep these disks. Send its clients to another region. Then start its nodes again, or repair its network."
          runbook_url: docs/operations.md#likewiseregiondown
      - alert: LikewiseAllNodesDown
        # Also works if Prometheus forgets targets that are gone, as it does with pods. They have no `up` then.
        expr: absent(likewise_build_info)
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Prometheus sees no node at all"
          description: "Every like that was answered is on a disk. Undo the last change that all nodes share. Then start the nodes, in any order."
          runbook_url: docs/operations.md#likewiseallnodesdown
      - alert: LikewiseSiblingMissing
        # Also fires in a region without taps, and for a pod that Prometheus has forgotten.
        expr: |
          likewise_siblings_in_sync < likewise_region_nodes - 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has a sibling that is away or not in sync"
          description: "New likes have fewer copies than you planned. Start the sibling. If it runs, check its disk and its processors."
          runbook_url: docs/operations.md#likewisesiblingmissing
      - alert: LikewiseTapsOnOneDisk
        # One disk is normal for the only node of a region, and with `acks node`.
        # The window is shorter than `for`, so that the restart of a sibling causes no alert.
        expr: |
          sum by (instance) (rate(likewise_taps_durable_total{durability="node"}[2m]))
            / sum by (instance) (rate(likewise_taps_durable_total[2m])) > 0.01
          and on (instance) likewise_region_nodes > 1
          and on (instance) likewise_acks_region == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} answers {{ $value | humanizePercentage }} of its taps before a sibling has them"
          description: "If this disk is lost now, its newest likes may be lost. Do not stop this node. Bring a sibling back."
          runbook_url: docs/operations.md#likewisetapsononedisk
      - alert: LikewiseForwardsFail
        # Ignores declined forwards, because a sibling that stops declines some.
        expr: |
          sum by (instance) (rate(likewise_forwards_total{outcome=~"timeout|full"}[2m]))
            / sum by (instance) (rate(likewise_forwards_total[2m])) > 0.01
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} gets no answer to {{ $value | humanizePercentage }} of its forwards"
          description: "Another node takes these requests, so users only wait longer. Find the slow sibling of this node, and repair it or stop it."
          runbook_url: docs/operations.md#likewiseforwardsfail
      - alert: LikewiseCountDrift
        expr: likewise_count_drift_posts > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has counts that do not match their likes (posts: {{ $value }})"
          description: "These counts are wrong, because a disk or the code is faulty. Keep the output of an audit. Then repair the counts."
          runbook_url: docs/operations.md#likewisecountdrift
      - alert: LikewiseViewStale
        expr: likewise_view_staleness_seconds > 10
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has not been up to date with {{ $labels.region }} for {{ $value | humanizeDuration }}"
          description: "Its counts lack the newest likes of that region until they arrive. Look whether a link is down, or the node is overloaded."
          runbook_url: docs/operations.md#likewiseviewstale
      - alert: LikewiseShardImbalance
        # Shards of a node that is idle are not compared: chance alone makes them differ.
        expr: |
          rate(likewise_shard_taps_total[10m])
            > on (instance) group_left ()
              3 * quantile by (instance) (0.5, rate(likewise_shard_taps_total[10m]))
          and on (instance)
            sum by (instance) (rate(likewise_shard_taps_total[10m])) > 10
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "shard {{ $labels.shard }} of {{ $labels.instance }} takes more than three times as many taps as the others"
          description: "No like is affected. Look for a hot post. Do nothing as long as taps are answered quickly."
          runbook_url: docs/operations.md#likewiseshardimbalance
      - alert: LikewiseErrorBudgetFast
        # At this rate, the budget of thirty days lasts two days. Taps: 99.9 % below 100 ms; reads: 99.99 % below 50 ms.
        # Twenty requests must fail. In a quiet hour, one late request is a large share, but no reason for an alert.
        expr: |
          (
            likewise:tap_errors:ratio_rate1h > 14.4 * 0.001 and likewise:tap_errors:ratio_rate5m > 14.4 * 0.001
              and likewise:tap_errors:increase1h >= 20
          ) or (
            likewise:read_errors:ratio_rate1h > 14.4 * 0.0001 and likewise:read_errors:ratio_rate5m > 14.4 * 0.0001
              and likewise:read_errors:increase1h >= 20
          )
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} fails or is late with {{ $value | humanizePercentage }} of its {{ $labels.slo }}"
          description: "Every like that was answered is kept. Check the disk and the processors of the node. Send clients elsewhere meanwhile."
          runbook_url: docs/operations.md#likewiseerrorbudgetfast
      - alert: LikewiseErrorBudgetSlow
        # At this rate, the budget lasts five days.
        expr: |
          (
            likewise:tap_errors:ratio_rate6h > 6 * 0.001 and likewise:tap_errors:ratio_rate30m > 6 * 0.001
              and likewise:tap_errors:increase6h >= 20
          ) or (
            likewise:read_errors:ratio_rate6h > 6 * 0.0001 and likewise:read_errors:ratio_rate30m > 6 * 0.0001
              and likewise:read_errors:increase6h >= 20
          )
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} fails or is late with {{ $value | humanizePercentage }} of its {{ $labels.slo }}"
          description: "Every like that was answered is kept. This is not urgent. Find the reason before the next peak."
          runbook_url: docs/operations.md#likewiseerrorbudgetslow
      - alert: LikewiseLinkDown
        expr: likewise_link_up == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has no link to {{ $labels.peer }}"
          description: "Both sides keep their likes, and exchange them later or through other nodes. Start the peer, or repair the network between the two."
          runbook_url: docs/operations.md#likewiselinkdown
      - alert: LikewiseNotWritable
        expr: likewise_writable == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} takes no taps"
          description: "Every like that was answered is kept. New taps go to a sibling, or are refused. Remove the reason that the node gives. It then continues by itself."
          runbook_url: docs/operations.md#likewisenotwritable
      - alert: LikewiseClockOffset
        # Half of the default of max-clock-drift.
        expr: abs(likewise_clock_offset_seconds) > 0.25
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "the clocks of {{ $labels.instance }} and {{ $labels.peer }} differ by {{ $value }} s"
          description: "Counts stay exact, but an earlier tap of a user may win over a later one. Correct the clock that differs from all others."
          runbook_url: docs/operations.md#likewiseclockoffset
      - alert: LikewiseShedding
        # Rate limits are no fault of the node, and budgets have their own alerts.
        expr: sum by (instance, reason) (rate(likewise_shed_total{reason!~"rate|budget"}[5m])) > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} sheds {{ $value | humanize }} a second: {{ $labels.reason }}"
          description: "Clients are told to try again. Check the disk and the processors of the node. Send clients elsewhere if it is the load."
          runbook_url: docs/operations.md#likewiseshedding
      - alert: LikewiseBudgetExhausted
        # One burst leaves the window before the alert fires.
        expr: sum by (instance, resource) (rate(likewise_budget_rejections_total{cause="limit"}[2m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has exhausted its budget for {{ $labels.resource }}"
          description: "Clients at any address may be rejected and told to retry. If this is an attack from many addresses, block it upstream. Otherwise raise the limit or add nodes."
          runbook_url: docs/operations.md#likewisebudgetexhausted
      - alert: LikewiseAddressOverShare
        # One burst leaves the window before the alert fires.
        expr: sum by (instance, resource) (rate(likewise_budget_rejections_total{cause="share"}[2m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} rejects an address that exceeds its share of {{ $labels.resource }}"
          description: "Clients at other addresses are still served. The log names the address. If it is your proxy, add it to trusted-proxies. Otherwise consider blocking it."
          runbook_url: docs/operations.md#likewiseaddressovershare
      - alert: LikewiseViewsDropped
        # One burst leaves the window before the alert fires.
        expr: sum by (instance) (rate(likewise_views_dropped_total[5m])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} drops views"
          description: "No like is affected. The numbers of viewers are too low unless clients send their views again. If the node takes taps, raise views-memory-bytes or lower views-interval."
          runbook_url: docs/operations.md#likewiseviewsdropped
      - alert: LikewiseLogNearLimit
        # A full log is normal if all peers have its records. So this fires only if a peer lacks records.
        expr: |
          likewise_log_bytes > 0.9 * likewise_log_limit_bytes
          and on (instance)
            max by (instance) (likewise_replication_lag_seconds) > 300
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "the logs of {{ $labels.instance }} are near their size limit, and a peer still needs them"
          description: "The peer will fetch a snapshot, which is slower and as exact. Start the peer that lacks records, or repair its link."
          runbook_url: docs/operations.md#likewiselognearlimit
      - alert: LikewiseDiskNearFull
        expr: likewise_disk_free_bytes < 0.1 * likewise_disk_size_bytes
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "the disk of {{ $labels.instance }} has {{ $value | humanize1024 }}B left"
          description: "A node with a full disk refuses taps, and keeps all that it has. Free some space, or make the disk larger. Do not touch the files in db."
          runbook_url: docs/operations.md#likewisedisknearfull
      - alert: LikewiseAuditOverdue
        expr: likewise_audit_age_seconds > 2 * likewise_audit_interval_seconds and likewise_audit_interval_seconds > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has not audited all its data for {{ $value | humanizeDuration }}"
          description: "No damage is known, but damage would stay unnoticed. Start an audit. If audits take too long, raise audit-rows-per-second."
          runbook_url: docs/operations.md#likewiseauditoverdue
      - alert: LikewiseDivisionStuck
        expr: likewise_division_idle_seconds > 600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "the division of the cell of {{ $labels.instance }} has not come further for {{ $value | humanizeDuration }}"
          description: "Both halves serve their users, and counts are right. See what the division waits for. Bring that member back, or retire it if its disk is lost."
          runbook_url: docs/operations.md#likewisedivisionstuck
      - alert: LikewiseDigestMismatch
        expr: increase(likewise_digest_mismatches_total[15m]) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} and a peer have different likes although they have applied the same records"
          description: "One of the two has lost or changed likes. The nodes restore lost likes from each other. Audit both nodes, and check the disk of the one with findings."
          runbook_url: docs/operations.md#likewisedigestmismatch
      - alert: LikewiseCertificateEnds
        # Fires three weeks before expiry. Certificates that are valid for less than fifteen weeks are renewed later, so
        # for them it fires in the last fifth. Nodes warn by the same two limits.
        expr: |
          likewise_certificate_remaining_seconds < 21 * 86400
          and
          likewise_certificate_remaining_seconds < 0.2 * likewise_certificate_lifetime_seconds
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "the certificate of {{ $labels.instance }} in {{ $labels.setting }} expires in {{ $value | humanizeDuration }}"
          description: "When it has expired, others refuse this node. No like is lost. Replace the certificate and its key. The node reads them by itself."
          runbook_url: docs/operations.md#likewisecertificateends
      - alert: LikewiseFilesUnusable
        expr: likewise_unusable_files > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot read keys or certificates that were changed; a restart would fail"
          description: "The node continues with the old ones. Do not restart the node. Put a correct file there."
          runbook_url: docs/operations.md#likewisefilesunusable
      - alert: LikewiseUnknownKeys
        # A node with one secret cannot tell an unknown key from a wrong signature, so both count.
        # The window is shorter than `for`, so that one burst of forged tokens causes no alert.
        expr: sum by (instance) (increase(likewise_tokens_refused_total{reason=~"key|signature"}[2m])) >= 10
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} refuses tokens that are signed with a key that it does not know"
          description: "Stored likes are not affected. Users with these tokens cannot tap. If your identity provider has a new key, give it to the node. Otherwise the tokens are forged."
          runbook_url: docs/operations.md#likewiseunknownkeys
      - alert: LikewiseBackupFailed
        # Waits, so that a job which tries again causes no alert.
        expr: likewise_backup_failed == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "the last backup of {{ $labels.instance }} failed"
          description: "Likes since the last good backup are only on the disks of the nodes. Remove the reason that the node gives. Then make a backup."
          runbook_url: docs/operations.md#likewisebackupfailed
      - alert: LikewiseBackupOld
        # Only for nodes that make backups. Set the limit to twice your backup interval.
        expr: likewise_backup_age_seconds > 2 * 86400
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "the newest backup of {{ $labels.instance }} is {{ $value | humanizeDuration }} old"
          description: "Likes since that backup are only on the disks of the nodes. Make a backup now. Then find out why your job does not make them."
          runbook_url: docs/operations.md#likewisebackupold
      - alert: LikewiseWorkerFailing
        expr: likewise_worker_failing > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "worker {{ $labels.worker }} of {{ $labels.instance }} has failed"
          description: "Stored likes are not affected, but the work of this worker is delayed. Find the cause in the log. The worker keeps running, and retries what is safe to retry."
          runbook_url: docs/operations.md#likewiseworkerfailing
      - alert: LikewiseWorkerStopped
        expr: likewise_worker_stopped > 0
        labels:
          severity: critical
        annotations:
          summary: "worker {{ $labels.worker }} of {{ $labels.instance }} has stopped"
          description: "Every acknowledged like is on disk. Save the log for a bug report, then restart the process."
          runbook_url: docs/operations.md#likewiseworkerstopped
      - alert: LikewiseRowsUnreadable
        expr: likewise_unreadable_rows > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has skipped unreadable rows (rows: {{ $value }})"
          description: "Exports, lists and counts of this node may lack these rows. Run an audit to find the rows, and check the disk."
          runbook_url: docs/operations.md#likewiserowsunreadable
      - alert: LikewiseStoreFilesDamaged
        expr: likewise_damaged_store_files > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has missing or truncated store files (files: {{ $value }})"
          description: "The node may still serve requests, but its next start will fail or lose data. Do not restart the node until its peers have all its writes or you have an export. Then rebuild it."
          runbook_url: docs/operations.md#likewisestorefilesdamaged
      - alert: LikewiseRecoveryIncomplete
        expr: likewise_incomplete_recoveries > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has not recovered all writes from a quarantined store"
          description: "Some acknowledged likes may exist only in the quarantined store. Keep that store. Remove the cause of the failure, or read the recovery report."
          runbook_url: docs/operations.md#likewiserecoveryincomplete

  # The number and share of failed or late taps and reads, by node. A 4xx answer is no failure, because the client
  # caused it. Without good answers their series is missing, so `or` adds a zero.
  - name: likewise-error-budgets
    rules:
      - record: likewise:taps:increase5m
        expr: sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/me/likes|/v1/me/likes/{post}",method=~"POST|PUT|DELETE"}[5m]))
      - record: likewise:tap_errors:increase5m
        labels:
          slo: taps
        expr: |
          likewise:taps:increase5m - (
            sum by (instance) (increase(likewise_http_request_duration_seconds_bucket{route=~"/v1/posts/{post}/likes|/v1/me/likes|/v1/me/likes/{post}",method=~"POST|PUT|DELETE",status!~"5..",le="0.1"}[5m]))
            or 0 * likewise:taps:increase5m
          )
      - record: likewise:tap_errors:ratio_rate5m
        labels:
          slo: taps
        expr: likewise:tap_errors:increase5m / on (instance) likewise:taps:increase5m
      - record: likewise:taps:increase30m
        expr: sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/me/likes|/v1/me/likes/{post}",method=~"POST|PUT|DELETE"}[30m]))
      - record: likewise:tap_errors:increase30m
        labels:
          slo: taps
        expr: |
          likewise:taps:increase30m - (
            sum by (instance) (increase(likewise_http_request_duration_seconds_bucket{route=~"/v1/posts/{post}/likes|/v1/me/likes|/v1/me/likes/{post}",method=~"POST|PUT|DELETE",status!~"5..",le="0.1"}[30m]))
            or 0 * likewise:taps:increase30m
          )
      - record: likewise:tap_errors:ratio_rate30m
        labels:
          slo: taps
        expr: likewise:tap_errors:increase30m / on (instance) likewise:taps:increase30m
      - record: likewise:taps:increase1h
        expr: sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/me/likes|/v1/me/likes/{post}",method=~"POST|PUT|DELETE"}[1h]))
      - record: likewise:tap_errors:increase1h
        labels:
          slo: taps
        expr: |
          likewise:taps:increase1h - (
            sum by (instance) (increase(likewise_http_request_duration_seconds_bucket{route=~"/v1/posts/{post}/likes|/v1/me/likes|/v1/me/likes/{post}",method=~"POST|PUT|DELETE",status!~"5..",le="0.1"}[1h]))
            or 0 * likewise:taps:increase1h
          )
      - record: likewise:tap_errors:ratio_rate1h
        labels:
          slo: taps
        expr: likewise:tap_errors:increase1h / on (instance) likewise:taps:increase1h
      - record: likewise:taps:increase6h
        expr: sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/me/likes|/v1/me/likes/{post}",method=~"POST|PUT|DELETE"}[6h]))
      - record: likewise:tap_errors:increase6h
        labels:
          slo: taps
        expr: |
          likewise:taps:increase6h - (
            sum by (instance) (increase(likewise_http_request_duration_seconds_bucket{route=~"/v1/posts/{post}/likes|/v1/me/likes|/v1/me/likes/{post}",method=~"POST|PUT|DELETE",status!~"5..",le="0.1"}[6h]))
            or 0 * likewise:taps:increase6h
          )
      - record: likewise:tap_errors:ratio_rate6h
        labels:
          slo: taps
        expr: likewise:tap_errors:increase6h / on (instance) likewise:taps:increase6h
      - record: likewise:reads:increase5m
        expr: sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/likes|/v1/me/liked|/v1/me/likes|/v1/me/likes/{post}|/v1/posts/{post}/likers",method=~"GET|HEAD"}[5m]))
      - record: likewise:read_errors:increase5m
        labels:
          slo: reads
        expr: |
          likewise:reads:increase5m - (
            sum by (instance) (increase(likewise_http_request_duration_seconds_bucket{route=~"/v1/posts/{post}/likes|/v1/likes|/v1/me/liked|/v1/me/likes|/v1/me/likes/{post}|/v1/posts/{post}/likers",method=~"GET|HEAD",status!~"5..",le="0.05"}[5m]))
            or 0 * likewise:reads:increase5m
          )
      - record: likewise:read_errors:ratio_rate5m
        labels:
          slo: reads
        expr: likewise:read_errors:increase5m / on (instance) likewise:reads:increase5m
      - record: likewise:reads:increase30m
        expr: sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/likes|/v1/me/liked|/v1/me/likes|/v1/me/likes/{post}|/v1/posts/{post}/likers",method=~"GET|HEAD"}[30m]))
      - record: likewise:read_errors:increase30m
        labels:
          slo: reads
        expr: |
          likewise:reads:increase30m - (
            sum by (instance) (increase(likewise_http_request_duration_seconds_bucket{route=~"/v1/posts/{post}/likes|/v1/likes|/v1/me/liked|/v1/me/likes|/v1/me/likes/{post}|/v1/posts/{post}/likers",method=~"GET|HEAD",status!~"5..",le="0.05"}[30m]))
            or 0 * likewise:reads:increase30m
          )
      - record: likewise:read_errors:ratio_rate30m
        labels:
          slo: reads
        expr: likewise:read_errors:increase30m / on (instance) likewise:reads:increase30m
      - record: likewise:reads:increase1h
        expr: sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/likes|/v1/me/liked|/v1/me/likes|/v1/me/likes/{post}|/v1/posts/{post}/likers",method=~"GET|HEAD"}[1h]))
      - record: likewise:read_errors:increase1h
        labels:
          slo: reads
        expr: |
          likewise:reads:increase1h - (
            sum by (instance) (increase(likewise_http_request_duration_seconds_bucket{route=~"/v1/posts/{post}/likes|/v1/likes|/v1/me/liked|/v1/me/likes|/v1/me/likes/{post}|/v1/posts/{post}/likers",method=~"GET|HEAD",status!~"5..",le="0.05"}[1h]))
            or 0 * likewise:reads:increase1h
          )
      - record: likewise:read_errors:ratio_rate1h
        labels:
          slo: reads
        expr: likewise:read_errors:increase1h / on (instance) likewise:reads:increase1h
      - record: likewise:reads:increase6h
        expr: sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/likes|/v1/me/liked|/v1/me/likes|/v1/me/likes/{post}|/v1/posts/{post}/likers",method=~"GET|HEAD"}[6h]))
      - record: likewise:read_errors:increase6h
        labels:
          slo: reads
        expr: |
          likewise:reads:increase6h - (
            sum by (instance) (increase(likewise_http_request_duration_seconds_bucket{route=~"/v1/posts/{post}/likes|/v1/likes|/v1/me/liked|/v1/me/likes|/v1/me/likes/{post}|/v1/posts/{post}/likers",method=~"GET|HEAD",status!~"5..",le="0.05"}[6h]))
            or 0 * likewise:reads:increase6h
          )
      - record: likewise:read_errors:ratio_rate6h
        labels:
          slo: reads
        expr: likewise:read_errors:increase6h / on (instance) likewise:reads:increase6h
