{{- define "likewise.name" -}}
{{ .Values.nameOverride | default .Chart.Name | trunc 63 | trimSuffix "-" }}
{{- end }}

{{/* Not truncated, because it names the nodes, and two releases must not end up with the same name. */}}
{{- define "likewise.fullname" -}}
{{- $name := include "likewise.name" . }}
{{- $full := .Values.fullnameOverride | default (contains $name .Release.Name | ternary .Release.Name (printf "%s-%s" .Release.Name $name)) }}
{{- if not (regexMatch "^[a-z]([a-z0-9-]{0,28}[a-z0-9])?$" $full) }}
  {{- fail (printf "'%s' cannot name the nodes: set fullnameOverride (expected: a letter, then at most 29 of the characters a-z, 0-9 and '-')" $full) }}
{{- end }}
{{- $full }}
{{- end }}

{{/* The component that serves clients in this release. The other components are backup and test. */}}
{{- define "likewise.server" -}}
{{ empty .Values.gateway.cells | ternary "node" "gateway" }}
{{- end }}

{{/* Selects the pods of .component, by default the nodes or gateways. */}}
{{- define "likewise.selector" -}}
app.kubernetes.io/name: {{ include "likewise.name" .root | quote }}
app.kubernetes.io/instance: {{ .root.Release.Name | quote }}
app.kubernetes.io/component: {{ .component | default (include "likewise.server" .root) }}
{{- end }}

{{/* All labels of .component, including the optional .labels. Nothing can replace a label that is selected. */}}
{{- define "likewise.labels" -}}
{{- $chart := .root.Chart }}
{{- $selected := include "likewise.selector" . | fromYaml }}
{{- /* Network policies recognize the pods of other releases by this label, whatever their names are. */}}
{{- $_ := set $selected "likewise.dev/component" (get $selected "app.kubernetes.io/component") }}
{{- $standard := dict
  "helm.sh/chart" (printf "%s-%s" $chart.Name $chart.Version | replace "+" "_" | trunc 63 | trimSuffix "-")
  "app.kubernetes.io/version" ($chart.AppVersion | replace "+" "_")
  "app.kubernetes.io/managed-by" .root.Release.Service }}
{{- merge $selected (.labels | default dict) (.root.Values.commonLabels | default dict) $standard | toYaml }}
{{- end }}

{{/* The metadata of an object. Optional: .name or .suffix, .component, .labels and .annotations. */}}
{{- define "likewise.metadata" -}}
name: {{ .name | default (list (include "likewise.fullname" .root) .suffix | compact | join "-") | quote }}
namespace: {{ .root.Release.Namespace | quote }}
labels: {{- include "likewise.labels" . | nindent 2 }}
{{- with merge dict (.annotations | default dict) (.root.Values.commonAnnotations | default dict) }}
annotations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* The service that lists every pod, and is the only one with the admin port. */}}
{{- define "likewise.headless" -}}
{{ include "likewise.fullname" . }}-{{ empty .Values.gateway.cells | ternary "nodes" "admin" }}
{{- end }}

{{/* The DNS name of that service. A node's name is POD.<this>. */}}
{{- define "likewise.podDomain" -}}
{{ include "likewise.headless" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* .Values.secrets, with the Secrets that cert-manager writes and the defaults of the authorities. */}}
{{- define "likewise.secrets" -}}
{{- $secrets := deepCopy .Values.secrets }}
{{- range $port, $key := dict "link" "link" "admin" "adminTls" "public" "tls" }}
  {{- if (get $.Values.certManager $port).enabled }}
    {{- $_ := set $secrets $key (printf "%s-%s-tls" (include "likewise.fullname" $) $port) }}
  {{- end }}
{{- end }}
{{- $_ := set $secrets "linkCa" ($secrets.linkCa | default $secrets.link) }}
{{- $_ := set $secrets "adminCa" ($secrets.adminCa | default $secrets.adminTls) }}
{{- toYaml $secrets }}
{{- end }}

{{- define "likewise.adminScheme" -}}
{{ empty (include "likewise.secrets" . | fromYaml).adminTls | ternary "http" "https" }}
{{- end }}

{{- define "likewise.publicScheme" -}}
{{ empty (include "likewise.secrets" . | fromYaml).tls | ternary "http" "https" }}
{{- end }}

{{/* The admin URL of each node, or one for all gateways, separated by commas. */}}
{{- define "likewise.adminUrls" -}}
{{- $scheme := include "likewise.adminScheme" . }}
{{- $domain := include "likewise.podDomain" . }}
{{- if .Values.gateway.cells }}
  {{- printf "%s://%s:7080" $scheme $domain }}
{{- else }}
  {{- range until (int .Values.replicas) }}
    {{- if . }},{{ end }}{{ printf "%s://%s-%d.%s:7080" $scheme (include "likewise.fullname" $) . $domain }}
  {{- end }}
{{- end }}
{{- end }}

{{/* The service account of .component. Backups have their own, because it may grant access to the bucket. */}}
{{- define "likewise.serviceAccountName" -}}
{{- $backup := eq .component "backup" }}
{{- $account := $backup | ternary .root.Values.backup.serviceAccount .root.Values.serviceAccount }}
{{- $own := printf "%s%s" (include "likewise.fullname" .root) ($backup | ternary "-backup" "") }}
{{- $account.name | default ($account.create | ternary $own "default") }}
{{- end }}

{{/* The options with which a command reaches the bucket, as a list. */}}
{{- define "likewise.s3Options" -}}
{{- $s3 := .Values.backup.s3 }}
{{- list
  (and $s3.endpoint (printf "--s3-endpoint=%s" $s3.endpoint))
  (and $s3.region (printf "--s3-region=%s" $s3.region))
  (and $s3.pathStyle "--s3-path-style") | compact | toJson }}
{{- end }}

{{/* Kubernetes has no field for an internal load balancer. Each cloud ignores the annotations of the others. */}}
{{- define "likewise.internalAnnotations" -}}
service.beta.kubernetes.io/aws-load-balancer-internal: "true"
service.beta.kubernetes.io/aws-load-balancer-scheme: internal
service.beta.kubernetes.io/azure-load-balancer-internal: "true"
networking.gke.io/load-balancer-type: Internal
networking.gke.io/internal-load-balancer-allow-global-access: "true"
service.beta.kubernetes.io/oci-load-balancer-internal: "true"
service.beta.kubernetes.io/openstack-internal-load-balancer: "true"
service.beta.kubernetes.io/alibaba-cloud-loadbalancer-address-type: intranet
{{- end }}
