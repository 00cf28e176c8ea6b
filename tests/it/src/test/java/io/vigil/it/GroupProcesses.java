package io.vigil.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Three servers, or fewer, with the same {@code vigil-group} line, a password and an HTTP port
 * each.
 */
public final class GroupProcesses implements FaultDrill.Deployment, AutoCloseable {
  public static final String NAME = "orders";
  public static final String PASSWORD = "secret-password";
  private static final int NODES = 3;

  public final List<Integer> ports;
  private final Path folder;
  private final Map<Integer, ServerProcess> processes = new LinkedHashMap<>();
  private final List<String> options = new ArrayList<>();
  private List<String> environment = List.of();
  private int neverElected;
  private boolean hasReadPorts;
  private int witness;

  public GroupProcesses(Path folder) throws IOException {
    this(folder, NODES);
  }

  public GroupProcesses(Path folder, int nodes) throws IOException {
    this.folder = folder;
    int first = Ports.block(3 * NODES);
    ports = IntStream.range(first, first + nodes).boxed().toList();
  }

  /** Adds options for every node, which override the usual ones. */
  public GroupProcesses with(String... more) {
    options.addAll(List.of(more));
    return this;
  }

  public GroupProcesses withHeapMib(int mib) {
    environment = List.of("VIGIL_HEAP=" + mib);
    return this;
  }

  /** For the nodes that start from now on. */
  public GroupProcesses withReadPorts(boolean wanted) {
    hasReadPorts = wanted;
    return this;
  }

  /** For the nodes that start from now on. With 0, they name no witness. */
  public GroupProcesses withWitness(int port) {
    witness = port;
    return this;
  }

  public GroupProcesses withoutPassword() {
    return with("--requirepass", "");
  }

  /** Returns the port of the last node, which will always be a replica. */
  public int neverElectLast() {
    neverElected = ports.getLast();
    return neverElected;
  }

  public void start() throws IOException {
    for (int port : ports) {
      start(port);
    }
    awaitWhole();
  }

  public void start(int port) throws IOException {
    processes.put(
        port,
        ServerProcess.start(
            directory(port), new byte[0], environment, arguments(port).toArray(String[]::new)));
  }

  /** Starts a node with another server program, such as that of a {@link PreviousRelease}. */
  public void start(int port, String program) throws IOException {
    List<String> command = arguments(port);
    command.addFirst(program);
    processes.put(port, ServerProcess.run(directory(port), environment, command));
  }

  private Path directory(int port) throws IOException {
    return Files.createDirectories(folder.resolve(Integer.toString(port)));
  }

  private List<String> arguments(int port) {
    List<String> arguments = new ArrayList<>(List.of("--vigil-group"));
    ports.forEach(each -> arguments.add("127.0.0.1:" + each));
    if (witness != 0) {
      arguments.addAll(List.of("--vigil-group-witness", "127.0.0.1:" + witness));
    }
    arguments.addAll(List.of("--bind", "127.0.0.1", "--port", Integer.toString(port)));
    arguments.addAll(List.of("--vigil-group-name", NAME, "--requirepass", PASSWORD));
    arguments.addAll(List.of("--vigil-group-timeout", Integer.toString(TestGroup.DOWN_AFTER_MS)));
    arguments.addAll(List.of("--vigil-http-port", Integer.toString(httpPort(port))));
    arguments.addAll(port == neverElected ? List.of("--replica-priority", "0") : List.of());
    if (options.contains("--vigil-shards")) {
      arguments.addAll(List.of("--vigil-shards-cluster-port", Integer.toString(clusterPort(port))));
    }
    if (hasReadPorts) {
      arguments.addAll(List.of("--vigil-group-read-port", Integer.toString(readPort(port))));
    }
    arguments.addAll(options);
    return arguments;
  }

  /** Only the nodes of a shard have one. */
  public static int clusterPort(int port) {
    return port + 2 * NODES;
  }

  /** {@link Ports} keeps it free. */
  public static int readPort(int port) {
    return port + Ports.SENTINEL_DISTANCE;
  }

  public static int httpPort(int port) {
    return port + NODES;
  }

  /** Starts a proxy with its default heap. */
  public ServerProcess startProxy(int port, String... more) throws IOException {
    return startProxy(Programs.root().resolve("vigil"), port, more);
  }

  public ServerProcess startProxy(Path launcher, int port, String... more) throws IOException {
    List<String> command = new ArrayList<>(List.of(launcher.toString()));
    command.addAll(List.of("proxy", "--port", Integer.toString(port), "--group"));
    ports.forEach(each -> command.add("127.0.0.1:" + each));
    command.addAll(List.of(more));
    return ServerProcess.run(folder, List.of("VIGIL_HEAP="), command);
  }

  @Override
  public void restart(int port) throws IOException {
    process(port).awaitExit();
    start(port);
  }

  @Override
  public void handOver(int primary) throws IOException {
    assertThat(ask(primary, "SENTINEL", "FAILOVER", NAME).utf8()).isEqualTo("OK");
  }

  /** Asks the last node; see {@link #neverElectLast}. */
  @Override
  public int namedPrimary() throws IOException {
    return primaryOf(ports.getLast());
  }

  @Override
  public ServerProcess process(int port) {
    return processes.get(port);
  }

  public static Reply ask(int port, String... words) throws IOException {
    return Resp.askWith(PASSWORD, port, words);
  }

  /** The port of the live primary that a node names, or 0. */
  public static int primaryOf(int port) throws IOException {
    for (Reply primary : ask(port, "SENTINEL", "MASTERS").elements()) {
      if (!TestGroup.value(primary.elements(), "flags").contains("s_down")) {
        return Integer.parseInt(TestGroup.value(primary.elements(), "port"));
      }
    }
    return 0;
  }

  /** Returns the primary's port once all nodes name it, and all vote. */
  @Override
  public int awaitWhole() throws IOException {
    Await.until("a whole group in " + folder, Await.PATIENCE, this::isWhole);
    return primaryOf(ports.getFirst());
  }

  private boolean isWhole() throws IOException {
    int primary = primaryOf(ports.getFirst());
    for (int port : ports) {
      String quorum = ask(port, "SENTINEL", "CKQUORUM", NAME).utf8();
      // A group of one or two cannot fail over, so a warning always follows its OK.
      boolean lacksQuorum =
          ports.size() >= NODES && !quorum.matches("OK " + ports.size() + " .* reached");
      if (primary == 0 || primaryOf(port) != primary || lacksQuorum) {
        return false;
      }
    }
    return Resp.field(ask(primary, "INFO").utf8(), "vigil_voters_online").equals("" + ports.size());
  }

  public int otherThan(int port) {
    return ports.get((ports.indexOf(port) + 1) % ports.size());
  }

  /** Returns the port of the primary that has replaced {@code old}. */
  public int awaitSuccessor(int old) throws IOException {
    int observer = otherThan(old);
    Await.until(
        "a successor of " + old + " in " + folder,
        Await.PATIENCE,
        () -> !List.of(0, old).contains(primaryOf(observer)));
    return primaryOf(observer);
  }

  @Override
  public void close() throws IOException {
    for (ServerProcess process : processes.values()) {
      process.close();
    }
  }
}
