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
      - eval_time: 10m
        alertname: LikewiseUnknownTokenKeys
        exp_alerts:
          - exp_labels:
              severity: 'warning'
            exp_annotations:
              summary: 'us-1 is rejecting tokens that are signed with an unknown key'
              description: "Stored likes are not affected. Users with these tokens cannot write. If a key file lacks a new key, add it. Otherwise the tokens are forged, or their key was withdrawn."
              runbook_url: http://localhost:8080/docs/operate/runbooks/keys#likewiseunknowntokenkeys
      - eval_time: 20m
        alertname: LikewiseUnknownTokenKeys
  - name: the provider is down; us-1 has its keys, eu-1 has none, and ap-1 misses only one fetch
    interval: 1m
    input_series:
      - series: 'likewise_provider_keys_stale{instance="us-1"}'
        values: '1x20'
      - series: 'likewise_provider_keys_missing{instance="us-1"}'
        values: '0x20'
      - series: 'likewise_provider_keys_missing{instance="eu-1"}'
        values: '1x20'
      - series: 'likewise_provider_keys_stale{instance="ap-1"}'
        values: '0x10 1 0x9'
    alert_rule_test:
      - eval_time: 1m
        alertname: LikewiseProviderKeysStale
      - eval_time: 12m
        alertname: LikewiseProviderKeysStale
        exp_alerts:
          - exp_labels:
              severity: 'warning'
            exp_annotations:
              summary: 'us-1 cannot fetch the keys of the identity provider'
              description: "Tokens of known keys still work, even if the provider has withdrawn them. Tokens of new keys get 503. Repair the provider or the connection to it."
              runbook_url: http://localhost:8080/docs/operate/runbooks/keys#likewiseproviderkeysstale
      - eval_time: 1m
        alertname: LikewiseNoProviderKeys
      - eval_time: 11m
        alertname: LikewiseNoProviderKeys
        exp_alerts:
          - exp_labels:
              severity: 'critical'
            exp_annotations:
              summary: 'eu-1 has no keys of the identity provider'
              description: "Stored likes are not affected. The provider's users cannot use this node. Check jwt-issuer, the provider and the connection to it."
              runbook_url: http://localhost:8080/docs/operate/runbooks/keys#likewisenoproviderkeys
  - name: one dropped audit entry fires, but dropped access entries do not
    interval: 1m
    input_series:
      - series: 'likewise_logging_dropped_total{instance="us-1",log="audit"}'
        values: '0 0 1x18'
      - series: 'likewise_logging_dropped_total{instance="eu-1",log="access"}'
        values: '0+500x20'
    alert_rule_test:
      - eval_time: 1m
        alertname: LikewiseAuditLogIncomplete
      - eval_time: 4m
        alertname: LikewiseAuditLogIncomplete
        exp_alerts:
          - exp_labels:
              instance: 'us-1'
              severity: 'warning'
            exp_annotations:
              summary: 'us-1 has dropped entries of the audit log'
              description: "No likes are affected. Some administrative actions have no entry. Repair what reads the standard error of the process."
              runbook_url: http://localhost:8080/docs/operate/runbooks/keys#likewiseauditlogincomplete
