# Run by AlertsTest, or: promtool test rules budgets.yml
rule_files:
  - ../rules/likewise.yml
evaluation_interval: 1m
tests:
  - name: taps that are late in one of fifty burn the budget fast
    interval: 1m
    input_series:
      - series: 'likewise_http_request_duration_seconds_bucket{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="201",le="0.1"}'
        values: '0+5880x120'
      - series: 'likewise_http_request_duration_seconds_count{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="201"}'
        values: '0+6000x120'
    alert_rule_test:
      - eval_time: 90m
        alertname: LikewiseErrorBudgetFast
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'critical'
              slo: 'taps'
            exp_annotations:
              summary: 'us-1 fails or is late with 2% of its taps'
              description: "Every like that was answered is kept. Check the disk and the processors of the node. Send clients elsewhere meanwhile."
              runbook_url: docs/operations.md#likewiseerrorbudgetfast
  - name: taps that fail count like late ones, however fast
    interval: 1m
    input_series:
      - series: 'likewise_http_request_duration_seconds_bucket{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="201",le="0.1"}'
        values: '0+5880x120'
      - series: 'likewise_http_request_duration_seconds_count{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="201"}'
        values: '0+5880x120'
      - series: 'likewise_http_request_duration_seconds_bucket{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="503",le="0.1"}'
        values: '0+120x120'
      - series: 'likewise_http_request_duration_seconds_count{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="503"}'
        values: '0+120x120'
    alert_rule_test:
      - eval_time: 90m
        alertname: LikewiseErrorBudgetFast
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'critical'
              slo: 'taps'
            exp_annotations:
              summary: 'us-1 fails or is late with 2% of its taps'
              description: "Every like that was answered is kept. Check the disk and the processors of the node. Send clients elsewhere meanwhile."
              runbook_url: docs/operations.md#likewiseerrorbudgetfast
  - name: what clients do wrong burns nothing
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
  - name: a fault that is over is not told any more
    interval: 1m
    input_series:
      - series: 'likewise_http_request_duration_seconds_bucket{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="201",le="0.1"}'
        values: '0+4000x59 236000+6000x40'
      - series: 'likewise_http_request_duration_seconds_count{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="201"}'
        values: '0+6000x99'
    alert_rule_test:
      - eval_time: 59m
        alertname: LikewiseErrorBudgetFast
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'critical'
              slo: 'taps'
            exp_annotations:
              summary: 'us-1 fails or is late with 33.33% of its taps'
              description: "Every like that was answered is kept. Check the disk and the processors of the node. Send clients elsewhere meanwhile."
              runbook_url: docs/operations.md#likewiseerrorbudgetfast
      - eval_time: 70m
        alertname: LikewiseErrorBudgetFast
  - name: reads have a budget of their own, a tenth of that
    interval: 1m
    input_series:
      - series: 'likewise_http_request_duration_seconds_bucket{instance="us-1",route="/v1/posts/{post}/likes",method="GET",status="200",le="0.05"}'
        values: '0+59880x120'
      - series: 'likewise_http_request_duration_seconds_count{instance="us-1",route="/v1/posts/{post}/likes",method="GET",status="200"}'
        values: '0+60000x120'
    alert_rule_test:
      - eval_time: 90m
        alertname: LikewiseErrorBudgetFast
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'critical'
              slo: 'reads'
            exp_annotations:
              summary: 'us-1 fails or is late with 0.2% of its reads'
              description: "Every like that was answered is kept. Check the disk and the processors of the node. Send clients elsewhere meanwhile."
              runbook_url: docs/operations.md#likewiseerrorbudgetfast
  - name: a slow leak is told after a while, and not as a fast one
    interval: 1m
    input_series:
      - series: 'likewise_http_request_duration_seconds_bucket{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="201",le="0.1"}'
        values: '0+5952x400'
      - series: 'likewise_http_request_duration_seconds_count{instance="us-1",route="/v1/posts/{post}/likes",method="POST",status="201"}'
        values: '0+6000x400'
    alert_rule_test:
      - eval_time: 390m
        alertname: LikewiseErrorBudgetSlow
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'warning'
              slo: 'taps'
            exp_annotations:
              summary: 'us-1 fails or is late with 0.8% of its taps'
              description: "Every like that was answered is kept. This is not urgent. Find the reason before the next peak."
              runbook_url: docs/operations.md#likewiseerrorbudgetslow
      - eval_time: 390m
        alertname: LikewiseErrorBudgetFast
  - name: one like that is late in a quiet hour is nobody's alert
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
    alert_rule_test:
      - eval_time: 63m
        alertname: LikewiseErrorBudgetFast
      - eval_time: 80m
        alertname: LikewiseErrorBudgetSlow
  - name: a node that has failed each of its taps since it was started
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
              slo: 'taps'
            exp_annotations:
              summary: 'us-1 fails or is late with 100% of its taps'
              description: "Every like that was answered is kept. Check the disk and the processors of the node. Send clients elsewhere meanwhile."
              runbook_url: docs/operations.md#likewiseerrorbudgetfast
