# Two shards of three servers each (6380-6382 and 6383-6385). Any port serves every key.
# The proxy on 6389 keeps its clients connected when any of them fails. Its /health and /metrics are on 9189.
# All nodes share the network of one idle container, so 127.0.0.1:PORT is the same node to them and to clients on the host.
name: vigil-shards

x-node: &node
  image: &image ${VIGIL_IMAGE:-vigil:0.11.0}
  pull_policy: never
  network_mode: service:network
  restart: unless-stopped
  stop_grace_period: 1m
  environment:
    VIGIL_PASSWORD: &password ${VIGIL_PASSWORD:?set it to a password of your own, in the environment or in deploy/compose/.env}
    # always (the default), everysec or memory
    VIGIL_DURABILITY: ${VIGIL_DURABILITY:-}
    REDISCLI_AUTH: *password
# Each shard is a group. shards.conf lists the first and then the others, for which an empty first group waits.
x-first: &first --servers=127.0.0.1:6380,127.0.0.1:6381,127.0.0.1:6382
x-second: &second --servers=127.0.0.1:6383,127.0.0.1:6384,127.0.0.1:6385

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
      - 127.0.0.1:6380-6385:6380-6385
      - 127.0.0.1:6389:6389
      - 127.0.0.1:9189:9189
  server-1:
    <<: *node
    command: [vigil, join, group, "--self=127.0.0.1:6380", *first, --config=/etc/vigil.conf]
    volumes: ["server-1:/data", "./shards.conf:/etc/vigil.conf:ro"]
  server-2:
    <<: *node
    command: [vigil, join, group, "--self=127.0.0.1:6381", *first, --config=/etc/vigil.conf]
    volumes: ["server-2:/data", "./shards.conf:/etc/vigil.conf:ro"]
  server-3:
    <<: *node
    command: [vigil, join, group, "--self=127.0.0.1:6382", *first, --config=/etc/vigil.conf]
    volumes: ["server-3:/data", "./shards.conf:/etc/vigil.conf:ro"]
  server-4:
    <<: *node
    command: [vigil, join, group, "--self=127.0.0.1:6383", *second, --config=/etc/vigil.conf]
    volumes: ["server-4:/data", "./shards.conf:/etc/vigil.conf:ro"]
  server-5:
    <<: *node
    command: [vigil, join, group, "--self=127.0.0.1:6384", *second, --config=/etc/vigil.conf]
    volumes: ["server-5:/data", "./shards.conf:/etc/vigil.conf:ro"]
  server-6:
    <<: *node
    command: [vigil, join, group, "--self=127.0.0.1:6385", *second, --config=/etc/vigil.conf]
    volumes: ["server-6:/data", "./shards.conf:/etc/vigil.conf:ro"]
  proxy:
    image: *image
    pull_policy: never
    network_mode: service:network
    restart: unless-stopped
    stop_grace_period: 1m
    # A published port arrives on the container's own address, so the default of loopback would not do.
    command: [vigil, proxy, --group, "127.0.0.1:6380,127.0.0.1:6381,127.0.0.1:6382", --bind, 0.0.0.0, --port, "6389", --vigil-http-port, "9189"]

volumes:
  server-1:
  server-2:
  server-3:
  server-4:
  server-5:
  server-6:
