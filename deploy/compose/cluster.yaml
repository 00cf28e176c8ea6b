# A cluster of three primaries with one replica each (7001-7006).
# All nodes share the network of one idle container, so 127.0.0.1:PORT is the same node to them and to clients on the host.
name: vigil-cluster

x-node: &node
  image: &image ${VIGIL_IMAGE:-vigil:0.11.0}
  pull_policy: never
  network_mode: service:network
  restart: unless-stopped
  stop_grace_period: 1m
  environment:
    VIGIL_PASSWORD: &password ${VIGIL_PASSWORD:?set it to a password of your own, in the environment or in deploy/compose/.env}
    REDISCLI_AUTH: *password
x-servers: &servers --servers=127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003,127.0.0.1:7004,127.0.0.1:7005,127.0.0.1:7006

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
      - 127.0.0.1:7001-7006:7001-7006
  node-1:
    <<: *node
    command: [vigil, join, cluster, "--self=127.0.0.1:7001", *servers, --config=/etc/vigil.conf]
    volumes: ["node-1:/data", "./server.conf:/etc/vigil.conf:ro"]
  node-2:
    <<: *node
    command: [vigil, join, cluster, "--self=127.0.0.1:7002", *servers, --config=/etc/vigil.conf]
    volumes: ["node-2:/data", "./server.conf:/etc/vigil.conf:ro"]
  node-3:
    <<: *node
    command: [vigil, join, cluster, "--self=127.0.0.1:7003", *servers, --config=/etc/vigil.conf]
    volumes: ["node-3:/data", "./server.conf:/etc/vigil.conf:ro"]
  node-4:
    <<: *node
    command: [vigil, join, cluster, "--self=127.0.0.1:7004", *servers, --config=/etc/vigil.conf]
    volumes: ["node-4:/data", "./server.conf:/etc/vigil.conf:ro"]
  node-5:
    <<: *node
    command: [vigil, join, cluster, "--self=127.0.0.1:7005", *servers, --config=/etc/vigil.conf]
    volumes: ["node-5:/data", "./server.conf:/etc/vigil.conf:ro"]
  node-6:
    <<: *node
    command: [vigil, join, cluster, "--self=127.0.0.1:7006", *servers, --config=/etc/vigil.conf]
    volumes: ["node-6:/data", "./server.conf:/etc/vigil.conf:ro"]

volumes:
  node-1:
  node-2:
  node-3:
  node-4:
  node-5:
  node-6:
