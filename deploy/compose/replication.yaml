# A primary (6380) and two replicas (6381, 6382), without automatic failover.
# All nodes share the network of one idle container, so 127.0.0.1:PORT is the same node to them and to clients on the host.
name: vigil-replication

x-node: &node
  image: &image ${VIGIL_IMAGE:-vigil:0.11.0}
  pull_policy: never
  network_mode: service:network
  restart: unless-stopped
  stop_grace_period: 1m
  environment:
    VIGIL_PASSWORD: &password ${VIGIL_PASSWORD:?set it to a password of your own, in the environment or in deploy/compose/.env}
    REDISCLI_AUTH: *password

services:
  network:
    image: *image
    pull_policy: never
    command: [sleep, infinity]
    user: redis
    init: true
    restart: unless-stopped
    healthcheck:
      test: [CMD, "true"] # with a disabled check, `up --wait` can fail
    ports:
      - 127.0.0.1:6380-6382:6380-6382
  primary:
    <<: *node
    command: [sh, /etc/with-password.sh, /etc/vigil.conf, --port, "6380"]
    volumes: ["primary:/data", "./server.conf:/etc/vigil.conf:ro", "./with-password.sh:/etc/with-password.sh:ro"]
  replica-1:
    <<: *node
    command: [sh, /etc/with-password.sh, /etc/vigil.conf, --port, "6381", --replicaof, 127.0.0.1, "6380"]
    volumes: ["replica-1:/data", "./server.conf:/etc/vigil.conf:ro", "./with-password.sh:/etc/with-password.sh:ro"]
  replica-2:
    <<: *node
    command: [sh, /etc/with-password.sh, /etc/vigil.conf, --port, "6382", --replicaof, 127.0.0.1, "6380"]
    volumes: ["replica-2:/data", "./server.conf:/etc/vigil.conf:ro", "./with-password.sh:/etc/with-password.sh:ro"]

volumes:
  primary:
  replica-1:
  replica-2:
