# Two cells, a and b, in two regions. Each region has a gateway in front of both cells. See docker/README.md.
version: "3.8"

x-container: &container
  image: ${LIKEWISE_IMAGE:-likewise}
  read_only: true
  # For Java's temporary files.
  tmpfs: ["/tmp:size=64m"]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  mem_limit: ${LIKEWISE_MEMORY:-768m}
  stop_grace_period: 30s
  restart: unless-stopped

# Only gateways reach the nodes.
x-node: &node
  <<: *container
  command: [node]

# The settings are in the environment, so that `docker compose run a-us node --init` has them too.
x-environment: &environment
  LIKEWISE_CLUSTER: prod
  LIKEWISE_FEATURES: all
  LIKEWISE_AUTH: jwt
  LIKEWISE_JWT_SECRET_FILE: /run/secrets/jwt
  LIKEWISE_ADMIN_CREDENTIALS_FILE: /run/secrets/admin
  LIKEWISE_GOSSIP_TLS_CERT_FILE: /run/secrets/certificate
  LIKEWISE_GOSSIP_TLS_KEY_FILE: /run/secrets/key
  LIKEWISE_GOSSIP_TLS_CA_FILE: /run/secrets/authority
  LIKEWISE_LOG_FORMAT: json

# A gateway has no volume. It prefers the nodes of its own region, and falls back to the others when those fail.
x-gateway: &gateway
  <<: *container
  command:
    - gateway
    - --features=all
    - --auth=jwt
    - --jwt-secret-file=/run/secrets/jwt
    - --admin-credentials-file=/run/secrets/admin
    - --cell-token-file=/run/secrets/gateway
    - --cell-url=a=http://a-us:7080
    - --cell-url=a=http://a-eu:7080
    - --cell-url=b=http://b-us:7080
    - --cell-url=b=http://b-eu:7080
  secrets: [jwt, admin, gateway]

# Each cell is a cluster of its own, so a node peers only with the nodes of its own cell.
services:
  us:
    <<: *gateway
    environment: {LIKEWISE_REGION: us, LIKEWISE_LOG_FORMAT: json}
    ports: ["127.0.0.1:${US_PORT:-8080}:8080", "127.0.0.1:${US_ADMIN_PORT:-7080}:7080"]

  eu:
    <<: *gateway
    environment: {LIKEWISE_REGION: eu, LIKEWISE_LOG_FORMAT: json}
    ports: ["127.0.0.1:${EU_PORT:-8081}:8080", "127.0.0.1:${EU_ADMIN_PORT:-7081}:7080"]

  a-us:
    <<: *node
    environment:
      <<: *environment
      LIKEWISE_CELL: a
      LIKEWISE_REGION: us
      LIKEWISE_NAME: a-us
      LIKEWISE_ADVERTISE_GOSSIP: a-us:9080
      LIKEWISE_PEER: a-eu:9080
    volumes: ["a-us:/data"]
    secrets: [jwt, admin, authority, {source: us-certificate, target: certificate}, {source: us-key, target: key}]

  a-eu:
    <<: *node
    environment:
      <<: *environment
      LIKEWISE_CELL: a
      LIKEWISE_REGION: eu
      LIKEWISE_NAME: a-eu
      LIKEWISE_ADVERTISE_GOSSIP: a-eu:9080
      LIKEWISE_PEER: a-us:9080
    volumes: ["a-eu:/data"]
    secrets: [jwt, admin, authority, {source: eu-certificate, target: certificate}, {source: eu-key, target: key}]

  b-us:
    <<: *node
    environment:
      <<: *environment
      LIKEWISE_CELL: b
      LIKEWISE_REGION: us
      LIKEWISE_NAME: b-us
      LIKEWISE_ADVERTISE_GOSSIP: b-us:9080
      LIKEWISE_PEER: b-eu:9080
    volumes: ["b-us:/data"]
    secrets: [jwt, admin, authority, {source: us-certificate, target: certificate}, {source: us-key, target: key}]

  b-eu:
    <<: *node
    environment:
      <<: *environment
      LIKEWISE_CELL: b
      LIKEWISE_REGION: eu
      LIKEWISE_NAME: b-eu
      LIKEWISE_ADVERTISE_GOSSIP: b-eu:9080
      LIKEWISE_PEER: b-us:9080
    volumes: ["b-eu:/data"]
    secrets: [jwt, admin, authority, {source: eu-certificate, target: certificate}, {source: eu-key, target: key}]

volumes:
  a-us:
  a-eu:
  b-us:
  b-eu:

# secrets.sh reads the same variable.
secrets:
  jwt: {file: "${SECRETS:-secrets}/jwt.secret"}
  admin: {file: "${SECRETS:-secrets}/admin.credentials"}
  gateway: {file: "${SECRETS:-secrets}/gateway.token"}
  authority: {file: "${SECRETS:-secrets}/authority.pem"}
  us-certificate: {file: "${SECRETS:-secrets}/us.pem"}
  us-key: {file: "${SECRETS:-secrets}/us.key"}
  eu-certificate: {file: "${SECRETS:-secrets}/eu.pem"}
  eu-key: {file: "${SECRETS:-secrets}/eu.key"}
