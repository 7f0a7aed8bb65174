# Three nodes and three workers on one machine, to try Gantry or to test against it:
#   ./gantry images && docker compose -f deploy/compose.yaml up -d --wait
# Tasks run on the engine of the machine, beside these containers. One machine is no high
# availability; README.md tells how to install on three.
#
# Metrics are at http://127.0.0.1:8700/metrics (8710, 8720) in Prometheus' format. A Prometheus of
# yours joins with "networks: [gantry]" and the targets n1:8700, n2:8700, n3:8700.

x-control-plane: &control-plane
  image: gantry/control-plane:${GANTRY_VERSION:-0.5.0}
  restart: unless-stopped
  read_only: true
  stop_grace_period: 30s
  networks: [gantry]

x-node-settings: &node-settings
  GANTRY_PEERS: n1=n1,n2=n2,n3=n3
  # Every node writes the same key there, and the workers read it.
  GANTRY_ROOT_CREDENTIALS: /credentials/root

x-worker: &worker
  image: gantry/worker:${GANTRY_VERSION:-0.5.0}
  restart: unless-stopped
  read_only: true
  stop_grace_period: 30s
  networks: [gantry]

x-worker-settings: &worker-settings
  GANTRY_ENDPOINTS: http://n1:8700,http://n2:8700,http://n3:8700
  GANTRY_CREDENTIALS_FILE: /credentials/root
  GANTRY_ENGINE: docker
  GANTRY_IMAGE_PULL_BEHAVIOR: prefer-local
  # The workers share one machine; each one offers this much of it.
  GANTRY_CPU: ${GANTRY_WORKER_CPU:-1024}
  GANTRY_MEMORY: ${GANTRY_WORKER_MEMORY:-1024}
  # Tasks cannot reach a worker in another network than theirs: no metadata and no task roles here.
  GANTRY_METADATA_PORT: 0
  # Such a worker cannot filter the machine's packets either, so it publishes ports on the loopback.
  GANTRY_HOST_PORT_RANGES: 127.0.0.0/8

services:
  n1:
    <<: *control-plane
    hostname: n1
    ports: ["127.0.0.1:8700:8700"]
    environment:
      <<: *node-settings
      GANTRY_NODE_ID: n1
    volumes: ["n1:/data", "credentials:/credentials"]
  n2:
    <<: *control-plane
    hostname: n2
    ports: ["127.0.0.1:8710:8700"]
    environment:
      <<: *node-settings
      GANTRY_NODE_ID: n2
    volumes: ["n2:/data", "credentials:/credentials"]
  n3:
    <<: *control-plane
    hostname: n3
    ports: ["127.0.0.1:8720:8700"]
    environment:
      <<: *node-settings
      GANTRY_NODE_ID: n3
    volumes: ["n3:/data", "credentials:/credentials"]

  # What a worker remembers, its identity included, is on its own volume: it takes over its own
  # containers and no one else's.
  w1:
    <<: *worker
    hostname: w1
    environment:
      <<: *worker-settings
      GANTRY_ZONE: us-east-1a
      GANTRY_ATTRIBUTES: gantry.worker-name=w1
    volumes:
      - w1:/data
      - credentials:/credentials:ro
      - /var/run/docker.sock:/var/run/docker.sock
      # For the limits of whole tasks.
      - /sys/fs/cgroup:/sys/fs/cgroup
  w2:
    <<: *worker
    hostname: w2
    environment:
      <<: *worker-settings
      GANTRY_ZONE: us-east-1b
      GANTRY_ATTRIBUTES: gantry.worker-name=w2
    volumes:
      - w2:/data
      - credentials:/credentials:ro
      - /var/run/docker.sock:/var/run/docker.sock
      - /sys/fs/cgroup:/sys/fs/cgroup
  w3:
    <<: *worker
    hostname: w3
    environment:
      <<: *worker-settings
      GANTRY_ZONE: us-east-1c
      GANTRY_ATTRIBUTES: gantry.worker-name=w3
    volumes:
      - w3:/data
      - credentials:/credentials:ro
      - /var/run/docker.sock:/var/run/docker.sock
      - /sys/fs/cgroup:/sys/fs/cgroup

networks:
  gantry: {}

volumes:
  n1: {}
  n2: {}
  n3: {}
  w1: {}
  w2: {}
  w3: {}
  credentials: {}
