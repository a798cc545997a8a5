{{- $backup := .Values.backup }}
{{- if and $backup.enabled (not .Values.gateway.cells) (gt (int .Values.replicas) 0) }}
{{- $args := list "backup" "--yes" (printf "--to=%s" (required "backup.to is missing: name the destination, like s3://BUCKET/PREFIX" $backup.to)) }}
{{- if not (or (hasPrefix "s3://" $backup.to) $backup.extraVolumeMounts .Values.extraVolumeMounts) }}
  {{- fail "backup.to is a directory, so mount a volume there with backup.extraVolumes and backup.extraVolumeMounts" }}
{{- end }}
{{- with $backup.keep }}
  {{- $args = append $args (printf "--keep=%s" .) }}
{{- end }}
{{- $container := dict "args" (concat $args (include "likewise.s3Options" . | fromJsonArray)) }}
{{- with .Values.secrets.s3 }}
  {{- $_ := set $container "envFrom" (list (dict "secretRef" (dict "name" .))) }}
{{- end }}
{{- $self := dict "root" . "component" "backup" "suffix" "backup" }}
apiVersion: batch/v1
kind: CronJob
metadata: {{- include "likewise.metadata" $self | nindent 2 }}
spec:
  schedule: {{ quote $backup.schedule }}
  {{- with $backup.timeZone }}
  timeZone: {{ quote . }}
  {{- end }}
  suspend: {{ $backup.suspend }}
  concurrencyPolicy: Forbid
  successfulJobsHistoryLimit: {{ int $backup.successfulJobsHistoryLimit }}
  failedJobsHistoryLimit: {{ int $backup.failedJobsHistoryLimit }}
  jobTemplate:
    metadata: {{- omit (include "likewise.metadata" $self | fromYaml) "name" "namespace" | toYaml | nindent 6 }}
    spec:
      backoffLimit: {{ int $backup.backoffLimit }}
      activeDeadlineSeconds: {{ int $backup.activeDeadlineSeconds }}
      template:
        {{- include "likewise.jobPod" (dict "root" . "component" "backup" "token" .Values.secrets.backup "container" $container) | nindent 8 }}
{{- end }}
