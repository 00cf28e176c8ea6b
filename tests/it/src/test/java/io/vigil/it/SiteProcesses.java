package io.vigil.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.observe.InfoFields;
import io.vigil.it.consistency.ProxyNetwork;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A group with three nodes in the site east and some in west, 80 ms away and back. A site is one
 * loopback address, whose ports lead through a {@link ProxyNetwork} to the same ports of 127.0.0.1.
 * Clients reach every node, without delay.
 */
public final class SiteProcesses implements FaultDrill.Deployment, AutoCloseable {
  public static final String TLS_FILES =
      " --tls-ca-cert-file ../sites.crt --tls-cert-file ../sites.crt --tls-key-file ../sites.key";
  private static final InetAddress EAST = InetAddress.ofLiteral("127.0.0.2");
  private static final InetAddress WEST = InetAddress.ofLiteral("127.0.0.3");

  public final List<Integer> ports;
  public final List<Integer> east;
  public final List<Integer> west;
  private final Path folder;
  private final String tlsFiles;
  private final ProxyNetwork network = new ProxyNetwork();
  private final Map<Integer, ServerProcess> processes = new LinkedHashMap<>();
  private String password = GroupProcesses.PASSWORD;
  private String durability = "always";

  public SiteProcesses(Path folder, int standbys) throws IOException {
    this(folder, standbys, false);
  }

  /** With {@code tls}, the listed addresses need the files sites.crt and sites.key. */
  public SiteProcesses(Path folder, int standbys, boolean tls) throws IOException {
    this.folder = folder;
    int first = Ports.block(2 * (3 + standbys) + 1);
    ports = IntStream.range(first, first + 3 + standbys).boxed().toList();
    east = ports.subList(0, 3);
    west = ports.subList(3, ports.size());
    tlsFiles = tls ? TLS_FILES : "";
    if (tls) {
      createCertificate(folder);
    }
    network.delay(EAST, WEST, Duration.ofMillis(40));
    for (int port : ports) {
      int listed = listedPort(port);
      network.expose(host(port), listed, new InetSocketAddress("127.0.0.1", listed));
    }
  }

  public static void createCertificate(Path folder) throws IOException {
    Certificates.selfSigned(folder, "sites", EAST.getHostAddress(), WEST.getHostAddress());
  }

  /** The TLS port, if there is one. */
  public int listedPort(int port) {
    return tlsFiles.isEmpty() ? port : port + ports.size();
  }

  private String site(int port) {
    return east.contains(port) ? "east" : "west";
  }

  public InetAddress host(int port) {
    return east.contains(port) ? EAST : WEST;
  }

  public Path directory(int port) throws IOException {
    return Files.createDirectories(folder.resolve(Integer.toString(port)));
  }

  public SiteProcesses at(String level) {
    durability = level;
    return this;
  }

  public SiteProcesses start() throws IOException {
    for (int port : ports) {
      start(port);
    }
    assertThat(awaitWhole()).isIn(east);
    return this;
  }

  public void start(int port) throws IOException {
    start(
        port,
        ServerProcess.script("vigil-server").toString(),
        addresses(ports) + " --vigil-group-site " + site(port));
  }

  /** As a node of a group that has only the eastern nodes. */
  public void startWithoutSite(int port, String program) throws IOException {
    start(port, program, addresses(east));
  }

  private void start(int port, String program, String group) throws IOException {
    String options =
        "--vigil-group %s --vigil-group-timeout %s --vigil-group-durability %s --requirepass %s"
            .formatted(group, TestGroup.DOWN_AFTER_MS, durability, GroupProcesses.PASSWORD);
    run(port, program, options + (tlsFiles.isEmpty() ? "" : " --tls-port " + listedPort(port)));
  }

  /** Starts a proxy in the west, and returns its port. */
  public int startProxy() throws IOException {
    int port = ports.getLast() + ports.size() + 1;
    run(port, ServerProcess.script("launch").toString(), "proxy --group " + addresses(ports));
    process(port).awaitOutput("Forwarding to the primary");
    return port;
  }

  private void run(int port, String program, String options) throws IOException {
    String where =
        " --bind 127.0.0.1 --port " + port + " --bind-source-addr " + host(port).getHostAddress();
    List<String> command = new ArrayList<>(List.of(program));
    command.addAll(List.of((options + where + tlsFiles).split(" ", -1)));
    processes.put(port, ServerProcess.run(directory(port), List.of(), command));
  }

  private String addresses(List<Integer> nodes) {
    return nodes.stream()
        .map(port -> host(port).getHostAddress() + ":" + listedPort(port))
        .collect(Collectors.joining(" "));
  }

  /** Sends a command whose arguments are separated by spaces. */
  public String ask(int port, String command) throws IOException {
    return Client.text(Resp.askWith(password, port, command.split(" ", -1)));
  }

  public InfoFields info(int port) throws IOException {
    return InfoFields.parse(ask(port, "INFO replication"));
  }

  /** The nodes keep the first password in their options. */
  public void changePassword(int port, String next) throws IOException {
    assertThat(ask(port, "CONFIG SET requirepass " + next)).isEqualTo("OK");
    password = next;
  }

  public void partition() {
    network.cut(EAST, WEST);
  }

  public void heal() {
    network.heal();
  }

  /** Repeats FORCE until the site no longer hears a primary, and returns the reply. */
  public String force(int port) throws IOException {
    String command = "CONSISTENCY SWITCH " + site(port) + " FORCE";
    String[] reply = {""};
    Await.until(
        () -> "a forced switch, instead of " + reply[0],
        Await.PATIENCE,
        () -> {
          reply[0] = ask(port, command);
          return reply[0].startsWith("OK");
        });
    return reply[0];
  }

  /** Returns the primary once one site votes, and every node has its writes so far. */
  @Override
  public int awaitWhole() throws IOException {
    Await.until("two whole sites in " + folder, Await.PATIENCE, this::isWhole);
    int primary = namedPrimary();
    long offset = info(primary).number("master_repl_offset");
    for (int port : ports) {
      Await.until(
          port + " to catch up",
          Await.PATIENCE,
          () -> info(port).number("master_repl_offset") >= offset);
    }
    return primary;
  }

  private boolean isWhole() throws IOException {
    int primary = namedPrimary();
    InfoFields info = info(primary);
    int voters = (east.contains(primary) ? east : west).size();
    boolean whole =
        info.is("vigil_group_switching_to", "")
            && info.number("vigil_voters_online") == voters
            && info.number("vigil_group_standbys_online") == ports.size() - voters;
    for (int port : ports) {
      whole = whole && info(port).is("vigil_ready", "1");
    }
    return whole;
  }

  @Override
  public int namedPrimary() throws IOException {
    String address = info(ports.getLast()).text("vigil_group_primary");
    return ports.stream()
        .filter(port -> address.endsWith(":" + listedPort(port)))
        .findAny()
        .orElse(0);
  }

  @Override
  public ServerProcess process(int port) {
    return processes.get(port);
  }

  @Override
  public void restart(int port) throws IOException {
    process(port).awaitExit();
    start(port);
  }

  @Override
  public void handOver(int primary) throws IOException {
    assertThat(ask(primary, "CONSISTENCY SWITCH " + (east.contains(primary) ? "west" : "east")))
        .isEqualTo("OK");
  }

  @Override
  public void close() throws IOException {
    for (ServerProcess process : processes.values()) {
      process.close();
    }
    network.close();
  }
}
