{{- $monitor := .Values.serviceMonitor }}
{{- if $monitor.enabled }}
{{- $secrets := include "likewise.secrets" . | fromYaml }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: {{- include "likewise.metadata" (dict "root" . "labels" $monitor.labels) | nindent 2 }}
spec:
  selector:
    matchLabels: {{- include "likewise.selector" (dict "root" .) | nindent 6 }}
  endpoints:
    # Only the headless service has this port, so each pod is scraped once.
    - port: admin
      path: /metrics
      scheme: {{ include "likewise.adminScheme" . }}
      {{- with $monitor.interval }}
      interval: {{ . }}
      {{- end }}
      {{- with $monitor.scrapeTimeout }}
      scrapeTimeout: {{ . }}
      {{- end }}
      authorization:
        credentials: {name: {{ quote $secrets.metrics }}, key: token}
      {{- if $secrets.adminTls }}
      tlsConfig:
        # Prometheus connects to the pod's IP address, which no certificate has.
        serverName: {{ include "likewise.podDomain" . }}
        ca:
          secret: {name: {{ quote $secrets.adminCa }}, key: ca.crt}
      {{- end }}
      relabelings:
        # The alerts expect "likewise" in the job, and one job for all gateways of an installation.
        - action: replace
          targetLabel: job
          replacement: likewise-{{ .Values.cluster }}{{ if .Values.gateway.cells }}-gateways{{ end }}
        # The default is the IP address, with which each restart would look like a new node.
        - action: replace
          targetLabel: instance
          sourceLabels: [__meta_kubernetes_pod_name, __meta_kubernetes_namespace]
          separator: "."
        {{- with $monitor.relabelings }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with $monitor.metricRelabelings }}
      metricRelabelings: {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
