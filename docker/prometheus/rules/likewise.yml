# Alerts for Likewise nodes. Each links to its runbook; tests are in ../tests, run by AlertsTest.
# Severities, texts, thresholds and `for` durations are declared in Alert.java, which also drives the console and
# `likewise status`. AlertRulesTest fails if this file differs from it.
#
# One cause raises one alert, without any inhibition rules in Alertmanager (ADR 0032):
# - An alert about a consequence ends with `unless` its cause.
# - An alert whose cause many nodes share selects the worst of them with `topk`. Its summary names that node, but it
#   clears the label with `instance: ""`, so that it remains the same alert when another node becomes the worst.
groups:
  - name: likewise
    rules:
      - record: likewise:member:state
        # Each node's view of each member. The labels cluster, cell, region and member describe that member.
        expr: |
          max by (job, instance, cluster, cell, region, member, url, state) (
            label_replace(likewise_member_state, "region", "$1", "member", "(.*)/.*")
          )
      - record: likewise:process:up
        # Whether a node or gateway responds to this Prometheus. One that has stopped is remembered while it is a target,
        # and for a day if service discovery has dropped it. A gateway has no label member.
        expr: |
          max by (job, instance, cluster, cell, region, member) (likewise:member:state{state="self"})
          or on (job, instance)
          max by (job, instance, region) (likewise_gateway_build_info)
          or on (job, instance)
          0 * (last_over_time(likewise:process:up[1d]) and on (job, instance) up)
          or on (job, instance)
          0 * max by (job, instance, cluster, cell, region, member) (last_over_time(likewise:member:state{state="self"}[1d]))
      - record: likewise:member:up
        # Whether a member is running: by this Prometheus's own scrape if it has one, and otherwise as its peers report.
        # A node that the running members no longer list has been retired, and has no series.
        expr: |
          max by (cluster, cell, region, member) (
            likewise:process:up and on (cluster, cell, member) likewise:member:state
            or likewise:process:up{member!=""} unless on (cluster, cell) likewise:member:state
          )
          or max by (cluster, cell, region, member) (likewise:member:state{state!="unreachable"})
          or 0 * max by (cluster, cell, region, member) (likewise:member:state)
      - record: likewise:cell:down
        # Clusters or cells that have lost all of several regions.
        expr: |
          max by (cluster, cell) (likewise:member:up) == 0
          and count by (cluster, cell) (max by (cluster, cell, region) (likewise:member:up)) > 1
      - record: likewise:replication:impaired
        # The regions in which a node has recently seen a member that is down, unreachable or not writable. A link that
        # flaps is no explanation, because it never stays down long enough for an alert.
        expr: |
          max by (job, instance, region) (last_over_time(likewise:member:state{state!~"self|serving"}[5m]))
          unless on (instance) changes(likewise_link_up[10m]) > 8
      - record: likewise:sibling:impaired
        expr: likewise:replication:impaired and on (instance, region) likewise:process:up
      - record: likewise:disk:full
        # A node needs 48 MiB to resume writes. LikewiseDiskNearFull has paged by then.
        expr: likewise_disk_free_bytes < 48 * 1024 * 1024 < likewise_disk_free_min_bytes
      - record: likewise:instance:rejecting
        # Processes that reject requests for a reason that has its own alert. A gateway does so if it cannot reach a
        # cell, or if no node of a cell is writable.
        expr: |
          group by (instance) (
            likewise_writable == 0
            or likewise_provider_keys_missing > 0
            or likewise_gateway_users_ratio > 0 and on (instance, cell) likewise_gateway_links{state="up"} == 0
            or likewise_gateway_users_ratio > 0 and on (cell) (
              likewise:process:up == 1 unless on (cell) (likewise:process:up and on (instance) likewise_writable == 1)
            )
          )
      - record: likewise:errors:explained
        # Errors stay in the windows of the error budgets after such an outage, if it lasted long enough to page.
        expr: |
          likewise:instance:rejecting
          or max_over_time((likewise:instance:rejecting and likewise:instance:rejecting offset 1m)[30m:30s])
      - record: likewise:runbooks
        # Every process serves the runbooks on its public port. Alerts link to the first of these that exists: a gateway,
        # a node that this Prometheus reaches, a node that was last seen running, the previous choice, `likewise dev`.
        expr: |
          topk(1, group by (url) (label_replace(
            likewise_gateway_build_info{url!=""}
            or on () (likewise:member:state{state="self",url!=""} and on (instance) likewise_writable == 1)
            or on () (
              last_over_time(likewise:member:state{state=~"self|serving",url!=""}[10m])
                unless on (cluster, cell, member) likewise:member:up == 0
            )
            or on () likewise:runbooks
            or on () label_replace(vector(1), "url", "http://localhost:8080", "", ""),
            "url", "$1", "url", "(.*)/"
          )))

      - alert: LikewiseNodeDown
        # Only a warning, because a sibling takes over. With one Prometheus per region, only the node's own reports it.
        # The second part is a target that has never responded, unless it may be a member that is reported by name.
        expr: |
          (
            likewise:member:up == 0
              and on (cluster, cell, region) likewise:member:up == 1
              and on (cluster, cell, region) likewise:process:up
          ) or (
            max by (member) (label_replace(
              up{job=~".*likewise.*",job!="likewise-consumers"} == 0 unless on (job, instance) likewise:process:up,
              "member", "$1", "instance", "(.*)"
            ))
              and on () likewise:member:up
              unless on () likewise:member:up == 0
          )
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.member }} cannot be reached"
          description: "No likes are lost while its disk is intact. Other nodes of its region take over, if there are any. If the node is running, repair its link. Otherwise start it with the same data directory."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/nodes#likewisenodedown'
      - alert: LikewiseRegionDown
        # The only node of a region counts as that region. Every Prometheus reports this, because the region's own may be
        # lost too. They all use the same labels, so that Alertmanager sends one notification.
        expr: |
          topk by (cluster, region) (1,
            max by (cluster, cell, region) (likewise:member:up) == 0
              unless on (cluster, cell) likewise:cell:down
          )
        for: 1m
        labels:
          severity: critical
          cell: ""
        annotations:
          summary: 'no node of region {{ $labels.region }}{{ if and $labels.cell (ne $labels.cell "main") }} in cell {{ $labels.cell }}{{ end }} can be reached'
          description: "The latest likes of that region may exist only on its own disks, so keep those disks. First check whether the region is serving. If it is, this is a network partition: repair the links, and leave its nodes alone. Otherwise start its nodes. Send its clients to another region only if it does not accept writes."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/nodes#likewiseregiondown'
      - alert: LikewiseAllNodesDown
        expr: topk by (cluster) (1, likewise:cell:down) or absent(likewise:member:up)
        for: 1m
        labels:
          severity: critical
          cell: ""
        annotations:
          summary: 'Prometheus cannot reach any node{{ if and $labels.cell (ne $labels.cell "main") }} in cell {{ $labels.cell }}{{ end }}'
          description: "No likes are lost while the disks are intact. If the nodes are serving, repair the scrape. Otherwise undo the last change to all of them, and start them."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/nodes#likewiseallnodesdown'
      - alert: LikewiseDurabilityDegraded
        # Single-disk durability is normal for the only node of a region, and with `acks node`.
        # The window is shorter than `for`, so that the restart of a sibling causes no alert.
        expr: |
          sum by (instance) (rate(likewise_taps_durable_total{durability="node"}[2m]))
            / sum by (instance) (rate(likewise_taps_durable_total[2m])) > 0.01
          and on (instance) likewise_region_nodes != 1
          and on (instance) likewise_acks_region == 1
          unless on (instance) likewise:sibling:impaired
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} acknowledges {{ $value | humanizePercentage }} of its taps before a sibling has them"
          description: "If this disk fails now, its latest likes may be lost. Do not stop this node. Start a sibling, or repair its disk or network."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/replication#likewisedurabilitydegraded'
      - alert: LikewiseCountDrift
        expr: likewise_count_drift_posts > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has counts that do not match their likes (posts: {{ $value }})"
          description: "These counts are wrong because of a disk fault or a bug. Run an audit, which says what prevents their repair."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/integrity#likewisecountdrift'
      - alert: LikewiseViewStale
        expr: |
          topk by (job) (1, max by (job, instance, region) (
            likewise_view_staleness_seconds > 10
            unless on (instance, region) likewise:replication:impaired
            unless on (instance) likewise:instance:rejecting
          ))
        for: 1m
        labels:
          severity: warning
          instance: ""
          region: ""
        annotations:
          summary: "{{ $labels.instance }} has not been up to date with {{ $labels.region }} for {{ $value | humanizeDuration }}"
          description: "Its counts are missing the latest likes from that region until they arrive. Check whether a link is down or the node is overloaded."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/replication#likewiseviewstale'
      - alert: LikewiseShardImbalance
        # Ignores idle nodes, whose shards differ by chance alone, and nodes with too few active posts to reach every shard.
        expr: |
          topk by (job) (1, max by (job, instance, shard) (
            rate(likewise_shard_writes_total[10m])
              > on (instance) group_left ()
                3 * quantile by (instance) (0.5, rate(likewise_shard_writes_total[10m]))
            and on (instance)
              sum by (instance) (rate(likewise_shard_writes_total[10m])) > 10
            and on (instance)
              min by (instance) (rate(likewise_shard_writes_total[10m])) > 0
          ))
        for: 10m
        labels:
          severity: warning
          instance: ""
          shard: ""
        annotations:
          summary: "shard {{ $labels.shard }} of {{ $labels.instance }} receives more than three times as many taps as the median shard"
          description: "No likes are affected. Look for a hot post. No action is needed while tap latency stays low."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/load#likewiseshardimbalance'
      - alert: LikewiseErrorBudgetFast
        # At this rate, the 30-day budget lasts two days. 99.9 % of taps and 99.99 % of reads must succeed.
        # At least 20 requests must fail, because in a quiet hour even one is a large share.
        expr: |
          topk by (instance) (1,
            (
              likewise:tap_errors:increase1h / likewise:taps:increase1h > 14.4 * 0.001
                and likewise:tap_errors:increase5m / likewise:taps:increase5m > 14.4 * 0.001
                and likewise:tap_errors:increase1h >= 20
            ) or (
              likewise:read_errors:increase1h / likewise:reads:increase1h > 14.4 * 0.0001
                and likewise:read_errors:increase5m / likewise:reads:increase5m > 14.4 * 0.0001
                and likewise:read_errors:increase1h >= 20
            )
          )
          unless on (instance) likewise:errors:explained
        for: 1m
        labels:
          severity: critical
          slo: ""
        annotations:
          summary: "{{ $labels.instance }} responds with an error to {{ $value | humanizePercentage }} of its {{ $labels.slo }}"
          description: "Every acknowledged like is on disk. Check the node's disk and CPU. In the meantime, send clients elsewhere."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/load#likewiseerrorbudgetfast'
      - record: likewise:errors:reported
        # Processes whose failed or slow requests have already paged. The milder alerts about them are omitted.
        expr: |
          likewise:errors:explained
          or max by (instance) (max_over_time(ALERTS{alertname="LikewiseErrorBudgetFast",alertstate="firing"}[30m]))
      - alert: LikewiseErrorBudgetSlow
        # At this rate, the budget lasts five days.
        expr: |
          topk by (instance) (1,
            (
              likewise:tap_errors:increase6h / likewise:taps:increase6h > 6 * 0.001
                and likewise:tap_errors:increase30m / likewise:taps:increase30m > 6 * 0.001
                and likewise:tap_errors:increase6h >= 20
            ) or (
              likewise:read_errors:increase6h / likewise:reads:increase6h > 6 * 0.0001
                and likewise:read_errors:increase30m / likewise:reads:increase30m > 6 * 0.0001
                and likewise:read_errors:increase6h >= 20
            )
          )
          unless on (instance) likewise:errors:reported
        for: 5m
        labels:
          severity: warning
          slo: ""
        annotations:
          summary: "{{ $labels.instance }} responds with an error to {{ $value | humanizePercentage }} of its {{ $labels.slo }}"
          description: "Every acknowledged like is on disk. This is not urgent, but find the cause before the next peak."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/load#likewiseerrorbudgetslow'
      - alert: LikewiseLatencyHigh
        # Either burn rate, for the latency objectives: 99.9 % of taps within 100 ms, and 99.99 % of reads within 50 ms.
        # Taps that require a second copy have 500 ms. A burst stays in the short window for five minutes, so the alert
        # waits longer than that, and fires only while the node is still slow.
        expr: |
          topk by (instance) (1,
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
                and likewise:slow_taps:increase5m / likewise:taps:increase5m > 6 * 0.001
                and likewise:slow_taps:increase6h >= 20
            ) or (
              likewise:slow_reads:increase6h / likewise:reads:increase6h > 6 * 0.0001
                and likewise:slow_reads:increase5m / likewise:reads:increase5m > 6 * 0.0001
                and likewise:slow_reads:increase6h >= 20
            )
          )
          unless on (instance) likewise:errors:reported
          unless on (instance) likewise:sibling:impaired
        for: 10m
        labels:
          severity: warning
          slo: ""
        annotations:
          summary: "{{ $labels.instance }} responds slowly to {{ $value | humanizePercentage }} of its {{ $labels.slo }}"
          description: "Requests succeed, but users wait longer. Check the node's disk and CPU. If it is overloaded, send clients elsewhere."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/load#likewiselatencyhigh'
      - alert: LikewiseLinkDown
        # The peer is known to be running, or it is a configured address at which no member has ever responded.
        expr: |
          topk by (job) (1, max by (job, instance, peer) (
            (
              label_replace(likewise:member:state{state=~"unlinked|unreachable"}, "peer", "$1", "member", "(.*)")
                and on (cluster, cell, member) likewise:member:up == 1
              or
              likewise_link_up == 0 unless on (instance) likewise:member:state{state!~"self|serving"}
            )
            unless on (instance) likewise_writable == 0
            unless on (job) likewise_cluster_conflicts > 0
          ))
        for: 2m
        labels:
          severity: warning
          instance: ""
          peer: ""
        annotations:
          summary: "{{ $labels.instance }} has no link to {{ $labels.peer }}"
          description: "Both sides keep their likes and exchange them later, or through other nodes. Start the peer, or repair the network between the two."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/replication#likewiselinkdown'
      - alert: LikewiseNotWritable
        # The causes that it excludes have critical alerts of their own.
        expr: |
          likewise_writable == 0
          unless on (instance) likewise:disk:full
          unless on (instance) likewise_store_damaged > 0
          unless on (instance) likewise_worker_stopped > 0
          unless on (instance) likewise_cluster_conflicts > 0
          or likewise_startup_pending == 1
            unless on (instance) likewise:instance:rejecting
            unless on (instance) likewise_certificate_remaining_seconds < 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} is not accepting writes"
          description: "New writes go to a sibling or are rejected. Follow the runbook for the cause that the node reports."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/nodes#likewisenotwritable'
      - alert: LikewiseClockOffset
        # Half the default max-clock-drift.
        expr: |
          topk by (job) (1, max by (job, instance, peer) (
            abs(likewise_clock_offset_seconds) > 0.25
            unless on (job) likewise_writable == 0
          ))
        for: 2m
        labels:
          severity: warning
          instance: ""
          peer: ""
        annotations:
          summary: "the clocks of {{ $labels.instance }} and {{ $labels.peer }} differ by {{ $value }} s"
          description: "Counts stay exact, but a user's earlier tap may win over a later one. Correct the clock that differs from all the others."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/replication#likewiseclockoffset'
      - alert: LikewiseShedding
        # Rate limiting is not a fault of the node, and budgets have their own alerts.
        expr: |
          sum by (instance, reason) (rate(likewise_shed_total{reason!~"rate|budget"}[5m])) > 1
          unless on (instance) likewise:errors:reported
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is shedding {{ $value | humanize }} requests per second: {{ $labels.reason }}"
          description: "Clients are told to retry. Check the node's disk and CPU. If it is overloaded, send clients elsewhere."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/load#likewiseshedding'
      - alert: LikewiseBudgetExhausted
        # One burst leaves the window before the alert fires.
        expr: |
          sum by (instance, resource) (rate(likewise_budget_rejections_total{cause="limit"}[2m])) > 0
          unless on (instance) likewise:errors:reported
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has exhausted its budget for {{ $labels.resource }}"
          description: "Clients at any address may be rejected and told to retry. If this is an attack from many addresses, block it upstream. Otherwise raise the limit or add nodes."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/load#likewisebudgetexhausted'
      - alert: LikewiseAddressShareExceeded
        # One burst leaves the window before the alert fires.
        expr: sum by (instance, resource) (rate(likewise_budget_rejections_total{cause="share"}[2m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} rejects an address that exceeds its share of {{ $labels.resource }}"
          description: "Clients at other addresses are still served. The log names the address. If it is your proxy, add it to trusted-proxies. Otherwise consider blocking it."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/load#likewiseaddressshareexceeded'
      - alert: LikewiseViewsDropped
        # One burst leaves the window before the alert fires.
        expr: |
          sum by (instance) (rate(likewise_views_dropped_total[5m])) > 0
          unless on (instance) likewise_writable == 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is dropping views"
          description: "No likes are affected. Viewer counts are too low unless clients resend their views. If the node is accepting writes, lower views-interval, or raise memory-budget and the heap size."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/load#likewiseviewsdropped'
      - alert: LikewiseDiskNearFull
        expr: likewise_disk_free_bytes < likewise_disk_free_min_bytes
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "the disk of {{ $labels.instance }} has {{ $value | humanize1024 }}B left"
          description: "Without room, a node cannot rebuild a damaged store. With a full disk it rejects writes, but keeps all its data. Free some space or enlarge the disk. Do not touch the files in db."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/disks#likewisedisknearfull'
      - alert: LikewiseAuditOverdue
        expr: |
          likewise_audit_age_seconds > 2 * (likewise_audit_interval_seconds + likewise_audit_pass_seconds) and likewise_audit_interval_seconds > 0
          unless on (instance) likewise_writable == 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has not completed a full audit for {{ $value | humanizeDuration }}"
          description: "No damage is known, but damage would go unnoticed. Start an audit. If the disk is too slow for the schedule, raise audit-interval."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/integrity#likewiseauditoverdue'
      - alert: LikewiseAntiEntropyOverdue
        expr: |
          topk by (job) (1, max by (job, instance) (
            likewise_anti_entropy_age_seconds > 3 * (likewise_anti_entropy_interval_seconds + likewise_anti_entropy_pass_seconds) and likewise_anti_entropy_age_seconds > 600
            unless on (instance) likewise:replication:impaired
            unless on (instance) likewise:instance:rejecting
          ))
        for: 10m
        labels:
          severity: warning
          instance: ""
        annotations:
          summary: "{{ $labels.instance }} has not compared all its data with a peer for {{ $value | humanizeDuration }}"
          description: "No damage is known, but lost likes would not be restored. Check that a peer is connected and that neither node lags behind."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/integrity#likewiseantientropyoverdue'
      - alert: LikewiseSplitStuck
        expr: |
          topk by (job) (1, max by (job, instance) (
            likewise_split_idle_seconds > 600
            unless on (job) likewise:replication:impaired
          ))
        for: 5m
        labels:
          severity: warning
          instance: ""
        annotations:
          summary: "the cell split on {{ $labels.instance }} has made no progress for {{ $value | humanizeDuration }}"
          description: "Both halves serve their users, and counts are correct. Check which member the split is waiting for. Bring it back, or retire it if its disk is lost."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/cells#likewisesplitstuck'
      - alert: LikewiseDigestMismatch
        expr: |
          topk by (job) (1, max by (job, instance) (
            increase(likewise_digest_mismatches_total[15m]) > 0
          ))
        labels:
          severity: critical
          instance: ""
        annotations:
          summary: "{{ $labels.instance }} and a peer have different likes although they have applied the same deltas"
          description: "One of the two has lost or corrupted likes. The nodes restore lost likes from each other. Check the disk of the one whose log reports missing likes."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/integrity#likewisedigestmismatch'
      - alert: LikewiseCountRepaired
        expr: topk by (job) (1, max by (job, instance) (increase(likewise_count_repairs_total[15m]) > 0))
        labels:
          severity: warning
          instance: ""
        annotations:
          summary: "{{ $labels.instance }} has repaired counts that did not match their likes"
          description: "A disk fault or a bug had damaged them, on this node or on a peer. Save the logs, and check the disks."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/integrity#likewisecountrepaired'
      - alert: LikewiseCertificateExpiring
        # Fires three weeks before expiry. Certificates that are valid for less than fifteen weeks are renewed later, so
        # for them it fires in the last fifth.
        expr: |
          bottomk by (job) (1, min by (job, instance, setting) (
            likewise_certificate_remaining_seconds < 21 * 86400
            and
            likewise_certificate_remaining_seconds < 0.2 * likewise_certificate_lifetime_seconds
          ))
        for: 10m
        labels:
          severity: warning
          instance: ""
          setting: ""
        annotations:
          summary: 'the certificate of {{ $labels.instance }} in {{ $labels.setting }} {{ or (and (lt $value 0.0) "has expired") (print "expires in " (humanizeDuration $value)) }}'
          description: "Once it has expired, peers and clients reject this node. No likes are lost. Replace the certificate and its key. The node reloads them automatically."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/keys#likewisecertificateexpiring'
      - alert: LikewiseAuditLogIncomplete
        expr: sum by (instance) (increase(likewise_logging_dropped_total{log="audit"}[10m])) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has dropped entries of the audit log"
          description: "No likes are affected. Some administrative actions have no entry. Repair what reads the standard error of the process."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/keys#likewiseauditlogincomplete'
      - alert: LikewiseKeyFilesUnusable
        expr: topk by (job) (1, max by (job, instance) (likewise_unusable_files > 0))
        for: 5m
        labels:
          severity: warning
          instance: ""
        annotations:
          summary: "{{ $labels.instance }} cannot load changed keys or certificates, so a restart would fail"
          description: "The node keeps using the previous ones. Do not restart the node. Replace the file with a valid one."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/keys#likewisekeyfilesunusable'
      - alert: LikewiseUnknownTokenKeys
        # A node with one secret cannot tell an unknown key from a wrong signature, so both count.
        # The window is shorter than `for`, so that one burst of forged tokens causes no alert.
        expr: |
          topk by (job) (1, max by (job, instance) (
            sum by (job, instance) (increase(likewise_tokens_rejected_total{reason=~"key|signature"}[2m])) >= 10
            unless on (job) likewise_unusable_files > 0
          ))
        for: 5m
        labels:
          severity: warning
          instance: ""
        annotations:
          summary: "{{ $labels.instance }} is rejecting tokens that are signed with an unknown key"
          description: "Stored likes are not affected. Users with these tokens cannot write. If a key file lacks a new key, add it. Otherwise the tokens are forged, or their key was withdrawn."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/keys#likewiseunknowntokenkeys'
      - alert: LikewiseProviderKeysStale
        expr: topk by (job) (1, max by (job, instance) (likewise_provider_keys_stale > 0))
        for: 10m
        labels:
          severity: warning
          instance: ""
        annotations:
          summary: "{{ $labels.instance }} cannot fetch the keys of the identity provider"
          description: "Tokens of known keys still work, even if the provider has withdrawn them. Tokens of new keys get 503. Repair the provider or the connection to it."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/keys#likewiseproviderkeysstale'
      - alert: LikewiseNoProviderKeys
        expr: topk by (job) (1, max by (job, instance) (likewise_provider_keys_missing > 0))
        for: 2m
        labels:
          severity: critical
          instance: ""
        annotations:
          summary: "{{ $labels.instance }} has no keys of the identity provider"
          description: "Stored likes are not affected. The provider's users cannot use this node. Check jwt-issuer, the provider and the connection to it."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/keys#likewisenoproviderkeys'
      - alert: LikewiseBackupFailed
        # The delay lets a backup job retry before the alert fires.
        expr: topk by (job) (1, max by (job, instance) (likewise_backup_failed == 1))
        for: 10m
        labels:
          severity: warning
          instance: ""
        annotations:
          summary: "the last backup of {{ $labels.instance }} failed"
          description: "Likes since the last successful backup exist only on the nodes' disks. Fix the cause that the node reports, then create a backup."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/recovery#likewisebackupfailed'
      - alert: LikewiseBackupOld
        # Applies to nodes with the setting backup-age-limit, also if they have never been backed up.
        expr: |
          topk by (job) (1, max by (job, instance) (
            likewise_backup_age_seconds > likewise_backup_age_limit_seconds
            unless on (job) likewise_backup_failed == 1
          ))
        for: 10m
        labels:
          severity: warning
          instance: ""
        annotations:
          summary: "{{ $labels.instance }} has not been backed up for {{ $value | humanizeDuration }}"
          description: "Likes since the last backup exist only on the nodes' disks. Create a backup now, then find out why your backup job does not."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/recovery#likewisebackupold'
      - alert: LikewiseWorkerFailing
        expr: |
          likewise_worker_failing > 0
          unless on (instance) likewise_writable == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "worker {{ $labels.worker }} of {{ $labels.instance }} has failed"
          description: "Stored likes are not affected, but the work of this worker is delayed. Find the cause in the log. The worker keeps running, and retries what is safe to retry."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/nodes#likewiseworkerfailing'
      - alert: LikewiseWorkerStopped
        expr: likewise_worker_stopped > 0
        labels:
          severity: critical
        annotations:
          summary: "worker {{ $labels.worker }} of {{ $labels.instance }} has stopped"
          description: "Every acknowledged like is on disk. Save the log for a bug report, then restart the process."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/nodes#likewiseworkerstopped'
      - alert: LikewiseRowsUnreadable
        expr: |
          likewise_unreadable_rows > 0
          unless on (instance) likewise_store_damaged > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has skipped unreadable rows (rows: {{ $value }})"
          description: "Exports, lists and counts of this node may lack these rows. Run an audit to find the rows, and check the disk."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/integrity#likewiserowsunreadable'
      - alert: LikewiseStoreDamaged
        expr: likewise_store_damaged > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has a damaged store"
          description: "The node rejects writes, and keeps its files. It rebuilds itself once it reaches an intact member. Otherwise follow the runbook."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/disks#likewisestoredamaged'
      - alert: LikewiseVerificationOverdue
        expr: |
          likewise_verification_age_seconds > 3 * (likewise_verification_interval_seconds > 0)
          unless on (instance) likewise_writable == 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has not verified its files for {{ $value | humanizeDuration }}"
          description: "Damage to them may go unnoticed. Check whether the disk is slow or failing."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/disks#likewiseverificationoverdue'
      - alert: LikewiseClusterConflict
        expr: topk by (job) (1, max by (job, instance) (likewise_cluster_conflicts > 0))
        for: 1m
        labels:
          severity: critical
          instance: ""
        annotations:
          summary: "{{ $labels.instance }} cannot replicate with another cluster, a copy, or a diverged part of its own"
          description: "Each side has likes that the other lacks, so keep the disks of both. Separate the two, or let one side join the other."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/membership#likewiseclusterconflict'
      - alert: LikewiseStoreQuarantined
        expr: likewise_quarantined_stores > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} keeps a quarantined store"
          description: "It may have writes that the cluster lacks, and erasures do not reach it. Act on the report of its recovery, then remove it."
          runbook_url: '{{ range query "likewise:runbooks" }}{{ .Labels.url }}{{ end }}/docs/operate/runbooks/recovery#likewisestorequarantined'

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
          - (
            sum by (instance) (increase(likewise_http_request_duration_seconds_bucket{route=~"/v1/posts/{post}/likes|/v1/me/likes",method=~"POST|DELETE",status!~"[45]..",le="0.5"}[5m]))
              and on (instance) likewise_acks_strict == 1
            or sum by (instance) (increase(likewise_http_request_duration_seconds_bucket{route=~"/v1/posts/{post}/likes|/v1/me/likes",method=~"POST|DELETE",status!~"[45]..",le="0.1"}[5m]))
          )
      - record: likewise:taps:increase30m
        labels:
          slo: taps
        expr: sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/me/likes",method=~"POST|DELETE"}[30m]))
      - record: likewise:tap_errors:increase30m
        labels:
          slo: taps
        expr: sum by (instance) (increase(likewise_http_request_duration_seconds_count{route=~"/v1/posts/{post}/likes|/v1/me/likes",method=~"POST|DELETE",status=~"5.."}[30m]))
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
          - (
            sum by (instance) (increase(likewise_http_request_duration_seconds_bucket{route=~"/v1/posts/{post}/likes|/v1/me/likes",method=~"POST|DELETE",status!~"[45]..",le="0.5"}[1h]))
              and on (instance) likewise_acks_strict == 1
            or sum by (instance) (increase(likewise_http_request_duration_seconds_bucket{route=~"/v1/posts/{post}/likes|/v1/me/likes",method=~"POST|DELETE",status!~"[45]..",le="0.1"}[1h]))
          )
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
          - (
            sum by (instance) (increase(likewise_http_request_duration_seconds_bucket{route=~"/v1/posts/{post}/likes|/v1/me/likes",method=~"POST|DELETE",status!~"[45]..",le="0.5"}[6h]))
              and on (instance) likewise_acks_strict == 1
            or sum by (instance) (increase(likewise_http_request_duration_seconds_bucket{route=~"/v1/posts/{post}/likes|/v1/me/likes",method=~"POST|DELETE",status!~"[45]..",le="0.1"}[6h]))
          )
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
