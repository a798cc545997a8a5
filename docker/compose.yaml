# Three regions on one machine. Each region has two nodes, a load balancer and its own network. One more network carries
# the links between the regions. docker/README.md explains how to start it, and how to partition a region.
version: "3.8"

x-node: &node
  image: ${LIKEWISE_IMAGE:-likewise}
  command: [node]
  read_only: true
  # For Java's temporary files.
  tmpfs: ["/tmp:size=64m"]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  mem_limit: ${LIKEWISE_MEMORY:-768m}
  stop_grace_period: 30s
  restart: unless-stopped

# The settings are in the environment, so that `docker compose run us-1 node --init` has them too.
x-environment: &environment
  LIKEWISE_CLUSTER: prod
  LIKEWISE_PEER: us-1:9080,us-2:9080,eu-1:9080,eu-2:9080,ap-1:9080,ap-2:9080
  LIKEWISE_FEATURES: all
  LIKEWISE_AUTH: jwt
  LIKEWISE_JWT_SECRET_FILE: /run/secrets/jwt
  LIKEWISE_ADMIN_CREDENTIALS_FILE: /run/secrets/admin
  LIKEWISE_GOSSIP_TLS_CERT_FILE: /run/secrets/certificate
  LIKEWISE_GOSSIP_TLS_KEY_FILE: /run/secrets/key
  LIKEWISE_GOSSIP_TLS_CA_FILE: /run/secrets/authority
  LIKEWISE_LOG_FORMAT: json

x-balancer: &balancer
  image: ${HAPROXY_IMAGE:-haproxy:2.6}
  volumes: ["./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro"]
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped

# A node with an empty volume joins its peers. Nothing here founds a cluster, so a lost volume cannot start a second one.
# Both nodes of a region use the region's certificate, and advertise the address of the region's balancer.
services:
  us:
    <<: *balancer
    environment: {REGION: us}
    ports: ["127.0.0.1:8080:8080"]
    networks:
      us: {ipv4_address: 10.213.0.200}

  us-1:
    <<: *node
    environment:
      <<: *environment
      LIKEWISE_REGION: us
      LIKEWISE_NAME: us-1
      LIKEWISE_ADVERTISE_GOSSIP: us-1:9080
      LIKEWISE_ADVERTISE_HTTP: http://127.0.0.1:8080
      LIKEWISE_TRUSTED_PROXIES: 10.213.0.200
    volumes: ["us:/data", "backups:/backups"]
    ports: ["127.0.0.1:8280:8080", "127.0.0.1:7080:7080"]
    networks: [us, wan]
    secrets: [jwt, admin, authority, {source: us-certificate, target: certificate}, {source: us-key, target: key}]

  us-2:
    <<: *node
    environment:
      <<: *environment
      LIKEWISE_REGION: us
      LIKEWISE_NAME: us-2
      LIKEWISE_ADVERTISE_GOSSIP: us-2:9080
      LIKEWISE_ADVERTISE_HTTP: http://127.0.0.1:8080
      LIKEWISE_TRUSTED_PROXIES: 10.213.0.200
    volumes: ["us-2:/data", "backups:/backups"]
    ports: ["127.0.0.1:8283:8080", "127.0.0.1:7083:7080"]
    networks: [us, wan]
    secrets: [jwt, admin, authority, {source: us-certificate, target: certificate}, {source: us-key, target: key}]

  eu:
    <<: *balancer
    environment: {REGION: eu}
    ports: ["127.0.0.1:8081:8080"]
    networks:
      eu: {ipv4_address: 10.213.1.200}

  eu-1:
    <<: *node
    environment:
      <<: *environment
      LIKEWISE_REGION: eu
      LIKEWISE_NAME: eu-1
      LIKEWISE_ADVERTISE_GOSSIP: eu-1:9080
      LIKEWISE_ADVERTISE_HTTP: http://127.0.0.1:8081
      LIKEWISE_TRUSTED_PROXIES: 10.213.1.200
    volumes: ["eu:/data", "backups:/backups"]
    ports: ["127.0.0.1:8281:8080", "127.0.0.1:7081:7080"]
    networks: [eu, wan]
    secrets: [jwt, admin, authority, {source: eu-certificate, target: certificate}, {source: eu-key, target: key}]

  eu-2:
    <<: *node
    environment:
      <<: *environment
      LIKEWISE_REGION: eu
      LIKEWISE_NAME: eu-2
      LIKEWISE_ADVERTISE_GOSSIP: eu-2:9080
      LIKEWISE_ADVERTISE_HTTP: http://127.0.0.1:8081
      LIKEWISE_TRUSTED_PROXIES: 10.213.1.200
    volumes: ["eu-2:/data", "backups:/backups"]
    ports: ["127.0.0.1:8284:8080", "127.0.0.1:7084:7080"]
    networks: [eu, wan]
    secrets: [jwt, admin, authority, {source: eu-certificate, target: certificate}, {source: eu-key, target: key}]

  ap:
    <<: *balancer
    environment: {REGION: ap}
    ports: ["127.0.0.1:8082:8080"]
    networks:
      ap: {ipv4_address: 10.213.2.200}

  ap-1:
    <<: *node
    environment:
      <<: *environment
      LIKEWISE_REGION: ap
      LIKEWISE_NAME: ap-1
      LIKEWISE_ADVERTISE_GOSSIP: ap-1:9080
      LIKEWISE_ADVERTISE_HTTP: http://127.0.0.1:8082
      LIKEWISE_TRUSTED_PROXIES: 10.213.2.200
    volumes: ["ap:/data", "backups:/backups"]
    ports: ["127.0.0.1:8282:8080", "127.0.0.1:7082:7080"]
    networks: [ap, wan]
    secrets: [jwt, admin, authority, {source: ap-certificate, target: certificate}, {source: ap-key, target: key}]

  ap-2:
    <<: *node
    environment:
      <<: *environment
      LIKEWISE_REGION: ap
      LIKEWISE_NAME: ap-2
      LIKEWISE_ADVERTISE_GOSSIP: ap-2:9080
      LIKEWISE_ADVERTISE_HTTP: http://127.0.0.1:8082
      LIKEWISE_TRUSTED_PROXIES: 10.213.2.200
    volumes: ["ap-2:/data", "backups:/backups"]
    ports: ["127.0.0.1:8285:8080", "127.0.0.1:7085:7080"]
    networks: [ap, wan]
    secrets: [jwt, admin, authority, {source: ap-certificate, target: certificate}, {source: ap-key, target: key}]

  # Uses the regions' own networks, so that it can still scrape a region that is partitioned.
  prometheus:
    image: ${PROMETHEUS_IMAGE:-prom/prometheus:v2.53.3}
    command: ["--config.file=/etc/prometheus/prometheus.yml", "--storage.tsdb.path=/prometheus"]
    volumes: ["./prometheus:/etc/prometheus:ro", "prometheus:/prometheus"]
    ports: ["127.0.0.1:9090:9090"]
    networks: [us, eu, ap, watch]
    secrets: [metrics]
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

  # docker compose --profile kafka up -d. One broker without authentication, for evaluation only.
  kafka:
    profiles: [kafka]
    image: ${KAFKA_IMAGE:-apache/kafka:4.4.0}
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: INSIDE://:19092,HOST://:9092,CONTROLLER://localhost:9093
      KAFKA_ADVERTISED_LISTENERS: INSIDE://kafka:19092,HOST://127.0.0.1:9092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INSIDE:PLAINTEXT,HOST:PLAINTEXT,CONTROLLER:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: INSIDE
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@localhost:9093
      KAFKA_LOG_DIRS: /var/lib/kafka/data
      KAFKA_AUTO_CREATE_TOPICS_ENABLE: "false"
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 1
      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: 1
    volumes: ["kafka:/var/lib/kafka/data"]
    ports: ["127.0.0.1:9092:9092"]
    networks: [kafka]
    restart: unless-stopped

  # A Connect worker and a Streams instance, as Maven builds them. They read all regions' likes from us.
  streams:
    profiles: [kafka]
    image: ${JAVA_IMAGE:-eclipse-temurin:21-jre}
    user: nobody
    entrypoint: [/opt/likewise-kafka/likewise-kafka]
    command:
      - dev
      - /run/secrets/kafka
      - bootstrap.servers=kafka:19092
      - state.dir=/var/tmp/likewise-kafka
      - likewise.urls=http://us-1:8080,http://us-2:8080
    depends_on: [kafka, us-1, us-2]
    # The state stays in the container, because Kafka can restore it.
    volumes: ["../clients/kafka/target/likewise-kafka:/opt/likewise-kafka:ro"]
    networks: [us, kafka]
    secrets: [kafka]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    restart: unless-stopped

volumes:
  us:
  us-2:
  eu:
  eu-2:
  ap:
  ap-2:
  # Shared by all regions here. Real regions have one each.
  backups:
  prometheus:
  kafka:

networks:
  # The subnets are fixed, because the nodes trust their balancer by its address.
  us:
    ipam: {config: [{subnet: 10.213.0.0/24}]}
  eu:
    ipam: {config: [{subnet: 10.213.1.0/24}]}
  ap:
    ipam: {config: [{subnet: 10.213.2.0/24}]}
  # Connects Grafana to Prometheus without giving it access to the nodes.
  watch:
  # Keeps the broker isolated from the nodes.
  kafka:
  # Connects the regions. Without it, they are partitioned from each other, and continue to serve.
  wan:

secrets:
  jwt: {file: secrets/jwt.secret}
  admin: {file: secrets/admin.credentials}
  metrics: {file: secrets/metrics.token}
  kafka: {file: secrets/kafka.properties}
  authority: {file: secrets/authority.pem}
  us-certificate: {file: secrets/us.pem}
  us-key: {file: secrets/us.key}
  eu-certificate: {file: secrets/eu.pem}
  eu-key: {file: secrets/eu.key}
  ap-certificate: {file: secrets/ap.pem}
  ap-key: {file: secrets/ap.key}
