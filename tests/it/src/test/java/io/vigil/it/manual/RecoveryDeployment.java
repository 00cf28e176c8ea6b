package io.vigil.it.manual;

import static io.vigil.it.GroupProcesses.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.observe.InfoFields;
import io.vigil.it.Await;
import io.vigil.it.Client;
import io.vigil.it.Ports;
import io.vigil.it.Resp;
import io.vigil.it.ServerProcess;
import io.vigil.it.SiteProcesses;
import io.vigil.it.TestGroup;
import io.vigil.it.consistency.ProxyNetwork;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Groups of real processes on the two sides of a link that can be cut. The listed addresses lead
 * through a {@link ProxyNetwork}; the test's own clients use a plain port of 127.0.0.1.
 */
final class RecoveryDeployment implements AutoCloseable {
  private static final InetAddress EAST = InetAddress.ofLiteral("127.0.0.2");
  private static final InetAddress WEST = InetAddress.ofLiteral("127.0.0.3");

  /** Each string is a group, with a letter for the side of each node. */
  enum Layout {
    GROUP(false, "eew"),
    SHARDS(false, "eew", "eew"),
    SITES(true, "ew"),
    WIDE_SITES(true, "eeww"),
    SHARDS_WITH_SITES(true, "ew", "ew");

    final boolean hasSites;
    private final String groups;

    Layout(boolean hasSites, String... groups) {
      this.hasSites = hasSites;
      this.groups = String.join(" ", groups);
    }
  }

  record Node(int group, boolean isEast, int port, int listedPort, Path directory) {
    InetAddress host() {
      return isEast ? EAST : WEST;
    }

    String site() {
      return isEast ? "east" : "west";
    }

    String address() {
      return host().getHostAddress() + ":" + listedPort;
    }

    /** The arguments are separated by spaces. */
    String ask(String command) throws IOException {
      return Client.text(Resp.askWith(PASSWORD, port, command.split(" ", -1)));
    }

    /** Repeats a command until it is accepted, as an operator would. */
    void insist(String command) {
      String[] reply = {""};
      Await.until(
          () -> command + " on " + this + ": " + reply[0],
          Await.PATIENCE,
          () -> {
            reply[0] = ask(command);
            return reply[0].startsWith("OK");
          });
    }

    InfoFields info() throws IOException {
      return InfoFields.parse(ask("INFO replication"));
    }
  }

  final List<Node> nodes = new ArrayList<>();
  final Layout layout;
  final int groups;
  private final Path folder;
  private final String level;
  private final boolean tls;
  private final ProxyNetwork network = new ProxyNetwork();
  private final Map<Node, ServerProcess> processes = new LinkedHashMap<>();

  RecoveryDeployment(Path folder, Layout layout, String level, boolean tls) throws IOException {
    this.folder = folder;
    this.layout = layout;
    this.level = level;
    this.tls = tls;
    String[] sides = layout.groups.split(" ", -1);
    groups = sides.length;
    for (int group = 0; group < groups; group++) {
      for (int i = 0; i < sides[group].length(); i++) {
        nodes.add(create(group, sides[group].charAt(i) == 'e'));
      }
    }
    if (tls) {
      SiteProcesses.createCertificate(folder);
    }
  }

  private Node create(int group, boolean isEast) throws IOException {
    int port = Ports.block(2);
    Node node = new Node(group, isEast, port, tls ? port + 1 : port, folder.resolve("node" + port));
    network.expose(
        node.host(), node.listedPort, new InetSocketAddress("127.0.0.1", node.listedPort));
    return node;
  }

  /** Starts an empty node under a new address in the place of a stopped one. */
  void replace(Node old) throws IOException {
    Node node = create(old.group, old.isEast);
    nodes.set(nodes.indexOf(old), node);
    start(List.of(node));
  }

  List<Node> where(Predicate<Node> condition) {
    return nodes.stream().filter(condition).toList();
  }

  List<Node> group(int number) {
    return where(each -> each.group == number);
  }

  static String addresses(List<Node> some) {
    return some.stream().map(Node::address).collect(Collectors.joining(" "));
  }

  /** The options with which a tool connects to that node, except for its listed port. */
  Object[] toolOptions(Node node, Object... more) {
    List<Object> options =
        new ArrayList<>(List.of("-h", node.host().getHostAddress(), "-a", PASSWORD));
    if (tls) {
      Path cert = folder.resolve("sites.crt");
      options.addAll(
          List.of("--tls", "--cacert", cert, "--cert", cert, "--key", folder.resolve("sites.key")));
    }
    return Stream.concat(options.stream(), Stream.of(more)).toArray();
  }

  void start(List<Node> some, String... more) throws IOException {
    for (Node node : some) {
      String options =
          "--bind 127.0.0.1 --port %s --bind-source-addr %s --requirepass %s"
                  .formatted(node.port, node.host().getHostAddress(), PASSWORD)
              + " --vigil-group %s --vigil-group-timeout %s --vigil-group-durability %s"
                  .formatted(addresses(group(node.group)), TestGroup.DOWN_AFTER_MS, level)
              + (layout.hasSites ? " --vigil-group-site " + node.site() : "")
              + (groups > 1 ? " --vigil-shards " + addresses(group(0)) : "")
              + (tls ? " --tls-port " + node.listedPort + SiteProcesses.TLS_FILES : "");
      String[] all =
          Stream.concat(Stream.of(options.split(" ", -1)), Stream.of(more)).toArray(String[]::new);
      processes.put(node, ServerProcess.start(Files.createDirectories(node.directory), all));
    }
  }

  void kill(List<Node> some) throws IOException {
    some.forEach(each -> processes.get(each).process().destroyForcibly());
    for (Node node : some) {
      processes.get(node).awaitExit();
    }
  }

  /** Kills them and takes their directories away, which stay for the diagnosis of a failure. */
  void destroy(List<Node> some) throws IOException {
    kill(some);
    for (Node node : some) {
      Files.move(
          node.directory, Files.createTempDirectory(folder, "lost").resolve("node" + node.port));
    }
  }

  void cut() {
    network.cut(EAST, WEST);
  }

  void heal() {
    network.heal();
  }

  /** Waits until each group has one primary, all nodes have its writes, and no slot moves. */
  void awaitWhole() {
    String[] problem = {""};
    Await.until(
        () -> folder + ": " + problem[0],
        Await.PATIENCE,
        () -> {
          processes.forEach(
              (node, process) ->
                  assertThat(process.process().isAlive() || !nodes.contains(node))
                      .as("%s runs", node)
                      .isTrue());
          problem[0] = problem();
          return problem[0] == null;
        });
  }

  private String problem() throws IOException {
    for (int group = 0; group < groups; group++) {
      List<Node> members = group(group);
      String named = members.getFirst().info().text("vigil_group_primary");
      Node primary =
          members.stream().filter(each -> each.address().equals(named)).findAny().orElse(null);
      if (primary == null) {
        return "group " + group + " has no primary";
      }
      InfoFields lead = primary.info();
      long standbys =
          members.stream().filter(each -> layout.hasSites && each.isEast != primary.isEast).count();
      if (lead.number("vigil_voters_online") != members.size() - standbys
          || lead.number("vigil_voters") != members.size() - standbys
          || (layout.hasSites && lead.number("vigil_group_standbys_online") != standbys)) {
        return primary.ask("INFO replication");
      }
      for (Node node : members) {
        InfoFields info = node.info();
        if (!info.is("vigil_ready", "1")
            || !info.is("master_replid", lead.text("master_replid"))
            || info.number("master_repl_offset") < lead.number("master_repl_offset")) {
          return node.ask("INFO replication");
        }
      }
    }
    if (groups == 1) {
      return null;
    }
    String text = nodes.getFirst().ask("SHARDS STATUS");
    InfoFields status = InfoFields.parse(text);
    return status.is("state", "balanced") && status.number("shards") == groups ? null : text;
  }

  @Override
  public void close() throws IOException {
    kill(List.copyOf(processes.keySet()));
    network.close();
  }
}
