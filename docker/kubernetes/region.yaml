# One region of a cluster. Replace REGION and the names of the other regions, and apply this file in each region's own
# Kubernetes cluster.
#
#   sed 's/REGION/eu/g' docker/kubernetes/region.yaml | kubectl apply -f -
#
# Needs two secrets: likewise-link (tls.crt, tls.key, ca.crt) and likewise-access (jwt.secret, admin.token). The
# certificate names spiffe://prod/REGION, see docs/security.md.
# The first start of the whole cluster needs LIKEWISE_FOUND=true in one region or in all. Remove it afterwards.
# Otherwise two regions that lose their volumes at once, and reach no other region, would start a new cluster.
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
# Other regions connect to this service. It needs an address that they can reach from their networks.
apiVersion: v1
kind: Service
metadata:
  name: likewise-gossip
  labels: {app.kubernetes.io/name: likewise}
spec:
  type: LoadBalancer
  # Peers must reach a node before it is ready, because it may join through a peer that connects to it.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: likewise}
  ports:
    - {name: gossip, port: 9080, targetPort: gossip}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: likewise
spec:
  # Each region has one node. Move only one node at a time; the other regions serve meanwhile.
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
  serviceName: likewise
  # A replica belongs to one disk. This version supports one node in a region.
  replicas: 1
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
            - --advertise-gossip=REGION.likewise.example:9080
            - --peer=us.likewise.example:9080
            - --peer=eu.likewise.example:9080
            - --peer=ap.likewise.example:9080
          env:
            - {name: LIKEWISE_CLUSTER, value: prod}
            - {name: LIKEWISE_REGION, value: REGION}
            - {name: LIKEWISE_NAME, value: REGION-1}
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
          # Checks reads only. A pod with a full disk still serves counts, and refuses taps itself. With ?for=writes
          # here, the region would serve nothing.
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
