{{/*
The metadata and spec of every pod in this chart. Arguments:
  root, component
  values     .Values, in which a job has replaced some
  container  what is specific to the main container
  spec       what is specific to the pod. Its init containers get the image, mounts and limits of the main container
  files      for each directory in /run/likewise, the Secret and those of its keys that the pod may read
*/}}
{{- define "likewise.pod" -}}
{{- $values := .values }}
{{- $image := .root.Values.image }}
{{- $mounts := append (.container.volumeMounts | default list) (dict "name" "tmp" "mountPath" "/tmp") }}
{{- $volumes := list (dict "name" "tmp" "emptyDir" (dict "medium" "Memory" "sizeLimit" "64Mi")) }}
{{- $context := $values.podSecurityContext | default dict }}
{{- if .root.Values.openShift }}
  {{- $context = omit $context "runAsUser" "runAsGroup" "fsGroup" }}
{{- end }}
{{- /* Without fsGroup, the files belong to root's group. */}}
{{- $mode := empty $context.fsGroup | ternary 0444 0440 }}
{{- /* Whole directories, because Kubernetes does not update a file that is mounted with subPath. */}}
{{- range $name, $file := .files }}
  {{- if and $file.secret $file.keys }}
    {{- $items := list }}
    {{- range $file.keys }}
      {{- $items = append $items (dict "key" . "path" .) }}
    {{- end }}
    {{- $volumes = append $volumes (dict "name" $name "secret" (dict "secretName" $file.secret "items" $items "defaultMode" $mode)) }}
    {{- $mounts = append $mounts (dict "name" $name "mountPath" (printf "/run/likewise/%s" $name) "readOnly" true) }}
  {{- end }}
{{- end }}

{{- $reference := printf "%s:%s" $image.repository ($image.tag | default .root.Chart.AppVersion | toString) }}
{{- $shared := dict
  "image" (list $reference $image.digest | compact | join "@")
  "imagePullPolicy" $image.pullPolicy
  "terminationMessagePolicy" "FallbackToLogsOnError"
  "securityContext" $values.securityContext
  "resources" $values.resources
  "volumeMounts" (concat $mounts ($values.extraVolumeMounts | default list)) }}
{{- $containers := list }}
{{- range prepend (.spec.initContainers | default list) .container }}
  {{- $lists := dict
    "env" (concat (.env | default list) ($values.extraEnv | default list))
    "envFrom" (concat (.envFrom | default list) ($values.extraEnvFrom | default list)) }}
  {{- $containers = append $containers (include "likewise.withoutEmpty" (merge $lists $shared (omit . "env" "envFrom" "volumeMounts")) | fromYaml) }}
{{- end }}

{{- $pullSecrets := list }}
{{- range $image.pullSecrets }}
  {{- $pullSecrets = append $pullSecrets (dict "name" .) }}
{{- end }}
{{- $account := eq .component "backup" | ternary .root.Values.backup.serviceAccount .root.Values.serviceAccount }}
{{- /* Service links are variables named after the services, and they would look like settings. */}}
{{- $spec := dict
  "enableServiceLinks" false
  "serviceAccountName" (include "likewise.serviceAccountName" .)
  "automountServiceAccountToken" $account.automountToken
  "imagePullSecrets" $pullSecrets
  "securityContext" $context
  "priorityClassName" $values.priorityClassName
  "nodeSelector" $values.nodeSelector
  "tolerations" $values.tolerations
  "affinity" (merge (deepCopy ($values.affinity | default dict)) (.spec.affinity | default dict))
  "topologySpreadConstraints" ($values.topologySpreadConstraints | default .spec.topologySpreadConstraints)
  "initContainers" (concat ($values.initContainers | default list) (rest $containers))
  "containers" (prepend ($values.sidecars | default list) (first $containers))
  "volumes" (concat $volumes ($values.extraVolumes | default list)) }}
{{- range $key, $value := merge (deepCopy ($values.extraPodSpec | default dict)) (omit .spec "affinity" "topologySpreadConstraints" "initContainers") }}
  {{- $_ := set $spec $key $value }}
{{- end -}}
metadata:
  labels: {{- include "likewise.labels" (dict "root" .root "component" .component "labels" $values.podLabels) | nindent 4 }}
  annotations: {{- merge (deepCopy ($values.podAnnotations | default dict)) (dict "kubectl.kubernetes.io/default-container" .container.name) | toYaml | nindent 4 }}
spec: {{- include "likewise.withoutEmpty" $spec | nindent 2 }}
{{- end }}

{{- define "likewise.withoutEmpty" -}}
{{- $kept := dict }}
{{- range $key, $value := . }}
  {{- if or $value (kindIs "bool" $value) }}
    {{- $_ := set $kept $key $value }}
  {{- end }}
{{- end }}
{{- toYaml $kept }}
{{- end }}

{{/* The pod of a node or a gateway. Arguments: root, args, and the container and spec of likewise.pod. */}}
{{- define "likewise.serverPod" -}}
{{- $root := .root }}
{{- $component := include "likewise.server" $root }}
{{- $node := eq $component "node" }}
{{- $secrets := include "likewise.secrets" $root | fromYaml }}
{{- $pair := list "tls.crt" "tls.key" }}
{{- $files := dict
  "access" (dict "secret" $secrets.access "keys" (include "likewise.accessKeys" .args | fromJsonArray))
  "credentials" (dict "secret" $secrets.credentials "keys" (list "credentials"))
  "tls" (dict "secret" $secrets.tls "keys" $pair)
  "admin-tls" (dict "secret" $secrets.adminTls "keys" $pair)
  "admin-ca" (dict "secret" $secrets.adminCa "keys" (list "ca.crt")) }}
{{- $ports := list (dict "name" "http" "containerPort" 8080) (dict "name" "admin" "containerPort" 7080) }}
{{- if $node }}
  {{- $_ := set $files "link" (dict "secret" $secrets.link "keys" $pair) }}
  {{- $_ := set $files "link-ca" (dict "secret" $secrets.linkCa "keys" (list "ca.crt")) }}
  {{- $ports = append $ports (dict "name" "gossip" "containerPort" 9080) }}
{{- else }}
  {{- $_ := set $files "gateway" (dict "secret" $secrets.gateway "keys" (list "token")) }}
{{- end }}

{{- $env := list (dict "name" "POD" "valueFrom" (dict "fieldRef" (dict "fieldPath" "metadata.name"))) }}
{{- /* For the commands that `kubectl exec` runs. */}}
{{- if $secrets.adminTls }}
  {{- $host := $node | ternary (printf "$(POD).%s" (include "likewise.podDomain" $root)) "localhost" }}
  {{- $env = append $env (dict "name" "LIKEWISE_ADMIN" "value" (printf "https://%s:7080" $host)) }}
  {{- $env = append $env (dict "name" "LIKEWISE_CA_FILE" "value" "/run/likewise/admin-ca/ca.crt") }}
  {{- if not $secrets.tls }}
    {{- $env = append $env (dict "name" "LIKEWISE_URL" "value" "http://127.0.0.1:8080") }}
  {{- end }}
{{- end }}

{{- $container := merge (dict "name" $component "args" (prepend .args $component) "env" $env "ports" $ports) (.container | default dict) }}
{{- /* With ?for=writes, a region whose disks are all full would serve nothing. `helm test` checks writes. */}}
{{- range $probe, $path := dict "startupProbe" "/healthz" "livenessProbe" "/healthz" "readinessProbe" "/readyz" }}
  {{- with get $root.Values $probe }}
    {{- $request := dict "path" $path "port" "admin" "scheme" (include "likewise.adminScheme" $root | upper) }}
    {{- $_ := set $container $probe (merge (dict "httpGet" $request) .) }}
  {{- end }}
{{- end }}
{{- $_ := set .spec "terminationGracePeriodSeconds" $root.Values.terminationGracePeriodSeconds }}
{{- include "likewise.pod" (dict "root" $root "component" $component "values" $root.Values "container" $container "spec" .spec "files" $files) }}
{{- end }}

{{/* The keys of secrets.access that these arguments name. A pod gets no others. */}}
{{- define "likewise.accessKeys" -}}
{{- $keys := list }}
{{- range . }}
  {{- with regexFind "=/run/likewise/access/.+" . }}
    {{- $keys = append $keys (base .) }}
  {{- end }}
{{- end }}
{{- uniq $keys | toJson }}
{{- end }}

{{/* The pod of a command that calls the admin ports. Arguments: root, component, container, and token, a Secret. */}}
{{- define "likewise.jobPod" -}}
{{- $root := .root }}
{{- /* A sidecar would keep the pod from completing, and rules about other pods are meant for the servers. */}}
{{- $values := omit $root.Values "initContainers" "sidecars" "topologySpreadConstraints" }}
{{- $_ := set $values "affinity" (pick ($root.Values.affinity | default dict) "nodeAffinity") }}
{{- range $key, $value := get $root.Values .component }}
  {{- $_ := set $values $key $value }}
{{- end }}
{{- $authority := (include "likewise.secrets" $root | fromYaml).adminCa }}
{{- $env := list
  (dict "name" "LIKEWISE_ADMIN" "value" (include "likewise.adminUrls" $root))
  (dict "name" "LIKEWISE_ADMIN_TOKEN_FILE" "value" (printf "/run/likewise/%s/token" .component)) }}
{{- if $authority }}
  {{- $env = append $env (dict "name" "LIKEWISE_CA_FILE" "value" "/run/likewise/admin-ca/ca.crt") }}
{{- end }}
{{- $files := dict
  .component (dict "secret" .token "keys" (list "token"))
  "admin-ca" (dict "secret" $authority "keys" (list "ca.crt")) }}
{{- $container := merge (dict "name" .component "env" $env) .container }}
{{- include "likewise.pod" (dict "root" $root "component" .component "values" $values "container" $container "spec" (dict "restartPolicy" "Never") "files" $files) }}
{{- end }}
