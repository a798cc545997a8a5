{{- $name := include "likewise.fullname" . }}
{{- $secrets := include "likewise.secrets" . | fromYaml }}
{{- $headless := include "likewise.headless" . }}
{{- $namespace := .Release.Namespace }}

{{- $adminNames := list }}
{{- range list $headless (printf "%s.%s" $headless $namespace) (printf "%s.%s.svc" $headless $namespace) (include "likewise.podDomain" .) }}
  {{- $adminNames = concat $adminNames (empty $.Values.gateway.cells | ternary (list . (printf "*.%s" .)) (list .)) }}
{{- end }}
{{- $specs := dict
  "admin" (dict "secretName" $secrets.adminTls)
  "public" (dict "secretName" $secrets.tls) }}
{{- if not .Values.gateway.cells }}
  {{- /* The commands that a node suggests use its host name. All nine, so that a new pod need not wait for a renewal. */}}
  {{- range until 9 }}
    {{- $adminNames = append $adminNames (printf "%s-%d" $name .) }}
  {{- end }}
  {{- $_ := set $specs "link" (dict
    "secretName" $secrets.link
    "uris" (list (printf "spiffe://%s/%s" .Values.cluster .Values.region))
    "usages" (list "digital signature" "server auth" "client auth")) }}
{{- end }}
{{- $_ := set $specs.admin "dnsNames" (concat $adminNames (list "localhost") (.Values.certManager.admin.dnsNames | default list) | uniq) }}
{{- /* A public authority rejects internal names, so they are only the default. */}}
{{- $service := printf "%s.%s.svc" $name $namespace }}
{{- $_ := set $specs.public "dnsNames" (.Values.certManager.public.dnsNames | default (list $name (printf "%s.%s" $name $namespace) $service (printf "%s.%s" $service .Values.clusterDomain))) }}

{{- range $port, $spec := $specs }}
{{- $values := get $.Values.certManager $port }}
{{- if $values.enabled }}
{{- $issuer := $values.issuerRef | default $.Values.certManager.issuerRef }}
{{- if not $issuer }}
  {{- fail (printf "certManager.%s needs an issuer: set certManager.issuerRef.name, or certManager.%s.issuerRef.name" $port $port) }}
{{- end }}
{{- $defaults := dict
  "issuerRef" $issuer
  "usages" (list "digital signature" "server auth")
  "privateKey" (dict "algorithm" "ECDSA" "encoding" "PKCS8" "rotationPolicy" "Always") }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {{- include "likewise.metadata" (dict "root" $ "suffix" $port) | nindent 2 }}
spec: {{- merge (deepCopy ($values.extraSpec | default dict)) $spec $defaults | toYaml | nindent 2 }}
{{- end }}
{{- end }}
