# Run by AlertsTest, or: promtool test rules tokens.yml
rule_files:
  - ../rules/likewise.yml
evaluation_interval: 1m
tests:
  - name: us-1 lacks a new key; eu-1 sees only expired tokens, and one burst of forged ones
    interval: 30s
    input_series:
      - series: 'likewise_tokens_rejected_total{instance="us-1",reason="key"}'
        values: '0+10x30 300x30'
      - series: 'likewise_tokens_rejected_total{instance="eu-1",reason="expired"}'
        values: '0+100x60'
      - series: 'likewise_tokens_rejected_total{instance="eu-1",reason="signature"}'
        values: '0x12 5000x48'
    alert_rule_test:
      - eval_time: 4m
        alertname: LikewiseUnknownTokenKeys
      - eval_time: 8m
        alertname: LikewiseUnknownTokenKeys
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'warning'
            exp_annotations:
              summary: 'us-1 is rejecting tokens that are signed with an unknown key'
              description: "Stored likes are not affected. Users with these tokens cannot write. If your identity provider has a new key, add it to the node. Otherwise the tokens are forged."
              runbook_url: docs/how-to/operate/runbooks/keys.md#likewiseunknowntokenkeys
      - eval_time: 20m
        alertname: LikewiseUnknownTokenKeys
