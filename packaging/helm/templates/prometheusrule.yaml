{{- $values := .Values.prometheusRule }}
{{- if $values.enabled }}
{{- $overrides := $values.overrides | default dict }}
{{- $disabled := $values.disabled | default list }}
{{- $alerts := list }}
{{- $groups := list }}
{{- /* In the repository, rules is a link to docker/prometheus/rules. `helm package` copies the files. */}}
{{- range $path, $_ := .Files.Glob "rules/*.yml" }}
  {{- range ($.Files.Get $path | fromYaml).groups }}
    {{- $rules := list }}
    {{- range .rules }}
      {{- if .alert }}
        {{- $alerts = append $alerts .alert }}
        {{- if $values.runbookUrlPrefix }}
          {{- $page := regexReplaceAll "^.*/docs/(.*)#" .annotations.runbook_url "docs/how-to/${1}.md#" }}
          {{- $_ := set .annotations "runbook_url" (print $values.runbookUrlPrefix $page) }}
        {{- end }}
        {{- $_ := mergeOverwrite . (dict "labels" (deepCopy ($values.alertLabels | default dict))) (get $overrides .alert | default dict) }}
      {{- end }}
      {{- if not (has .alert $disabled) }}
        {{- $rules = append $rules . }}
      {{- end }}
    {{- end }}
    {{- if $rules }}
      {{- $groups = append $groups (set . "rules" $rules) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- if not $alerts }}
  {{- fail "the chart has no rules/*.yml: use the chart that `packaging/build chart` builds" }}
{{- end }}
{{- range concat $disabled (keys $overrides) }}
  {{- if not (has . $alerts) }}
    {{- fail (printf "prometheusRule: there is no alert %s (expected: a name in the chart's rules/*.yml)" .) }}
  {{- end }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {{- include "likewise.metadata" (dict "root" . "labels" $values.labels) | nindent 2 }}
spec:
  groups: {{- toYaml $groups | nindent 4 }}
{{- end }}
