{{/* The init container that restores a backup, in the pod that made it. The other pods then copy from that one. */}}
{{- define "likewise.restore" -}}
{{- $from := trimSuffix "/" .Values.restore.from }}
{{- $pod := "" }}
{{- range until (int .Values.replicas) }}
  {{- $candidate := printf "%s-%d" (include "likewise.fullname" $) . }}
  {{- if regexMatch (printf "/[^/-]+-%s$" $candidate) $from }}
    {{- $pod = $candidate }}
  {{- end }}
{{- end }}
{{- if not $pod }}
  {{- fail "restore.from names no pod of this release: give the whole path of one backup, which ends in TIME-POD, and use the fullnameOverride and replicas of the release that made it" }}
{{- end }}
{{- $args := list $from "--data=/data" "--yes" }}
{{- if hasPrefix "s3://" $from }}
  {{- $args = concat $args (include "likewise.s3Options" . | fromJsonArray) }}
{{- end -}}
name: restore
command:
  - sh
  - -c
  - |
    if [ "$POD" != {{ $pod }} ]; then
      echo 'the backup belongs to {{ $pod }}, from which this node copies the data'
    elif [ -e /data/db ] && [ ! -e /data/restoring ]; then
      echo 'not restoring, because the volume already has data'
    else
      exec likewise restore "$@"
    fi
  - restore
args: {{ toJson $args }}
env:
  - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
  {{- if (include "likewise.secrets" . | fromYaml).adminCa }}
  # As for the CronJob, this authority is also trusted for the bucket.
  - {name: LIKEWISE_CA_FILE, value: /run/likewise/admin-ca/ca.crt}
  {{- end }}
{{- with .Values.secrets.s3 }}
envFrom: [{secretRef: {name: {{ quote . }}}}]
{{- end }}
{{- end }}
