package io.vigil.it.outage;

import io.vigil.it.Await;
import io.vigil.it.GroupProcesses;
import io.vigil.it.Ports;
import io.vigil.it.Resp;
import io.vigil.it.ServerProcess;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import redis.clients.jedis.Jedis;

/** The control: each machine runs Redis with an AOF, and a Sentinel that is as quick as Vigil. */
final class RedisWithSentinel implements Store {
  private static final String NAME = GroupProcesses.NAME;
  private static final String NETWORK =
      "bind 127.0.0.1\nprotected-mode no\nbind-source-addr " + SPARED + "\n";

  private final Path folder;
  private final List<Integer> ports;
  private final Map<Integer, List<ServerProcess>> machines = new HashMap<>();

  RedisWithSentinel(Path folder) throws IOException {
    this.folder = folder;
    int first = Ports.block(3);
    ports = List.of(first, first + 1, first + 2);
    for (int port : ports) {
      Path directory = Files.createDirectories(directory(port));
      Files.writeString(directory.resolve("redis.conf"), NETWORK + redisConfig(port));
      Files.writeString(directory.resolve("sentinel.conf"), NETWORK + sentinelConfig(port));
    }
  }

  private Path directory(int port) {
    return folder.resolve("redis-" + port);
  }

  private String redisConfig(int port) {
    return """
    port %d
    appendonly yes
    repl-diskless-sync-delay 0
    replica-announce-ip 127.0.0.1
    replica-priority %d
    """
            .formatted(port, port == ports.getLast() ? 0 : 100)
        + (port == ports.getFirst() ? "" : "replicaof 127.0.0.1 " + ports.getFirst() + "\n");
  }

  private String sentinelConfig(int port) {
    return """
    port %1$d
    sentinel announce-ip 127.0.0.1
    sentinel monitor %2$s 127.0.0.1 %3$d 2
    sentinel down-after-milliseconds %2$s 1000
    sentinel failover-timeout %2$s 5000
    """
        .formatted(sentinelPort(port), NAME, ports.getFirst());
  }

  private static int sentinelPort(int port) {
    return port + Ports.SENTINEL_DISTANCE;
  }

  @Override
  public List<Integer> ports() {
    return ports;
  }

  @Override
  public List<Integer> sentinelPorts() {
    return ports.stream().map(RedisWithSentinel::sentinelPort).toList();
  }

  @Override
  public int writablePort() throws IOException {
    Socket socket = Store.connect(sentinelPorts().getLast());
    try (Jedis sentinel = new Jedis(() -> socket)) {
      return Integer.parseInt(sentinel.sentinelGetMasterAddrByName(NAME).get(1));
    }
  }

  @Override
  public int awaitWhole() throws IOException {
    Await.until("Redis with two replicas in " + folder, Await.PATIENCE, this::isWhole);
    return writablePort();
  }

  private boolean isWhole() throws IOException {
    String expected = "status=ok,address=127.0.0.1:" + writablePort() + ",slaves=2,sentinels=3";
    for (int port : sentinelPorts()) {
      if (!Resp.info(port, "master0").endsWith(expected)) {
        return false;
      }
    }
    String replication = Resp.text(writablePort(), "INFO", "replication");
    return replication.lines().filter(line -> line.contains("state=online")).count() == 2;
  }

  @Override
  public void awaitSuccessor(int old) {
    Await.until("a successor of Redis in " + folder, Await.PATIENCE, () -> writablePort() != old);
  }

  /** Sentinel refuses until it has heard from the replicas, and may abort what it has accepted. */
  @Override
  public void handOver(int primary) {
    Await.until(
        "a failover of Redis in " + folder,
        Await.PATIENCE,
        () -> {
          boolean hasMoved = writablePort() != primary;
          if (!hasMoved) {
            Resp.text(sentinelPorts().getLast(), "SENTINEL", "FAILOVER", NAME);
          }
          return hasMoved;
        });
  }

  @Override
  public void signal(int port, String signal) throws IOException {
    for (ServerProcess server : machines.get(port)) {
      server.signal(signal);
    }
  }

  @Override
  public void stop(int port, String signal) throws IOException {
    for (ServerProcess server : machines.get(port)) {
      server.signal(signal);
      server.awaitExit();
    }
  }

  @Override
  public void stopWithCare(int port) throws IOException {
    if (port == writablePort()) {
      handOver(port);
      awaitSuccessor(port);
    }
    stop(port, "TERM");
  }

  @Override
  public void start(int port) throws IOException {
    machines.put(port, List.of(run(port, "redis.conf"), run(port, "sentinel.conf", "--sentinel")));
  }

  private ServerProcess run(int port, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("redis-server"));
    command.addAll(List.of(arguments));
    return ServerProcess.run(directory(port), List.of(), command);
  }

  @Override
  public void close() throws IOException {
    for (List<ServerProcess> machine : machines.values()) {
      for (ServerProcess server : machine) {
        server.close();
      }
    }
  }
}
