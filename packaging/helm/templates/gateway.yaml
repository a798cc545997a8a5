{{- if .Values.gateway.cells }}
{{- if .Values.cell }}
  {{- fail "cell and gateway.cells are both set (expected: one release for the nodes, and another for the gateways)" }}
{{- end }}
{{- if and .Values.gateway.autoscaling (gt (int .Values.gateway.minReplicas) (int .Values.gateway.maxReplicas)) }}
  {{- fail "gateway.minReplicas (expected: at most gateway.maxReplicas)" }}
{{- end }}
{{- $self := dict "root" . }}
{{- $selector := dict "matchLabels" (include "likewise.selector" $self | fromYaml) }}
{{- /* Only a preference: a gateway holds no data, so another one in the same place is better than none. */}}
{{- $constraints := list }}
{{- range $key, $wanted := dict "topology.kubernetes.io/zone" .Values.spread.zones "kubernetes.io/hostname" .Values.spread.machines }}
  {{- if $wanted }}
    {{- $constraints = append $constraints (dict "topologyKey" $key "maxSkew" 1 "whenUnsatisfiable" "ScheduleAnyway" "labelSelector" $selector) }}
  {{- end }}
{{- end }}
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "likewise.metadata" (dict "root" . "annotations" .Values.workloadAnnotations) | nindent 2 }}
spec:
  {{- /* An autoscaler owns this number, and each upgrade would reset it. */}}
  {{- if not .Values.gateway.autoscaling }}
  replicas: {{ .Values.gateway.minReplicas }}
  {{- end }}
  minReadySeconds: {{ .Values.minReadySeconds }}
  {{- /* Replace one gateway at a time, and start the new one first, so that its viewers can reconnect. */}}
  strategy: {{- .Values.updateStrategy | default (dict "rollingUpdate" (dict "maxSurge" 1 "maxUnavailable" 0)) | toYaml | nindent 4 }}
  selector: {{- toYaml $selector | nindent 4 }}
  template:
    {{- include "likewise.serverPod" (dict "root" . "args" (include "likewise.gatewaySettings" . | fromYamlArray) "spec" (dict "topologySpreadConstraints" $constraints)) | nindent 4 }}
{{- if .Values.gateway.autoscaling }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {{- include "likewise.metadata" $self | nindent 2 }}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: {{ include "likewise.fullname" . | quote }}}
  minReplicas: {{ .Values.gateway.minReplicas }}
  maxReplicas: {{ .Values.gateway.maxReplicas }}
  metrics:
    - type: Resource
      resource:
        name: cpu
        target: {type: Utilization, averageUtilization: {{ .Values.gateway.cpuPercent }}}
  behavior:
    # Each gateway that stops sends its viewers to the others, so only one stops at a time.
    scaleDown:
      stabilizationWindowSeconds: 600
      policies: [{type: Pods, value: 1, periodSeconds: 120}]
{{- end }}
{{- end }}
