{{/* The settings of a node, as a list of arguments. */}}
{{- define "likewise.nodeSettings" -}}
{{- $peers := .Values.peers }}
{{- /* At most three pods, so that a fourth does not restart the others. With itself as a peer, a single empty node waits. */}}
{{- range until (int (min .Values.replicas 3)) }}
  {{- $peers = append $peers (printf "%s-%d.%s:9080" (include "likewise.fullname" $) . (include "likewise.podDomain" $)) }}
{{- end }}
{{- $own := dict
  "cluster" .Values.cluster
  "name" "$(POD)"
  "peer" $peers
  "data" "/data"
  "gossip" "0.0.0.0:9080"
  "advertise-gossip" (printf "$(POD).%s:9080" (.Values.gossip.domain | default (include "likewise.podDomain" .)))
  "gossip-tls-cert-file" "/run/likewise/link/tls.crt"
  "gossip-tls-key-file" "/run/likewise/link/tls.key"
  "gossip-tls-ca-file" "/run/likewise/link-ca/ca.crt" }}
{{- if .Values.backup.enabled }}
  {{- $_ := set $own "backup-age-limit" .Values.backup.ageLimit }}
{{- end }}
{{- with .Values.cell }}
  {{- $_ := set $own "cell" . }}
{{- end }}
{{- include "likewise.settings" (dict "root" . "own" $own) }}
{{- end }}

{{/* The settings of a gateway, as a list of arguments. */}}
{{- define "likewise.gatewaySettings" -}}
{{- $urls := list }}
{{- range $cell, $nodes := .Values.gateway.cells }}
  {{- if has $cell (list "true" "false") }}
    {{- fail (printf "gateway.cells: YAML has read a name such as n or no as %s (expected: the name in quotes)" $cell) }}
  {{- end }}
  {{- range $nodes }}
    {{- $urls = append $urls (printf "%s=%s" $cell (contains "://" . | ternary . (printf "%s://%s" (include "likewise.adminScheme" $) .))) }}
  {{- end }}
{{- end }}
{{- /* The name of a Deployment's pod can be too long for this setting. */}}
{{- $own := dict "name" (include "likewise.fullname" .) "cell-url" $urls "cell-token-file" "/run/likewise/gateway/token" }}
{{- if and (include "likewise.secrets" . | fromYaml).adminCa (not (hasKey .Values.settings "cell-ca-file")) }}
  {{- $_ := set $own "cell-ca-file" "/run/likewise/admin-ca/ca.crt" }}
{{- end }}
{{- include "likewise.settings" (dict "root" . "own" $own) }}
{{- end }}

{{/* Adds to .own the settings that nodes and gateways share, and makes a list of arguments. */}}
{{- define "likewise.settings" -}}
{{- $own := .own }}
{{- $values := .root.Values }}
{{- $secrets := include "likewise.secrets" .root | fromYaml }}
{{- $_ := set $own "region" (required "region is missing: name this release's region, like --set region=eu" $values.region) }}
{{- $_ := set $own "http" "0.0.0.0:8080" }}
{{- $_ := set $own "admin" "0.0.0.0:7080" }}
{{- $_ := set $own "admin-credentials-file" "/run/likewise/credentials/credentials" }}
{{- if $secrets.adminTls }}
  {{- $_ := set $own "admin-tls-cert-file" "/run/likewise/admin-tls/tls.crt" }}
  {{- $_ := set $own "admin-tls-key-file" "/run/likewise/admin-tls/tls.key" }}
{{- end }}
{{- if $secrets.tls }}
  {{- $_ := set $own "tls-cert-file" "/run/likewise/tls/tls.crt" }}
  {{- $_ := set $own "tls-key-file" "/run/likewise/tls/tls.key" }}
{{- end }}
{{- range $name, $value := $values.settings }}
  {{- if hasPrefix "admin-tls-" $name }}
    {{- fail (printf "settings.%s: set secrets.adminTls or certManager.admin.enabled instead, so that the probes use TLS too" $name) }}
  {{- end }}
  {{- if hasKey $own $name }}
    {{- fail (printf "settings.%s: the chart sets it itself, see values.yaml" $name) }}
  {{- end }}
  {{- $_ := set $own $name (include "likewise.settingValues" (dict "name" $name "value" $value) | fromJsonArray) }}
{{- end }}
{{- $auth := toString $own.auth }}
{{- $keysUrl := get $values.settings "jwt-jwks-url" | default (and (get $own "jwt-audience") (get $values.settings "jwt-issuer")) }}
{{- $fetchesKeys := regexMatch "^https?://" (toString $keysUrl) }}
{{- if and $fetchesKeys (not (hasKey $own "data")) (not (hasKey $own "jwt-cache-file")) }}
  {{- $_ := set $own "jwt-cache-file" "/tmp/provider-keys" }}
{{- end }}
{{- if and (contains "jwt" $auth) (not $fetchesKeys) (not (hasKey $own "jwt-secret-file")) (not (hasKey $own "jwt-jwks-file")) }}
  {{- $_ := set $own "jwt-secret-file" "/run/likewise/access/jwt.secret" }}
{{- end }}
{{- if and (get $own "jwt-jwks-file") (not (get $own "jwt-audience")) }}
  {{- fail "settings.jwt-jwks-file needs settings.jwt-audience: the aud claim of the tokens that are meant for Likewise" }}
{{- end }}
{{- if and (contains "visitor" $auth) (not (hasKey $own "visitor-key-file")) }}
  {{- $_ := set $own "visitor-key-file" "/run/likewise/access/visitor.key" }}
{{- end }}
{{- range $name, $value := $own }}
  {{- range kindIs "slice" $value | ternary $value (list $value) }}
- {{ printf "--%s=%s" $name . | quote }}
  {{- end }}
{{- end }}
{{- end }}

{{/* The .value of the setting .name, as a JSON array of the strings from which the process gets exactly that value. */}}
{{- define "likewise.settingValues" -}}
{{- $booleans := list "access-log" "chaos" "insecure" "jwt-allow-anonymous" "private-reads" }}
{{- $numbers := list "connections-max" "disk-free-percent-min" "duplicate-posts" "log-retention-bytes" "memory-budget" "rate-address" "rate-comments" "rate-new-posts" "rate-user" "rate-views" "rate-visitors" "shards" "spread" "visitor-work-bits" "writers" }}
{{- $texts := list }}
{{- range kindIs "slice" .value | ternary (.value | default (list "")) (list .value) }}
  {{- if kindIs "string" . }}
    {{- /* Kubernetes expands $(NAME) and $$ in arguments. */}}
    {{- $texts = append $texts (replace "$" "$$" . | replace "$$(POD)" "$(POD)") }}
  {{- else if or (kindIs "int64" .) (and (kindIs "bool" .) (has $.name $booleans)) (and (kindIs "float64" .) (has $.name $numbers)) }}
    {{- /* Without toJson, a million would become 1e+06. Only --set makes an int64, which is exact. */}}
    {{- $texts = append $texts (toJson .) }}
  {{- else if not (kindIs "invalid" .) }}
    {{- fail (printf "settings.%s: YAML has read this value as %s (expected: the value in quotes, or --set-string)" $.name (toJson .)) }}
  {{- end }}
{{- end }}
{{- toJson $texts }}
{{- end }}
