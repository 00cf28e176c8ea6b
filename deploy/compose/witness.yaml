# As group.yaml, but with two data nodes (6380, 6381) and a witness (6382), which votes but stores no data.
# The proxy on 6389 keeps its clients connected when any of them fails. Its /health and /metrics are on 9189.
# All nodes share the network of one idle container, so 127.0.0.1:PORT is the same node to them and to clients on the host.
name: vigil-witness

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
# `vigil join group` starts the server with these addresses as its vigil-group, and VIGIL_PASSWORD as requirepass.
x-servers: &servers --servers=127.0.0.1:6380,127.0.0.1:6381,127.0.0.1:6382
x-witness: &witness --witness=127.0.0.1:6382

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
      - 127.0.0.1:6389:6389
      - 127.0.0.1:9189:9189
  server-1:
    <<: *node
    command: [vigil, join, group, "--self=127.0.0.1:6380", *servers, *witness, --config=/etc/vigil.conf]
    volumes: ["server-1:/data", "./server.conf:/etc/vigil.conf:ro"]
  server-2:
    <<: *node
    command: [vigil, join, group, "--self=127.0.0.1:6381", *servers, *witness, --config=/etc/vigil.conf]
    volumes: ["server-2:/data", "./server.conf:/etc/vigil.conf:ro"]
  witness:
    <<: *node
    mem_limit: 256m
    command: [vigil, join, group, "--self=127.0.0.1:6382", *servers, *witness, --config=/etc/vigil.conf]
    volumes: ["witness:/data", "./server.conf:/etc/vigil.conf:ro"]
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
  witness:
