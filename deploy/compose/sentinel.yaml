# Three servers (6380-6382) and three Sentinels (26380-26382) that monitor them as "mymaster".
# All nodes share the network of one idle container, so 127.0.0.1:PORT is the same node to them and to clients on the host.
name: vigil-sentinel

x-node: &node
  image: &image ${VIGIL_IMAGE:-vigil:0.11.0}
  pull_policy: never
  network_mode: service:network
  restart: unless-stopped
  stop_grace_period: 1m
  environment:
    VIGIL_PASSWORD: &password ${VIGIL_PASSWORD:?set it to a password of your own, in the environment or in deploy/compose/.env}
    REDISCLI_AUTH: *password
x-servers: &servers --servers=127.0.0.1:6380,127.0.0.1:6381,127.0.0.1:6382
x-sentinels: &sentinels --sentinels=127.0.0.1:26380,127.0.0.1:26381,127.0.0.1:26382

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
      - 127.0.0.1:26380-26382:26380-26382
  server-1:
    <<: *node
    command: [vigil, join, server, "--self=127.0.0.1:6380", *servers, *sentinels, --config=/etc/vigil.conf]
    volumes: ["server-1:/data", "./server.conf:/etc/vigil.conf:ro"]
  server-2:
    <<: *node
    command: [vigil, join, server, "--self=127.0.0.1:6381", *servers, *sentinels, --config=/etc/vigil.conf]
    volumes: ["server-2:/data", "./server.conf:/etc/vigil.conf:ro"]
  server-3:
    <<: *node
    command: [vigil, join, server, "--self=127.0.0.1:6382", *servers, *sentinels, --config=/etc/vigil.conf]
    volumes: ["server-3:/data", "./server.conf:/etc/vigil.conf:ro"]
  sentinel-1:
    <<: *node
    command: [vigil, join, sentinel, "--self=127.0.0.1:26380", *servers, *sentinels, --config=/etc/vigil.conf]
    volumes: ["sentinel-1:/data", "./sentinel.conf:/etc/vigil.conf:ro"]
  sentinel-2:
    <<: *node
    command: [vigil, join, sentinel, "--self=127.0.0.1:26381", *servers, *sentinels, --config=/etc/vigil.conf]
    volumes: ["sentinel-2:/data", "./sentinel.conf:/etc/vigil.conf:ro"]
  sentinel-3:
    <<: *node
    command: [vigil, join, sentinel, "--self=127.0.0.1:26382", *servers, *sentinels, --config=/etc/vigil.conf]
    volumes: ["sentinel-3:/data", "./sentinel.conf:/etc/vigil.conf:ro"]

volumes:
  server-1:
  server-2:
  server-3:
  sentinel-1:
  sentinel-2:
  sentinel-3:
