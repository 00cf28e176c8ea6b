# A primary (6380) and two replicas (6381, 6382), without automatic failover.
# All nodes share the network of one idle container, so 127.0.0.1:PORT is the same node to them and to clients on the host.
name: vigil-replication

x-node: &node
  image: &image ${VIGIL_IMAGE:-vigil:0.3.0}
  pull_policy: never
  network_mode: service:network
  restart: unless-stopped
  stop_grace_period: 1m
  environment:
    REDISCLI_AUTH: &password ${VIGIL_PASSWORD:-foobared}

services:
  network:
    image: *image
    pull_policy: never
    command: [sleep, infinity]
    user: redis
    init: true
    restart: unless-stopped
    healthcheck:
      disable: true
    ports:
      - 127.0.0.1:6380-6382:6380-6382
  primary:
    <<: *node
    command: [vigil-server, /etc/vigil.conf, --port, "6380", --requirepass, *password]
    volumes: ["primary:/data", "./server.conf:/etc/vigil.conf:ro"]
  replica-1:
    <<: *node
    command: [vigil-server, /etc/vigil.conf, --port, "6381", --requirepass, *password, --masterauth, *password,
              --replicaof, 127.0.0.1, "6380"]
    volumes: ["replica-1:/data", "./server.conf:/etc/vigil.conf:ro"]
  replica-2:
    <<: *node
    command: [vigil-server, /etc/vigil.conf, --port, "6382", --requirepass, *password, --masterauth, *password,
              --replicaof, 127.0.0.1, "6380"]
    volumes: ["replica-2:/data", "./server.conf:/etc/vigil.conf:ro"]

volumes:
  primary:
  replica-1:
  replica-2:
