{{- if and .Values.test.enabled (include "likewise.adminUrls" .) }}
{{- /* A pod has one readiness probe, and that one is for reads. `likewise status` also fails if writes are rejected. */}}
{{- $pod := include "likewise.jobPod" (dict "root" . "component" "test" "token" .Values.secrets.operator "container" (dict "args" (list "status"))) | fromYaml }}
{{- $annotations := merge (dict "helm.sh/hook" "test") ($pod.metadata.annotations | default dict) }}
apiVersion: v1
kind: Pod
metadata: {{- include "likewise.metadata" (dict "root" . "suffix" "test" "component" "test" "labels" $pod.metadata.labels "annotations" $annotations) | nindent 2 }}
spec: {{- toYaml $pod.spec | nindent 2 }}
{{- end }}
