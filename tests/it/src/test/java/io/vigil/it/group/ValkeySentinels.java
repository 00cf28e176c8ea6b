package io.vigil.it.group;

import static io.vigil.it.GroupProcesses.NAME;
import static io.vigil.it.GroupProcesses.PASSWORD;
import static io.vigil.it.GroupProcesses.ask;

import io.vigil.core.resp.Reply;
import io.vigil.it.Await;
import io.vigil.it.FaultDrill;
import io.vigil.it.Peer;
import io.vigil.it.Ports;
import io.vigil.it.Resp;
import io.vigil.it.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Three Valkey servers that fsync every write, and three Sentinels with a group's timeout. */
final class ValkeySentinels implements FaultDrill.Deployment, AutoCloseable {
  final List<Integer> sentinels;
  private final List<Integer> servers;
  private final Path folder;
  private final Map<Integer, ServerProcess> processes = new LinkedHashMap<>();

  ValkeySentinels(Path folder) throws IOException {
    this.folder = folder;
    int first = Ports.block(6);
    servers = List.of(first, first + 1, first + 2);
    sentinels = List.of(first + 3, first + 4, first + 5);
  }

  void start() throws IOException {
    for (int port : servers) {
      startServer(port, servers.getFirst());
    }
    Await.until("two replicas", Await.PATIENCE, () -> hasBothReplicas(servers.getFirst()));
    String configuration =
        """
        sentinel monitor %1$s 127.0.0.1 %2$d 2
        sentinel auth-pass %1$s %3$s
        sentinel down-after-milliseconds %1$s 1000
        sentinel failover-timeout %1$s 5000
        """;
    for (int port : sentinels) {
      launch(port, configuration.formatted(NAME, servers.getFirst(), PASSWORD), "--sentinel");
    }
    awaitWhole();
  }

  private void startServer(int port, int primary) throws IOException {
    String configuration =
        """
        requirepass %1$s
        masterauth %1$s
        appendonly yes
        appendfsync always
        repl-diskless-sync-delay 0
        """;
    String follows = port == primary ? "" : "replicaof 127.0.0.1 " + primary + "\n";
    launch(port, configuration.formatted(PASSWORD) + follows);
  }

  private void launch(int port, String configuration, String... options) throws IOException {
    Path directory = Files.createDirectories(folder.resolve(Integer.toString(port)));
    Path file = directory.resolve("valkey.conf");
    Files.writeString(file, "bind 127.0.0.1\nport " + port + "\n" + configuration);
    List<String> command = new ArrayList<>(List.of(Peer.VALKEY_9.server(), file.toString()));
    command.addAll(List.of(options));
    processes.put(port, ServerProcess.run(directory, List.of(), command));
  }

  private static boolean hasBothReplicas(int primary) throws IOException {
    return ask(primary, "INFO", "replication").utf8().split("state=online", -1).length == 3;
  }

  @Override
  public int awaitWhole() throws IOException {
    Await.until("whole Sentinels in " + folder, Await.PATIENCE, this::isWhole);
    return namedPrimary();
  }

  private boolean isWhole() throws IOException {
    int primary = namedPrimary();
    for (int port : sentinels) {
      String status = "status=ok,address=127.0.0.1:" + primary + ",slaves=2,sentinels=3";
      List<Reply> replicas = Resp.ask(port, "SENTINEL", "REPLICAS", NAME).elements();
      if (!Resp.text(port, "INFO").contains(status)
          || !replicas.stream().allMatch(ValkeySentinels::isHealthy)) {
        return false;
      }
    }
    return hasBothReplicas(primary);
  }

  private static boolean isHealthy(Reply replica) {
    List<String> fields = replica.elements().stream().map(Reply::utf8).toList();
    return fields.get(fields.indexOf("flags") + 1).equals("slave");
  }

  /** Any Sentinel may lead a failover, and then knows the successor first. */
  @Override
  public int namedPrimary() throws IOException {
    int primary = 0;
    long latest = -1;
    for (int port : sentinels) {
      List<String> fields =
          Resp.ask(port, "SENTINEL", "MASTER", NAME).elements().stream().map(Reply::utf8).toList();
      long epoch = Long.parseLong(fields.get(fields.indexOf("config-epoch") + 1));
      if (epoch > latest) {
        latest = epoch;
        Reply address = Resp.ask(port, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", NAME);
        primary = Integer.parseInt(address.elements().get(1).utf8());
      }
    }
    return primary;
  }

  @Override
  public ServerProcess process(int port) {
    return processes.get(port);
  }

  @Override
  public void restart(int port) throws IOException {
    startServer(port, namedPrimary());
  }

  @Override
  public void handOver(int primary) {
    Await.until(
        "a planned failover",
        Await.PATIENCE,
        () ->
            Resp.text(sentinels.getFirst(), "SENTINEL", "FAILOVER", NAME, "COORDINATED")
                .equals("OK"));
  }

  @Override
  public void close() throws IOException {
    for (ServerProcess process : processes.values()) {
      process.close();
    }
  }
}
