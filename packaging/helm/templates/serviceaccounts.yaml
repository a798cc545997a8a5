{{- $server := include "likewise.server" . }}
{{- $accounts := dict $server .Values.serviceAccount }}
{{- if and .Values.backup.enabled (eq $server "node") }}
  {{- $_ := set $accounts "backup" .Values.backup.serviceAccount }}
{{- end }}
{{- range $component, $account := $accounts }}
{{- if $account.create }}
{{- $self := dict "root" $ "component" $component "annotations" $account.annotations }}
---
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "likewise.metadata" (set $self "name" (include "likewise.serviceAccountName" $self)) | nindent 2 }}
automountServiceAccountToken: {{ $account.automountToken }}
{{- end }}
{{- end }}
