# Run by AlertsTest, or: promtool test rules budgets.yml
rule_files:
  - ../rules/likewise.yml
evaluation_interval: 1m
tests:
  - name: one slow tap in fifty is a latency warning, not an error
    interval: 1m
    input_series:
      - series: 'likewise_http_request_duration_seconds_bucket{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="201",le="0.1"}'
        values: '0+5880x120'
      - series: 'likewise_http_request_duration_seconds_count{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="201"}'
        values: '0+6000x120'
    alert_rule_test:
      - eval_time: 90m
        alertname: LikewiseLatencyHigh
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'warning'
            exp_annotations:
              summary: 'us-1 responds slowly to 2% of its taps'
              description: "Requests succeed, but users wait longer. Check the node's disk and CPU. If it is overloaded, send clients elsewhere."
              runbook_url: http://localhost:8080/docs/operate/runbooks/load#likewiselatencyhigh
      - eval_time: 90m
        alertname: LikewiseErrorBudgetFast
      - eval_time: 90m
        alertname: LikewiseErrorBudgetSlow
  - name: taps that require a second copy may take a round trip to another continent
    interval: 1m
    input_series:
      - series: 'likewise_acks_strict{instance="us-1"}'
        values: '1x120'
      - series: 'likewise_http_request_duration_seconds_bucket{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="201",le="0.1"}'
        values: '0x120'
      - series: 'likewise_http_request_duration_seconds_bucket{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="201",le="0.5"}'
        values: '0+6000x120'
      - series: 'likewise_http_request_duration_seconds_count{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="201"}'
        values: '0+6000x120'
    alert_rule_test:
      - eval_time: 90m
        alertname: LikewiseLatencyHigh
  - name: failed taps burn the error budget, and do not count as slow
    interval: 1m
    input_series:
      - series: 'likewise_http_request_duration_seconds_bucket{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="201",le="0.1"}'
        values: '0+5880x120'
      - series: 'likewise_http_request_duration_seconds_count{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="201"}'
        values: '0+5880x120'
      - series: 'likewise_http_request_duration_seconds_bucket{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="503",le="0.1"}'
        values: '0+10x120'
      - series: 'likewise_http_request_duration_seconds_count{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="503"}'
        values: '0+120x120'
    alert_rule_test:
      - eval_time: 90m
        alertname: LikewiseErrorBudgetFast
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'critical'
            exp_annotations:
              summary: 'us-1 responds with an error to 2% of its taps'
              description: "Every acknowledged like is on disk. Check the node's disk and CPU. In the meantime, send clients elsewhere."
              runbook_url: http://localhost:8080/docs/operate/runbooks/load#likewiseerrorbudgetfast
      - eval_time: 90m
        alertname: LikewiseLatencyHigh
  - name: client errors do not burn the budget
    interval: 1m
    input_series:
      - series: 'likewise_http_request_duration_seconds_bucket{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="201",le="0.1"}'
        values: '0+3000x120'
      - series: 'likewise_http_request_duration_seconds_count{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="201"}'
        values: '0+3000x120'
      - series: 'likewise_http_request_duration_seconds_bucket{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="400",le="0.1"}'
        values: '0+3000x120'
      - series: 'likewise_http_request_duration_seconds_count{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="400"}'
        values: '0+3000x120'
    alert_rule_test:
      - eval_time: 90m
        alertname: LikewiseErrorBudgetFast
      - eval_time: 90m
        alertname: LikewiseErrorBudgetSlow
      - eval_time: 90m
        alertname: LikewiseLatencyHigh
  - name: the alert resolves when the errors stop
    interval: 1m
    input_series:
      - series: 'likewise_http_request_duration_seconds_count{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="201"}'
        values: '0+4000x59 236000+6000x40'
      - series: 'likewise_http_request_duration_seconds_count{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="503"}'
        values: '0+2000x59 118000x40'
    alert_rule_test:
      - eval_time: 59m
        alertname: LikewiseErrorBudgetFast
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'critical'
            exp_annotations:
              summary: 'us-1 responds with an error to 33.33% of its taps'
              description: "Every acknowledged like is on disk. Check the node's disk and CPU. In the meantime, send clients elsewhere."
              runbook_url: http://localhost:8080/docs/operate/runbooks/load#likewiseerrorbudgetfast
      - eval_time: 70m
        alertname: LikewiseErrorBudgetFast
  - name: reads have their own budget, which is a tenth of that for taps
    interval: 1m
    input_series:
      - series: 'likewise_http_request_duration_seconds_count{instance="us-1",route="/v1/posts/{post}/likes",method="GET",status="200"}'
        values: '0+59880x120'
      - series: 'likewise_http_request_duration_seconds_count{instance="us-1",route="/v1/posts/{post}/likes",method="GET",status="503"}'
        values: '0+120x120'
    alert_rule_test:
      - eval_time: 90m
        alertname: LikewiseErrorBudgetFast
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'critical'
            exp_annotations:
              summary: 'us-1 responds with an error to 0.2% of its reads'
              description: "Every acknowledged like is on disk. Check the node's disk and CPU. In the meantime, send clients elsewhere."
              runbook_url: http://localhost:8080/docs/operate/runbooks/load#likewiseerrorbudgetfast
  - name: reads have their own latency objective
    interval: 1m
    input_series:
      - series: 'likewise_http_request_duration_seconds_bucket{instance="us-1",route="/v1/posts/{post}/likes",method="GET",status="200",le="0.05"}'
        values: '0+59880x120'
      - series: 'likewise_http_request_duration_seconds_count{instance="us-1",route="/v1/posts/{post}/likes",method="GET",status="200"}'
        values: '0+60000x120'
    alert_rule_test:
      - eval_time: 90m
        alertname: LikewiseLatencyHigh
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'warning'
            exp_annotations:
              summary: 'us-1 responds slowly to 0.2% of its reads'
              description: "Requests succeed, but users wait longer. Check the node's disk and CPU. If it is overloaded, send clients elsewhere."
              runbook_url: http://localhost:8080/docs/operate/runbooks/load#likewiselatencyhigh
  - name: a slow burn eventually fires the slow alert but not the fast one
    interval: 1m
    input_series:
      - series: 'likewise_http_request_duration_seconds_count{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="201"}'
        values: '0+5952x400'
      - series: 'likewise_http_request_duration_seconds_count{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="503"}'
        values: '0+48x400'
    alert_rule_test:
      - eval_time: 390m
        alertname: LikewiseErrorBudgetSlow
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'warning'
            exp_annotations:
              summary: 'us-1 responds with an error to 0.8% of its taps'
              description: "Every acknowledged like is on disk. This is not urgent, but find the cause before the next peak."
              runbook_url: http://localhost:8080/docs/operate/runbooks/load#likewiseerrorbudgetslow
      - eval_time: 390m
        alertname: LikewiseErrorBudgetFast
  - name: a small share of slow taps fires if it lasts
    interval: 1m
    input_series:
      - series: 'likewise_http_request_duration_seconds_bucket{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="201",le="0.1"}'
        values: '0+5952x400'
      - series: 'likewise_http_request_duration_seconds_count{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="201"}'
        values: '0+6000x400'
    alert_rule_test:
      - eval_time: 390m
        alertname: LikewiseLatencyHigh
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'warning'
            exp_annotations:
              summary: 'us-1 responds slowly to 0.8% of its taps'
              description: "Requests succeed, but users wait longer. Check the node's disk and CPU. If it is overloaded, send clients elsewhere."
              runbook_url: http://localhost:8080/docs/operate/runbooks/load#likewiselatencyhigh
      - eval_time: 390m
        alertname: LikewiseErrorBudgetFast
  - name: two slow minutes never fire the latency warning
    interval: 1m
    input_series:
      - series: 'likewise_http_request_duration_seconds_bucket{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="201",le="0.1"}'
        values: '0+300x10 3000 3000+300x40'
      - series: 'likewise_http_request_duration_seconds_count{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="201"}'
        values: '0+300x52'
    alert_rule_test:
      - eval_time: 16m
        alertname: LikewiseLatencyHigh
      - eval_time: 22m
        alertname: LikewiseLatencyHigh
      - eval_time: 35m
        alertname: LikewiseLatencyHigh
  - name: one slow or failed like in a quiet hour does not fire
    interval: 1m
    input_series:
      - series: 'likewise_http_request_duration_seconds_bucket{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="201",le="0.1"}'
        values: '0x60 1x40'
      - series: 'likewise_http_request_duration_seconds_count{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="201"}'
        values: '0x60 1 2x40'
      - series: 'likewise_http_request_duration_seconds_bucket{instance="us-1",route="/v1/likes",method="GET",status="200",le="0.05"}'
        values: '0x60 100x40'
      - series: 'likewise_http_request_duration_seconds_count{instance="us-1",route="/v1/likes",method="GET",status="200"}'
        values: '0x60 100 101x40'
      - series: 'likewise_http_request_duration_seconds_count{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="503"}'
        values: '0x60 1x40'
    alert_rule_test:
      - eval_time: 63m
        alertname: LikewiseErrorBudgetFast
      - eval_time: 80m
        alertname: LikewiseErrorBudgetSlow
      - eval_time: 63m
        alertname: LikewiseLatencyHigh
  - name: fires for a node that has failed every tap since startup
    interval: 1m
    input_series:
      - series: 'likewise_http_request_duration_seconds_bucket{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="503",le="0.1"}'
        values: '0+1x120'
      - series: 'likewise_http_request_duration_seconds_count{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="503"}'
        values: '0+1x120'
    alert_rule_test:
      - eval_time: 90m
        alertname: LikewiseErrorBudgetFast
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'critical'
            exp_annotations:
              summary: 'us-1 responds with an error to 100% of its taps'
              description: "Every acknowledged like is on disk. Check the node's disk and CPU. In the meantime, send clients elsewhere."
              runbook_url: http://localhost:8080/docs/operate/runbooks/load#likewiseerrorbudgetfast
