# Turns on every part of the chart, for the checks that only render it.
region: eu
commonLabels: {team: social, app.kubernetes.io/instance: must-not-win}
commonAnnotations: {owner: social}
workloadAnnotations: {note: workload}
podLabels: {tier: likes}
podAnnotations: {note: pod}
image: {tag: "1", digest: "sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef", pullSecrets: [pull]}
priorityClassName: system-cluster-critical
nodeSelector: {pool: likes}
tolerations: [{key: pool, operator: Exists}]
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/arch, operator: In, values: [amd64]}]}]
extraEnv: [{name: OTEL_SERVICE_NAME, value: likes}]
extraEnvFrom: [{configMapRef: {name: tracing}}]
extraVolumes: [{name: extra, emptyDir: {}}]
extraVolumeMounts: [{name: extra, mountPath: /extra}]
extraPodSpec: {dnsConfig: {options: [{name: ndots, value: "2"}]}}
initContainers:
  - name: first
    image: other
    securityContext: &restricted {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
sidecars: [{name: sidecar, image: other, securityContext: *restricted}]
extraObjects:
  - apiVersion: v1
    kind: ConfigMap
    metadata: {name: '{{ include "likewise.fullname" . }}-extra', labels: {team: social}, annotations: {owner: social}}
serviceAccount: {annotations: {role: server}}
service:
  type: LoadBalancer
  extraPorts: [{name: redis, port: 6379}]
  extraSpec: {loadBalancerSourceRanges: [192.0.2.0/24]}
gossip: {domain: eu.example, annotations: {hostname: $(POD).eu.example}}
secrets: {s3: bucket}
backup:
  enabled: true
  to: s3://cold/likes
  timeZone: Etc/UTC
  serviceAccount: {annotations: {role: backup}}
certManager:
  issuerRef: {name: private, kind: ClusterIssuer}
  link: {enabled: true, extraSpec: {duration: 720h}}
  admin: {enabled: true}
  public: {enabled: true, issuerRef: {name: public}, dnsNames: [eu.likes.example]}
serviceMonitor: {enabled: true, interval: 15s, labels: {release: prometheus}}
prometheusRule:
  enabled: true
  alertLabels: {team: social}
  runbookUrlPrefix: https://git.example/
  disabled: [LikewiseRegionDown]
  overrides: {LikewiseNodeDown: {for: 7m, labels: {severity: critical}}}
networkPolicy:
  enabled: true
  adminFrom: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}]
  gossipFrom: [{ipBlock: {cidr: 192.0.2.0/24}}]
  extraIngress: [{ports: [{port: 6379}]}]
  restrictEgress: true
  extraEgress: [{to: [{ipBlock: {cidr: 192.0.2.0/24}}]}]
  backupEgress: [{ports: [{port: 443}]}]
