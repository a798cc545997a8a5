# One release is one region. With cells, it is one region of one cell, or the gateways of one region.
# No value founds a cluster: that is one manual step, which Helm prints after the installation.
# docs/how-to/operate/kubernetes.md has the steps, and docs/reference/helm.md the details.

# Neither can change once the volumes exist. The certificate in secrets.link names spiffe://CLUSTER/REGION.
cluster: prod
region: ""

# The cell of these nodes. Leave it empty without cells. Cells and gateways are a preview (docs/concepts/cells.md).
cell: ""

gateway:
  # With cells here, this release has gateways and no nodes. Name the admin ports of each cell's nodes, as
  # cells/gateway.yaml does. An address without a scheme uses https if this release has admin TLS.
  # Gateways ignore replicas, peers, gossip, data, backup, restore and everything about links.
  cells: {}
  # Kubernetes keeps the number of gateways between the two limits, for which it needs its metrics server.
  # Without autoscaling, there are minReplicas.
  autoscaling: true
  minReplicas: 2
  maxReplicas: 10
  # Of resources.requests.cpu. The viewers of a gateway that stops need room at the others.
  cpuPercent: 60

# With three nodes, each tap still reaches two disks while one pod is replaced. Retire the replica of a pod that you
# remove permanently.
replicas: 3

# The gossip address of a node in every other region, like likewise-0.us.internal.example:9080. The chart adds this one's.
peers: []

image:
  # Where you have pushed the image of `packaging/build image`.
  repository: likewise
  # Default: the chart's appVersion.
  tag: ""
  # Like sha256:4f53…. It takes precedence over the tag.
  digest: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Names of existing Secrets. The chart creates none, because all regions must have the same keys and authority.
# A pod gets only the keys that it uses, and follows changes to them without a restart.
secrets:
  # Mounted at /run/likewise/access: jwt.secret for auth jwt, visitor.key for auth visitor, and any other key that a
  # setting names there. With an identity provider (settings.jwt-issuer and jwt-audience), jwt.secret is not needed.
  access: likewise-access
  # The key `credentials`: who may use the admin port, as `likewise credential` writes it. It holds only hashes.
  credentials: likewise-credentials

  # Each of these four has the key `token`, and only its user gets it.
  # For gateways, with the role gateway.
  gateway: likewise-gateway-token
  # For the ServiceMonitor, with the role metrics.
  metrics: likewise-metrics-token
  # For `helm test`, with the role operator.
  operator: likewise-operator-token
  # For the CronJob, with the role backup.
  backup: likewise-backup-token
  # The variables with which backups and restores reach the bucket: AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
  s3: ""

  # For the links between nodes: tls.crt, tls.key and ca.crt.
  link: likewise-link
  # Turns on TLS for the admin port: tls.crt, tls.key and ca.crt. The certificate of nodes names
  # NAME-nodes.NAMESPACE.svc.cluster.local and *.NAME-nodes.NAMESPACE.svc.cluster.local. That of gateways names
  # NAME-admin.NAMESPACE.svc.cluster.local and localhost. Do not share one, or a gateway could pose as a node.
  adminTls: ""
  # Turns on TLS for the public port: tls.crt and tls.key. If an ingress does TLS instead, set trusted-proxies.
  tls: ""
  # Take ca.crt from these instead of link and adminTls, such as a bundle with the old and the new authority.
  # Gateways also verify their cells with adminCa.
  linkCa: ""
  adminCa: ""

# Certificates from cert-manager, in place of secrets.link, secrets.adminTls and secrets.tls.
certManager:
  # Like {name: likewise, kind: ClusterIssuer}. Each certificate can have its own instead.
  issuerRef: {}
  # All regions need the same authority. Whoever can get a certificate from it can join the cluster.
  link:
    enabled: false
    issuerRef: {}
    # Replaces fields of the Certificate's spec, like {duration: 720h}.
    extraSpec: {}
  admin:
    enabled: false
    issuerRef: {}
    # In addition to the names inside Kubernetes and localhost.
    dnsNames: []
    extraSpec: {}
  public:
    enabled: false
    issuerRef: {}
    # Default: the names of the service.
    dnsNames: []
    extraSpec: {}

# Any setting of docs/reference/configuration.md that the chart does not set itself. A list repeats the setting, and null removes
# it. Put quotes around a text that YAML would read as a number or a boolean, like "off". $(POD) stands for the pod's name.
settings:
  # Add those that you use: comments, relations, sample, trending, viewers. Give every release the same list.
  features: [likes]
  # jwt for your own sign-in, visitor for a page without accounts (docs/how-to/integrate/visitors.md), or "jwt,visitor".
  auth: jwt
  # Time for services and ingresses to learn that a pod stops. The node still responds meanwhile.
  drain-notice: 10s
  # jwt-issuer: https://login.example/realms/shop
  # jwt-audience: likewise
  # The public URL of this region, never one that regions share. Clients cannot discover the region without it.
  # advertise-http: https://eu.likes.example
  # cors-origins: [https://blog.example]
  # trusted-proxies: [10.0.0.0/8]

# The service for clients.
service:
  type: ClusterIP
  port: 8080
  # 0 lets Kubernetes choose.
  nodePort: 0
  labels: {}
  annotations: {}
  # Like [{name: redis, port: 6379}], with settings.redis.
  extraPorts: []
  # Further fields of the spec, like loadBalancerSourceRanges.
  extraSpec: {}

gossip:
  # Set it if other regions are outside this Kubernetes cluster. Each pod then gets a service of its own, because a peer
  # connects to a specific node. Point the DNS name POD.DOMAIN at that service.
  domain: ""
  serviceType: LoadBalancer
  # The load balancers are internal, and admit private addresses. To gossip over the internet instead, list the
  # addresses from which all regions connect, like [192.0.2.0/28].
  publicFrom: []
  # $(POD) stands for the pod's name, as in external-dns.alpha.kubernetes.io/hostname: $(POD).eu.likewise.example.
  annotations: {}
  extraSpec: {}

# The DNS domain of this Kubernetes cluster.
clusterDomain: cluster.local

# Kubernetes cannot change these after the installation. An empty class is the default class.
data:
  size: 20Gi
  storageClass: ""
  labels: {}
  annotations: {}

# A CronJob that runs `likewise backup` (docs/how-to/operate/backup-restore.md).
backup:
  enabled: false
  # s3://BUCKET/PREFIX, or a directory in backup.extraVolumeMounts. All releases can share it.
  to: ""
  s3: {endpoint: "", region: "", pathStyle: false}
  schedule: "17 2 * * *"
  # Default: that of the Kubernetes control plane.
  timeZone: ""
  # LikewiseBackupOld fires if the newest backup is older. Use one and a half times the interval of the schedule.
  ageLimit: 36h
  # Each new backup expires after this time, and a later one then deletes it. Write months as days. Empty keeps all.
  keep: 7d
  suspend: false
  backoffLimit: 4
  # A job that cannot finish would otherwise block all later ones.
  activeDeadlineSeconds: 43200
  successfulJobsHistoryLimit: 3
  failedJobsHistoryLimit: 3
  # Separate from that of the nodes, so that only the job can be granted access to the bucket.
  serviceAccount: {create: true, name: "", annotations: {}, automountToken: false}
  resources:
    requests: {cpu: 100m, memory: 256Mi}
    limits: {memory: 768Mi}

# Starts a new cluster from a backup on empty volumes, with backup.s3 and secrets.s3. Unset it when the nodes are ready.
restore:
  # One backup of this release, like s3://BUCKET/PREFIX/FOLDER/TIME-POD.
  from: ""

# The pod of `helm test`, which runs `likewise status`.
test:
  enabled: true
  resources:
    requests: {cpu: 50m, memory: 128Mi}
    limits: {memory: 256Mi}

# For the Prometheus Operator.
serviceMonitor:
  enabled: false
  # The labels by which your Prometheus selects it, like {release: kube-prometheus-stack}.
  labels: {}
  # Default: those of Prometheus.
  interval: ""
  scrapeTimeout: ""
  relabelings: []
  metricRelabelings: []

# The alerts in rules/. They cover all releases that a Prometheus scrapes, so enable them in only one.
prometheusRule:
  enabled: false
  labels: {}
  # Added to each alert, like {team: social}.
  alertLabels: {}
  # The address of your copy of the repository, with a trailing slash. Default: alerts link to a running node.
  runbookUrlPrefix: ""
  # Names of alerts.
  disabled: []
  # Like {LikewiseNodeDown: {for: 5m, labels: {severity: critical}}}.
  overrides: {}

networkPolicy:
  enabled: false
  # Who may reach the public port, as in the `from` of a NetworkPolicy. Empty admits everyone.
  httpFrom: []
  # Who may reach the admin port, besides this release's jobs and, for nodes, the namespace's nodes and gateways.
  # List Prometheus, consumers of the feed, and an application that erases accounts with the role privacy.
  adminFrom: []
  #  - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}
  #    podSelector: {matchLabels: {app.kubernetes.io/name: prometheus}}
  # Who may reach the gossip port, besides the namespace's nodes. Empty admits everyone; links still need a certificate.
  gossipFrom: []
  # Whole rules, such as one for the Redis port.
  extraIngress: []
  # Allows only DNS, the namespace's nodes, and the rules below.
  restrictEgress: false
  # For other regions, the identity provider, filter-url and the collector of traces.
  extraEgress: []
  # For the bucket.
  backupEgress: []

# A node sizes its heap and caches to the memory limit. It needs at least 512Mi.
resources:
  requests: {cpu: "1", memory: 2Gi}
  limits: {memory: 2Gi}

# Two copies of a tap help only if they do not fail together. Disable both to try the chart on one machine.
spread:
  # The machines need the label topology.kubernetes.io/zone.
  zones: true
  machines: true

# Time for a restarted node to catch up with its siblings before an update stops the next node.
minReadySeconds: 30

# Time to finish in-flight requests and notify peers. It must exceed drain-notice plus 1.5 times drain-timeout.
terminationGracePeriodSeconds: 60
# Default: one pod at a time.
updateStrategy: {}
# Two of three nodes stay, so each tap still reaches two disks.
podDisruptionBudget: {enabled: true, maxUnavailable: 1}

# The chart adds the request, and null removes a probe. A store with a long log takes time to open.
startupProbe: {periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 150}
livenessProbe: {periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 3}
readinessProbe: {periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 2}

# Objects are named RELEASE-likewise, or RELEASE if that contains "likewise". The name has at most 30 characters, and
# cannot change once the volumes exist.
nameOverride: ""
fullnameOverride: ""
# For all objects. Pods get the labels too.
commonLabels: {}
commonAnnotations: {}
# For the StatefulSet or Deployment.
workloadAnnotations: {}
# Further objects, such as an Ingress or an ExternalSecret. They are rendered as templates.
extraObjects: []

# Likewise does not call the Kubernetes API.
serviceAccount: {create: true, name: "", annotations: {}, automountToken: false}

# Omits runAsUser, runAsGroup and fsGroup, which OpenShift assigns. Unlike null, this also works in a parent chart.
openShift: false

# The remaining values apply to every pod. The same key under `backup` or `test` replaces the value for that pod.
podLabels: {}
podAnnotations: {}
priorityClassName: ""
nodeSelector: {}
tolerations: []
# These two meet the "restricted" Pod Security Standard. null removes a field or the whole context.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: {drop: [ALL]}
# Like [{name: OTEL_EXPORTER_OTLP_ENDPOINT, value: "http://collector:4318"}].
extraEnv: []
extraEnvFrom: []
extraVolumes: []
extraVolumeMounts: []
# Further fields of the pod's spec, like dnsConfig, hostAliases or runtimeClassName.
extraPodSpec: {}
# podAntiAffinity replaces the rule of spread.machines. `backup` and `test` inherit only nodeAffinity.
affinity: {}

# `backup` and `test` accept these too, but do not inherit them.
# Replaces the constraints of `spread`.
topologySpreadConstraints: []
initContainers: []
sidecars: []
