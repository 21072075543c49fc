# Three nodes on one machine: docker-compose up -d (README, deploy/docker/README.md).
#
# Settings come from the environment or a file .env beside this one:
#   ROLLCALL_PORT_1, _2, _3   ports of the nodes on the host (8848, 8849, 8850)
#   ROLLCALL_GRPC_PORT_1, _2, _3   those for clients of Nacos 2.x and 3.x, which look 1000 above (9848, 9849, 9850)
#   ROLLCALL_BIND             address of the host that they are bound to (127.0.0.1); any other needs ROLLCALL_AUTH
#   ROLLCALL_AUTH             true asks every client for an account; false asks only for administration (false on loopback)
#   ROLLCALL_IMAGE            the image (rollcall:latest)
#   ROLLCALL_BUILDER          image that builds it (golang:1.27); ROLLCALL_VERSION: what it calls itself
#   ROLLCALL_SECRET           where the cluster secret is kept: a volume, or a folder such as ./secret

x-node: &node
  image: ${ROLLCALL_IMAGE:-rollcall:latest}
  build: &build
    context: .
    dockerfile: deploy/docker/Dockerfile
    args:
      BUILDER: ${ROLLCALL_BUILDER:-golang:1.27}
      VERSION: ${ROLLCALL_VERSION:-}
  depends_on:
    secret:
      condition: service_completed_successfully
    check:
      condition: service_completed_successfully
  restart: unless-stopped
  stop_grace_period: 15s
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  healthcheck:
    test: ["CMD", "/rollcall", "health"]
    interval: 5s
    timeout: 4s
    retries: 3
    start_period: 60s

x-access: &access
  ROLLCALL_AUTH: # passed on if it is set
  # Without ROLLCALL_AUTH, a loopback address here opens the cluster, and any other stops the start.
  ROLLCALL_COMPOSE_BIND: "${ROLLCALL_BIND:-127.0.0.1}"

x-settings: &settings
  <<: *access
  ROLLCALL_BOOTSTRAP_EXPECT: "3"
  ROLLCALL_JOIN: n1:7848,n2:7848,n3:7848
  ROLLCALL_CLUSTER_SECRET_FILE: /secret/cluster

services:
  # Makes the secret at the first start and ends; later starts find it made.
  secret: &once
    image: ${ROLLCALL_IMAGE:-rollcall:latest}
    build: *build
    command: ["secret", "--file", "/secret/cluster"]
    network_mode: none
    cap_drop: [ALL]
    healthcheck:
      disable: true
    volumes: ["${ROLLCALL_SECRET:-secret}:/secret"]
    tmpfs: /data # or each `down` leaves an empty volume behind, since the image declares one

  # Fails if the nodes would refuse ROLLCALL_BIND, so that `up` fails too. Its log says why.
  check:
    <<: *once
    command: ["serve", "--check"]
    environment: *access
    volumes: []

  n1:
    <<: *node
    hostname: n1
    environment: {<<: *settings, ROLLCALL_NODE_ID: n1, ROLLCALL_ADVERTISE: "n1:7848"}
    ports:
      - "${ROLLCALL_BIND:-127.0.0.1}:${ROLLCALL_PORT_1:-8848}:8848"
      - "${ROLLCALL_BIND:-127.0.0.1}:${ROLLCALL_GRPC_PORT_1:-9848}:9848"
    volumes: ["n1:/data", "${ROLLCALL_SECRET:-secret}:/secret:ro"]

  n2:
    <<: *node
    hostname: n2
    environment: {<<: *settings, ROLLCALL_NODE_ID: n2, ROLLCALL_ADVERTISE: "n2:7848"}
    ports:
      - "${ROLLCALL_BIND:-127.0.0.1}:${ROLLCALL_PORT_2:-8849}:8848"
      - "${ROLLCALL_BIND:-127.0.0.1}:${ROLLCALL_GRPC_PORT_2:-9849}:9848"
    volumes: ["n2:/data", "${ROLLCALL_SECRET:-secret}:/secret:ro"]

  n3:
    <<: *node
    hostname: n3
    environment: {<<: *settings, ROLLCALL_NODE_ID: n3, ROLLCALL_ADVERTISE: "n3:7848"}
    ports:
      - "${ROLLCALL_BIND:-127.0.0.1}:${ROLLCALL_PORT_3:-8850}:8848"
      - "${ROLLCALL_BIND:-127.0.0.1}:${ROLLCALL_GRPC_PORT_3:-9850}:9848"
    volumes: ["n3:/data", "${ROLLCALL_SECRET:-secret}:/secret:ro"]

volumes:
  n1:
  n2:
  n3:
  secret:
