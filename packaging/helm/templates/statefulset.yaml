{{- if not .Values.gateway.cells }}
{{- $self := dict "root" . }}
{{- $selector := dict "matchLabels" (include "likewise.selector" $self | fromYaml) }}
{{- $spec := dict }}
{{- if .Values.spread.zones }}
  {{- $_ := set $spec "topologySpreadConstraints" (list (dict "topologyKey" "topology.kubernetes.io/zone" "maxSkew" 1 "whenUnsatisfiable" "DoNotSchedule" "labelSelector" $selector)) }}
{{- end }}
{{- if and .Values.spread.machines (not (.Values.affinity | default dict).podAntiAffinity) }}
  {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $selector }}
  {{- $_ := set $spec "affinity" (dict "podAntiAffinity" (dict "requiredDuringSchedulingIgnoredDuringExecution" (list $term))) }}
{{- end }}
{{- $_ := set $spec "initContainers" (list (include (empty .Values.restore.from | ternary "likewise.init" "likewise.restore") . | fromYaml)) }}
{{- $container := dict "volumeMounts" (list (dict "name" "data" "mountPath" "/data")) }}
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "likewise.metadata" (dict "root" . "annotations" .Values.workloadAnnotations) | nindent 2 }}
spec:
  serviceName: {{ include "likewise.headless" . }}
  replicas: {{ .Values.replicas }}
  # An empty node is not ready until it has contacted a peer, so no pod may wait for another one to start.
  # Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  minReadySeconds: {{ .Values.minReadySeconds }}
  {{- with .Values.updateStrategy }}
  updateStrategy: {{- toYaml . | nindent 4 }}
  {{- end }}
  selector: {{- toYaml $selector | nindent 4 }}
  template:
    {{- include "likewise.serverPod" (dict "root" . "args" (include "likewise.nodeSettings" . | fromYamlArray) "container" $container "spec" $spec) | nindent 4 }}
  volumeClaimTemplates:
    # Without commonLabels and commonAnnotations, because Kubernetes rejects an upgrade that changes these.
    - metadata:
        name: data
        labels: {{ toJson (.Values.data.labels | default dict) }}
        annotations: {{ toJson (.Values.data.annotations | default dict) }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.data.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.data.size }}}
{{- end }}
