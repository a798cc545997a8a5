{{- $selector := include "likewise.selector" (dict "root" .) }}
{{- $service := .Values.service }}
apiVersion: v1
kind: Service
metadata: {{- include "likewise.metadata" (dict "root" . "labels" $service.labels "annotations" $service.annotations) | nindent 2 }}
spec:
  {{- $spec := dict "type" $service.type }}
  {{- if ne $service.type "ClusterIP" }}
    {{- /* Preserves the client's address, which the rate limits need. */}}
    {{- $_ := set $spec "externalTrafficPolicy" "Local" }}
  {{- end }}
  {{- mergeOverwrite $spec ($service.extraSpec | default dict) | toYaml | nindent 2 }}
  selector: {{- $selector | nindent 4 }}
  ports:
    - name: http
      port: {{ $service.port }}
      targetPort: http
      appProtocol: {{ include "likewise.publicScheme" . }}
      {{- with $service.nodePort }}
      nodePort: {{ . }}
      {{- end }}
    {{- with $service.extraPorts }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
---
# Lists every pod, and gives each node a name. Siblings, operators, Prometheus and consumers of events need it.
apiVersion: v1
kind: Service
metadata: {{- include "likewise.metadata" (dict "root" . "name" (include "likewise.headless" .)) | nindent 2 }}
spec:
  clusterIP: None
  # Peers must reach a node before it is ready, because it is not ready until it has contacted one.
  publishNotReadyAddresses: true
  selector: {{- $selector | nindent 4 }}
  ports:
    - {name: admin, port: 7080, targetPort: admin, appProtocol: {{ include "likewise.adminScheme" . }}}
{{- if not .Values.gateway.cells }}
    - {name: http, port: 8080, targetPort: http, appProtocol: {{ include "likewise.publicScheme" . }}}
    - {name: gossip, port: 9080, targetPort: gossip}
{{- if .Values.gossip.domain }}
{{- range until (int .Values.replicas) }}
{{- $pod := printf "%s-%d" (include "likewise.fullname" $) . }}
{{- $annotations := $.Values.gossip.annotations | default dict | toJson | replace "$(POD)" $pod | fromJson }}
{{- $spec := dict "type" $.Values.gossip.serviceType }}
{{- if eq $spec.type "LoadBalancer" }}
  {{- $private := list "10.0.0.0/8" "172.16.0.0/12" "192.168.0.0/16" "100.64.0.0/10" }}
  {{- $_ := set $spec "loadBalancerSourceRanges" ($.Values.gossip.publicFrom | default $private) }}
  {{- if not $.Values.gossip.publicFrom }}
    {{- $annotations = merge $annotations (include "likewise.internalAnnotations" . | fromYaml) }}
  {{- end }}
{{- end }}
---
apiVersion: v1
kind: Service
metadata: {{- include "likewise.metadata" (dict "root" $ "name" (printf "%s-gossip" $pod) "annotations" $annotations) | nindent 2 }}
spec:
  {{- mergeOverwrite $spec ($.Values.gossip.extraSpec | default dict) | toYaml | nindent 2 }}
  publishNotReadyAddresses: true
  selector:
    {{- $selector | nindent 4 }}
    statefulset.kubernetes.io/pod-name: {{ $pod }}
  ports:
    - {name: gossip, port: 9080, targetPort: gossip}
{{- end }}
{{- end }}
{{- end }}
