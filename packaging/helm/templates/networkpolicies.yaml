{{- $policy := .Values.networkPolicy }}
{{- if $policy.enabled }}
{{- if and .Values.serviceMonitor.enabled (not $policy.adminFrom) }}
  {{- fail "networkPolicy would block Prometheus: name its pods in networkPolicy.adminFrom, as values.yaml shows" }}
{{- end }}
{{- $server := include "likewise.server" . }}
{{- $node := eq $server "node" }}
{{- $jobs := list (and $node .Values.backup.enabled "backup") (and .Values.test.enabled "test") | compact }}
{{- $nodes := dict "podSelector" (dict "matchLabels" (dict "likewise.dev/component" "node")) }}
{{- $gateways := dict "podSelector" (dict "matchLabels" (dict "likewise.dev/component" "gateway")) }}
{{- /* Commands such as `likewise erase`, when run in a node's pod, call the other cells. */}}
{{- $admins := $node | ternary (list $nodes $gateways) list }}
{{- range $jobs }}
  {{- $admins = append $admins (dict "podSelector" (dict "matchLabels" (include "likewise.selector" (dict "root" $ "component" .) | fromYaml))) }}
{{- end }}
{{- range $component := prepend $jobs $server }}
{{- $serves := eq $component $server }}
{{- $self := dict "root" $ "component" $component "suffix" ($serves | ternary "" $component) }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "likewise.metadata" $self | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "likewise.selector" $self | nindent 6 }}
  policyTypes: [Ingress{{ if $policy.restrictEgress }}, Egress{{ end }}]
  {{- if $serves }}
  ingress:
    - ports: [{port: 8080}]
      {{- with $policy.httpFrom }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- /* A rule without sources would admit everyone. */}}
    {{- with concat $admins ($policy.adminFrom | default list) }}
    - ports: [{port: 7080}]
      from: {{- toYaml . | nindent 8 }}
    {{- end }}
    {{- if $node }}
    - ports: [{port: 9080}]
      {{- with $policy.gossipFrom }}
      from: {{- prepend . $nodes | toYaml | nindent 8 }}
      {{- end }}
    {{- end }}
    {{- with $policy.extraIngress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- end }}
  {{- if $policy.restrictEgress }}
  egress:
    # DNS, which listens on 5353 in OpenShift.
    - ports: [{port: 53, protocol: UDP}, {port: 53}, {port: 5353, protocol: UDP}, {port: 5353}]
    - ports: [{port: 7080}{{ if eq $component "node" }}, {port: 9080}{{ end }}]
      to: {{- list (and (not $node) (not $serves) | ternary $gateways $nodes) | toYaml | nindent 8 }}
    {{- with and $serves $policy.extraEgress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    {{- with and (or (eq $component "backup") (and (eq $component "node") $.Values.restore.from)) $policy.backupEgress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- end }}
{{- end }}
{{- $usesBucket := or (and (has "backup" $jobs) (hasPrefix "s3://" .Values.backup.to)) (and $node (hasPrefix "s3://" .Values.restore.from)) }}
{{- if and $policy.restrictEgress $usesBucket (not $policy.backupEgress) }}
  {{- fail "networkPolicy.restrictEgress would block the bucket of the backups: allow it in networkPolicy.backupEgress" }}
{{- end }}
{{- end }}
