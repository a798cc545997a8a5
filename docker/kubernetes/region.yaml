# One region of three nodes. Replace REGION, the domain likewise.example and the names of the other regions. Apply this
# file in each region's own Kubernetes cluster.
#
#   sed 's/REGION/eu/g' docker/kubernetes/region.yaml | kubectl apply -f -
#
# Needs two secrets: likewise-link (tls.crt, tls.key, ca.crt) and likewise-access (jwt.secret, admin.token). The
# certificate names spiffe://prod/REGION, see docs/security.md.
# The first start of the whole cluster needs LIKEWISE_FOUND=true in one region or in all. Remove it afterwards.
# Otherwise two regions that lose their volumes at once, and reach no other region, would start a new cluster.
# If an ingress is in front of the service likewise, set LIKEWISE_TRUSTED_PROXIES, see docs/load-balancers.md.
apiVersion: v1
kind: Service
metadata:
  name: likewise
  labels: {app.kubernetes.io/name: likewise}
spec:
  selector: {app.kubernetes.io/name: likewise}
  ports:
    - {name: http, port: 8080, targetPort: http}
---
# Gives each pod a name inside Kubernetes, such as likewise-0.likewise-nodes. Operators and consumers of events need it.
apiVersion: v1
kind: Service
metadata:
  name: likewise-nodes
  labels: {app.kubernetes.io/name: likewise}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: likewise}
  ports:
    - {name: http, port: 8080, targetPort: http}
    - {name: admin, port: 7080, targetPort: admin}
---
# Each pod has its own service for links, because a peer connects to one certain node. Point the DNS name
# likewise-0.REGION.likewise.example at this service, and do the same for the next two. All regions must reach them.
apiVersion: v1
kind: Service
metadata:
  name: likewise-0-gossip
  labels: {app.kubernetes.io/name: likewise}
spec:
  type: LoadBalancer
  # Peers must reach a node before it is ready, because it may join through a peer that connects to it.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: likewise, statefulset.kubernetes.io/pod-name: likewise-0}
  ports:
    - {name: gossip, port: 9080, targetPort: gossip}
---
apiVersion: v1
kind: Service
metadata:
  name: likewise-1-gossip
  labels: {app.kubernetes.io/name: likewise}
spec:
  type: LoadBalancer
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: likewise, statefulset.kubernetes.io/pod-name: likewise-1}
  ports:
    - {name: gossip, port: 9080, targetPort: gossip}
---
apiVersion: v1
kind: Service
metadata:
  name: likewise-2-gossip
  labels: {app.kubernetes.io/name: likewise}
spec:
  type: LoadBalancer
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: likewise, statefulset.kubernetes.io/pod-name: likewise-2}
  ports:
    - {name: gossip, port: 9080, targetPort: gossip}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: likewise
spec:
  # Two of three nodes stay, so each tap still reaches two disks.
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: likewise}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: likewise
  labels: {app.kubernetes.io/name: likewise}
spec:
  serviceName: likewise-nodes
  # A further pod needs its own service for links. Retire the replica of a pod that you remove for good.
  replicas: 3
  # An empty node is not ready before it has met a peer, so no pod may wait for another one to start.
  # Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  # Time for a restarted node to catch up with its siblings before an update stops the next node.
  minReadySeconds: 30
  selector:
    matchLabels: {app.kubernetes.io/name: likewise}
  template:
    metadata:
      labels: {app.kubernetes.io/name: likewise}
      annotations:
        # The scraper must send the admin port's token, see docker/prometheus/prometheus.yml.
        prometheus.io/scrape: "true"
        prometheus.io/port: "7080"
    spec:
      # Otherwise the pod gets variables named after the services, and they look like settings.
      enableServiceLinks: false
      # Time for the node to answer running taps and tell its peers before it stops.
      terminationGracePeriodSeconds: 60
      # Two copies of a tap help only if they do not fail together. The machines need the label of their zone.
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: {app.kubernetes.io/name: likewise}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: likewise}
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: node
          image: likewise
          args:
            - node
            - --auth=jwt
            - --jwt-secret-file=/run/likewise/access/jwt.secret
            - --admin-token-file=/run/likewise/access/admin.token
            - --gossip-tls-cert-file=/run/likewise/link/tls.crt
            - --gossip-tls-key-file=/run/likewise/link/tls.key
            - --gossip-tls-ca-file=/run/likewise/link/ca.crt
            - --advertise-http=https://REGION.likewise.example
            - --advertise-gossip=$(LIKEWISE_NAME).REGION.likewise.example:9080
            # Time for services and ingresses to learn that this pod stops. The node still answers meanwhile.
            - --drain-notice=10s
            # One node of each region, and all siblings. These peers tell the node about the other nodes.
            - --peer=likewise-0.us.likewise.example:9080
            - --peer=likewise-0.eu.likewise.example:9080
            - --peer=likewise-0.ap.likewise.example:9080
            - --peer=likewise-1.REGION.likewise.example:9080
            - --peer=likewise-2.REGION.likewise.example:9080
          env:
            - {name: LIKEWISE_CLUSTER, value: prod}
            - {name: LIKEWISE_REGION, value: REGION}
            - {name: LIKEWISE_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: LIKEWISE_BACKUP_DIR, value: /backups}
          ports:
            - {name: http, containerPort: 8080}
            - {name: admin, containerPort: 7080}
            - {name: gossip, containerPort: 9080}
          # A store with a long log takes time to open.
          startupProbe:
            httpGet: {path: /healthz, port: admin}
            periodSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /healthz, port: admin}
            periodSeconds: 10
            failureThreshold: 3
          # Checks reads only. A pod with a full disk still serves counts, and forwards taps to a sibling. With
          # ?for=writes here, a region whose disks are all full would serve nothing.
          readinessProbe:
            httpGet: {path: /readyz, port: admin}
            periodSeconds: 2
            failureThreshold: 2
          resources:
            requests: {cpu: "1", memory: 2Gi}
            limits: {memory: 2Gi}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: backups, mountPath: /backups}
            - {name: tmp, mountPath: /tmp}
            - {name: link, mountPath: /run/likewise/link, readOnly: true}
            - {name: access, mountPath: /run/likewise/access, readOnly: true}
      volumes:
        - name: tmp
          emptyDir: {medium: Memory, sizeLimit: 64Mi}
        - name: link
          secret: {secretName: likewise-link, defaultMode: 0440}
        - name: access
          secret: {secretName: likewise-access, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
    # Backups must survive the loss of the volume above, so use a different storage class.
    - metadata:
        name: backups
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
