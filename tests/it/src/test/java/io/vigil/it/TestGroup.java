package io.vigil.it;

import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A primary, two replicas and three Sentinels in processes of their own, for tests that kill some
 * of them.
 */
public final class TestGroup implements AutoCloseable {
  public static final String NAME = "mymaster";
  public static final Duration PATIENCE = Await.PATIENCE;

  /** Longer than a busy machine holds up a process, or a living primary is failed over. */
  public static final int DOWN_AFTER_MS = 3000;

  private static final int NODES = 3;

  private final Path directory;
  private final int firstPort;
  private final Map<Integer, Process> processes = new TreeMap<>();

  private final String nodeOptions;

  private TestGroup(Path directory, int firstPort, String nodeOptions) {
    this.directory = directory;
    this.firstPort = firstPort;
    this.nodeOptions = nodeOptions;
  }

  /**
   * Starts a group in a folder and waits until every Sentinel knows every member and the replicas
   * are in step. {@code nodeOptions} are more lines for the configuration of the data nodes.
   */
  public static TestGroup start(Path directory, String... nodeOptions) throws IOException {
    String options = String.join("\n", nodeOptions) + "\n";
    TestGroup group = new TestGroup(directory, Ports.block(NODES), options);
    try {
      for (int port : group.nodePorts()) {
        group.startNode(port, port == group.firstPort ? 0 : group.firstPort);
      }
      for (int port : group.nodePorts()) {
        Await.until(
            "node " + port + " answers", PATIENCE, () -> "PONG".equals(Resp.text(port, "PING")));
      }
      for (int port : group.sentinelPorts()) {
        group.startSentinel(port);
      }
      Await.until(group::describe, PATIENCE, group::isFormed);
      return group;
    } catch (IOException | RuntimeException | Error e) {
      group.close();
      throw e;
    }
  }

  public List<Integer> nodePorts() {
    return List.of(firstPort, firstPort + 1, firstPort + 2);
  }

  public List<Integer> sentinelPorts() {
    return nodePorts().stream().map(port -> port + Ports.SENTINEL_DISTANCE).toList();
  }

  /** The port of the primary in the eyes of the first Sentinel. */
  public int primaryPort() throws IOException {
    Reply reply = Resp.ask(sentinelPorts().getFirst(), "SENTINEL", "GET-MASTER-ADDR-BY-NAME", NAME);
    return Integer.parseInt(reply.elements().get(1).utf8());
  }

  /** Kills the primary with SIGKILL and returns its port. */
  public int killPrimary() throws IOException {
    int port = primaryPort();
    processes.get(port).destroyForcibly();
    return port;
  }

  /** Stops the node on {@code port}, in the middle of whatever it does; afterwards it stands. */
  public void suspend(int port) throws IOException {
    ServerProcess.stop(processes.get(port).pid());
  }

  /** Lets a suspended node go on. */
  public void resume(int port) throws IOException {
    ServerProcess.signal(processes.get(port).pid(), "CONT");
  }

  /** Stops a node with SIGTERM and starts it from the files that it left. */
  public void restartNode(int port) throws IOException {
    Process process = processes.get(port);
    process.destroy();
    Await.until("node " + port + " exits", PATIENCE, () -> !process.isAlive());
    start(port, Programs.server(), Files.readString(directory.resolve(port + "/conf")));
  }

  private void startNode(int port, int primaryPort) throws IOException {
    String text = "bind 127.0.0.1\nport " + port + "\nsave \"\"\nrepl-diskless-sync-delay 0\n";
    text += nodeOptions;
    if (primaryPort != 0) {
      text += "replicaof 127.0.0.1 " + primaryPort + "\n";
    }
    start(port, Programs.server(), text);
  }

  private void startSentinel(int port) throws IOException {
    start(
        port,
        Programs.sentinel(),
        """
        bind 127.0.0.1
        port %d
        sentinel monitor %s 127.0.0.1 %d 2
        sentinel down-after-milliseconds %s %d
        sentinel failover-timeout %s 10000
        """
            .formatted(port, NAME, firstPort, NAME, DOWN_AFTER_MS, NAME));
  }

  private void start(int port, String program, String configuration) throws IOException {
    Path folder = Files.createDirectories(directory.resolve(Integer.toString(port)));
    Path file = folder.resolve("conf");
    Files.writeString(file, configuration + "dir " + folder + "\n");
    ProcessBuilder builder = new ProcessBuilder(program, file.toString());
    builder
        .redirectErrorStream(true)
        .redirectOutput(Redirect.appendTo(folder.resolve("log").toFile()));
    processes.put(port, builder.start());
  }

  private boolean isFormed() throws IOException {
    for (int port : sentinelPorts()) {
      List<Reply> fields = Resp.ask(port, "SENTINEL", "MASTER", NAME).elements();
      if (!"2".equals(value(fields, "num-slaves"))
          || !"2".equals(value(fields, "num-other-sentinels"))) {
        return false;
      }
    }
    for (int port : nodePorts()) {
      if (port != firstPort && !Resp.info(port, "master_link_status").equals("up")) {
        return false;
      }
    }
    return true;
  }

  public static String value(List<Reply> fields, String name) {
    for (int i = 0; i + 1 < fields.size(); i += 2) {
      if (name.equals(fields.get(i).utf8())) {
        return fields.get(i + 1).utf8();
      }
    }
    return "";
  }

  private String describe() {
    StringBuilder text = new StringBuilder("the group has formed; the ends of the logs:");
    for (int port : processes.keySet()) {
      Path log = directory.resolve(Integer.toString(port)).resolve("log");
      try {
        List<String> lines = Files.readAllLines(log);
        text.append("\n").append(log).append('\n');
        text.append(String.join("\n", lines.subList(Math.max(0, lines.size() - 8), lines.size())));
      } catch (IOException e) {
        text.append("\n").append(e);
      }
    }
    return text.toString();
  }

  /** Kills what still runs. */
  @Override
  public void close() {
    List<Process> all = new ArrayList<>(processes.values());
    all.forEach(Process::destroyForcibly);
    for (Process process : all) {
      process.onExit().join();
    }
  }
}
