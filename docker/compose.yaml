# Three regions on one machine. Each has its own network, and one more network carries the links. To cut a region off:
#
#   docker network disconnect likewise_wan likewise_eu_1
#
# docker/README.md says how to begin.
version: "3.8"

x-node: &node
  image: ${LIKEWISE_IMAGE:-likewise}
  command:
    - node
    - --auth=jwt
    - --jwt-secret-file=/run/secrets/jwt
    - --admin-token-file=/run/secrets/admin
    - --gossip-tls-cert-file=/run/secrets/certificate
    - --gossip-tls-key-file=/run/secrets/key
    - --gossip-tls-ca-file=/run/secrets/authority
    - --peer=us.wan:9080
    - --peer=eu.wan:9080
    - --peer=ap.wan:9080
  read_only: true
  # Netty unpacks its native library here.
  tmpfs: ["/tmp:exec,size=64m"]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  mem_limit: ${LIKEWISE_MEMORY:-768m}
  stop_grace_period: 30s
  restart: unless-stopped

x-environment: &environment
  LIKEWISE_CLUSTER: prod
  # The cluster starts when two of the three founders have met. A node that has lost its volume joins the others.
  LIKEWISE_FOUND: "true"
  LIKEWISE_LOG_FORMAT: json
  LIKEWISE_BACKUP_DIR: /backups

services:
  us:
    <<: *node
    environment:
      <<: *environment
      LIKEWISE_REGION: us
      LIKEWISE_NAME: us-1
      LIKEWISE_ADVERTISE_GOSSIP: us.wan:9080
      LIKEWISE_ADVERTISE_HTTP: http://127.0.0.1:8080
    volumes: ["us:/data", "backups:/backups"]
    ports: ["127.0.0.1:8080:8080", "127.0.0.1:7080:7080"]
    networks:
      us:
      wan: {aliases: [us.wan]}
    secrets: [jwt, admin, authority, {source: us-certificate, target: certificate}, {source: us-key, target: key}]

  eu:
    <<: *node
    environment:
      <<: *environment
      LIKEWISE_REGION: eu
      LIKEWISE_NAME: eu-1
      LIKEWISE_ADVERTISE_GOSSIP: eu.wan:9080
      LIKEWISE_ADVERTISE_HTTP: http://127.0.0.1:8081
    volumes: ["eu:/data", "backups:/backups"]
    ports: ["127.0.0.1:8081:8080", "127.0.0.1:7081:7080"]
    networks:
      eu:
      wan: {aliases: [eu.wan]}
    secrets: [jwt, admin, authority, {source: eu-certificate, target: certificate}, {source: eu-key, target: key}]

  ap:
    <<: *node
    environment:
      <<: *environment
      LIKEWISE_REGION: ap
      LIKEWISE_NAME: ap-1
      LIKEWISE_ADVERTISE_GOSSIP: ap.wan:9080
      LIKEWISE_ADVERTISE_HTTP: http://127.0.0.1:8082
    volumes: ["ap:/data", "backups:/backups"]
    ports: ["127.0.0.1:8082:8080", "127.0.0.1:7082:7080"]
    networks:
      ap:
      wan: {aliases: [ap.wan]}
    secrets: [jwt, admin, authority, {source: ap-certificate, target: certificate}, {source: ap-key, target: key}]

  # Uses the regions' own networks, so that it can still scrape a region that is cut off.
  prometheus:
    image: ${PROMETHEUS_IMAGE:-prom/prometheus:v2.53.3}
    command: ["--config.file=/etc/prometheus/prometheus.yml", "--storage.tsdb.path=/prometheus"]
    volumes: ["./prometheus:/etc/prometheus:ro", "prometheus:/prometheus"]
    ports: ["127.0.0.1:9090:9090"]
    networks: [us, eu, ap, watch]
    secrets: [admin]
    restart: unless-stopped

  # docker compose --profile grafana up -d
  grafana:
    profiles: [grafana]
    image: ${GRAFANA_IMAGE:-grafana/grafana:11.4.0}
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
    volumes:
      - ./grafana/provisioning:/etc/grafana/provisioning:ro
      - ./grafana/dashboards:/var/lib/grafana/dashboards:ro
    ports: ["127.0.0.1:3000:3000"]
    networks: [watch]
    restart: unless-stopped

volumes:
  us:
  eu:
  ap:
  # Shared by all regions here. Real regions have one each.
  backups:
  prometheus:

networks:
  us:
  eu:
  ap:
  # Grafana asks Prometheus here, and reaches no node.
  watch:
  # Connects the regions. Without it, they are cut off from each other, and continue to serve.
  wan:

secrets:
  jwt: {file: secrets/jwt.secret}
  admin: {file: secrets/admin.token}
  authority: {file: secrets/authority.pem}
  us-certificate: {file: secrets/us.pem}
  us-key: {file: secrets/us.key}
  eu-certificate: {file: secrets/eu.pem}
  eu-key: {file: secrets/eu.key}
  ap-certificate: {file: secrets/ap.pem}
  ap-key: {file: secrets/ap.key}
