{{/* Selects the nodes or the gateways of this release. */}}
{{- define "likewise.selector" -}}
app.kubernetes.io/name: likewise
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "likewise.labels" -}}
{{ include "likewise.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{/* POD.<this> is the name of a pod inside Kubernetes. */}}
{{- define "likewise.podDomain" -}}
{{ .Release.Name }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* What the pods of nodes, of gateways and of the test have in common. */}}
{{- define "likewise.pod" -}}
# Otherwise the pod gets variables named after the services, and they look like settings.
enableServiceLinks: false
automountServiceAccountToken: false
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . | quote }}
  {{- end }}
{{- end }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- end }}

{{- define "likewise.container" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: {drop: [ALL]}
{{- end }}

{{/* The settings of a node, as a list of arguments. */}}
{{- define "likewise.nodeSettings" -}}
{{- $peers := .Values.peers }}
{{- if gt (int .Values.replicas) 1 }}
  {{- /* At most three siblings, so that a fourth pod does not restart the others. */}}
  {{- range until (int (min .Values.replicas 3)) }}
    {{- $peers = append $peers (printf "%s-%d.%s:9080" $.Release.Name . (include "likewise.podDomain" $)) }}
  {{- end }}
{{- end }}
{{- $own := dict
  "cluster" .Values.cluster
  "name" "$(POD)"
  "bootstrap" .Values.bootstrap
  "peer" $peers
  "data" "/data"
  "gossip" "0.0.0.0:9080"
  "advertise-gossip" (printf "$(POD).%s:9080" (.Values.gossip.domain | default (include "likewise.podDomain" .)))
  "gossip-tls-cert-file" "/run/likewise/link/tls.crt"
  "gossip-tls-key-file" "/run/likewise/link/tls.key"
  "gossip-tls-ca-file" "/run/likewise/link/ca.crt" }}
{{- with .Values.cell }}
  {{- $_ := set $own "cell" . }}
{{- end }}
{{- include "likewise.settings" (dict "Values" .Values "own" $own) }}
{{- end }}

{{/* The settings of a gateway, as a list of arguments. */}}
{{- define "likewise.gatewaySettings" -}}
{{- $urls := list }}
{{- range $cell, $nodes := .Values.gateway.cells }}
  {{- range $nodes }}
    {{- $urls = append $urls (printf "%s=%s" $cell .) }}
  {{- end }}
{{- end }}
{{- /* The name of a Deployment's pod can be too long for this setting. */}}
{{- $own := dict "name" .Release.Name "cell-url" $urls "cell-token-file" "/run/likewise/access/admin.token" }}
{{- include "likewise.settings" (dict "Values" .Values "own" $own) }}
{{- end }}

{{/* Adds to .own the settings that nodes and gateways share, and makes a list of arguments. */}}
{{- define "likewise.settings" -}}
{{- $own := .own }}
{{- $_ := set $own "region" (required "region is missing: name this release's region, like --set region=eu" .Values.region) }}
{{- $_ := set $own "http" "0.0.0.0:8080" }}
{{- $_ := set $own "admin" "0.0.0.0:7080" }}
{{- $_ := set $own "admin-token-file" "/run/likewise/access/admin.token" }}
{{- if .Values.secrets.tls }}
  {{- $_ := set $own "tls-cert-file" "/run/likewise/tls/tls.crt" }}
  {{- $_ := set $own "tls-key-file" "/run/likewise/tls/tls.key" }}
{{- end }}
{{- range $name, $value := .Values.settings }}
  {{- if hasKey $own $name }}
    {{- fail (printf "settings.%s: the chart sets it itself, see values.yaml" $name) }}
  {{- end }}
  {{- $_ := set $own $name $value }}
{{- end }}
{{- $auth := toString $own.auth }}
{{- $keysUrl := get $own "jwt-jwks-url" | default (and (get $own "jwt-audience") (get $own "jwt-issuer")) }}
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
    {{- if not (kindIs "invalid" .) }}
      {{- /* Without toJson, a million would become 1e+06. */}}
- {{ printf "--%s=%s" $name (kindIs "string" . | ternary . (toJson .)) | quote }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}
