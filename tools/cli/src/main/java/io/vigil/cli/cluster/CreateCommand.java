package io.vigil.cli.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/** {@code create}: makes one cluster of empty nodes. */
final class CreateCommand {
  private final ClusterManager manager;
  private final ClusterOptions options;
  private final Links links;
  private final Report report;

  CreateCommand(ClusterManager manager) {
    this.manager = manager;
    this.options = manager.options;
    this.links = manager.links;
    this.report = manager.report;
  }

  boolean run() throws IOException {
    List<Node> nodes = readNodes();
    requireEnough(nodes.size());
    report.info(">>> Performing hash slots allocation on " + nodes.size() + " nodes...\n");
    CreatePlan plan = CreatePlan.of(nodes, options.replicas);
    show(plan);
    apply(plan, improve(nodes, plan.masterByReplica()));
    manager.check.showNodes(nodes);
    if (options.yes || manager.questions.confirm("Can I set the above configuration?")) {
      carryOut(nodes);
    }
    return true;
  }

  private List<Node> readNodes() throws IOException {
    List<Node> nodes = new ArrayList<>();
    for (byte[] argument : options.arguments) {
      String text = new String(argument, StandardCharsets.UTF_8);
      NodeAddress address = NodeAddress.parse(text);
      if (address == null) {
        throw new CommandEnd("Invalid address format: " + text);
      }
      Node node = new Node(address);
      manager.reader.connect(node);
      manager.reader.describe(node);
      manager.reader.requireEmpty(node);
      nodes.add(node);
    }
    manager.reader.readZones(nodes);
    return nodes;
  }

  private void requireEnough(int nodes) throws IOException {
    if (CreatePlan.masters(nodes, options.replicas) >= CreatePlan.FEWEST_MASTERS) {
      return;
    }
    report.error(
        "*** ERROR: Invalid configuration for cluster creation.\n"
            + "*** Redis Cluster requires at least 3 master nodes.\n"
            + "*** This is not possible with "
            + nodes
            + " nodes and "
            + options.replicas
            + " replicas per node.");
    int enough = CreatePlan.FEWEST_MASTERS * (options.replicas + 1);
    throw report.failure("\n*** At least " + enough + " nodes are required.\n");
  }

  private void show(CreatePlan plan) throws IOException {
    int number = 0;
    for (CreatePlan.Share share : plan.shares()) {
      report.plain(
          "Master[" + number++ + "] -> Slots " + share.first() + " - " + share.last() + "\n");
    }
    show(plan.replicas());
    if (plan.extra() != null) {
      report.plain("Adding extra replicas...\n");
      show(plan.extra());
    }
  }

  private void show(List<CreatePlan.Pair> pairs) throws IOException {
    for (CreatePlan.Pair pair : pairs) {
      report.plain("Adding replica " + pair.replica() + " to " + pair.master() + "\n");
    }
  }

  private Map<Node, Node> improve(List<Node> nodes, Map<Node, Node> masterByReplica)
      throws IOException {
    AntiAffinity affinity = new AntiAffinity(nodes);
    if (affinity.score(masterByReplica) == 0) {
      return masterByReplica;
    }
    report.info(">>> Trying to optimize slaves allocation for anti-affinity\n");
    Map<Node, Node> best = affinity.improve(masterByReplica, RandomGenerator.getDefault());
    if (affinity.score(best) == 0) {
      report.success("[OK] Perfect anti-affinity obtained!\n");
    }
    warn(affinity.score(best, AntiAffinity.HOST), "host");
    warn(affinity.score(best, AntiAffinity.ZONE), "zone");
    return best;
  }

  private void warn(int score, String place) throws IOException {
    if (score >= AntiAffinity.WITH_MASTER) {
      report.warning("[WARNING] Some slaves are in the same " + place + " as their master\n");
    } else if (score > 0) {
      report.warning("[WARNING] Some slaves of the same master are in the same " + place + "\n");
    }
  }

  private static void apply(CreatePlan plan, Map<Node, Node> masterByReplica) {
    for (CreatePlan.Share share : plan.shares()) {
      share.master().slots.set(share.first(), share.last() + 1);
      share.master().isPlanned = true;
    }
    masterByReplica.forEach(
        (replica, master) -> {
          replica.primary = master.id;
          replica.isPlanned = true;
        });
  }

  private void carryOut(List<Node> nodes) throws IOException {
    for (Node node : nodes) {
      if (node.isPlanned && !node.isReplica()) {
        links.ask(node, addSlots(node));
      }
    }
    report.info(">>> Nodes configuration updated\n");
    report.info(">>> Assign a different config epoch to each node\n");
    int epoch = 1;
    for (Node node : nodes) {
      links.ask(node, "CLUSTER", "SET-CONFIG-EPOCH", Integer.toString(epoch++));
    }
    report.info(">>> Sending CLUSTER MEET messages to join the cluster\n");
    for (Node node : nodes.subList(1, nodes.size())) {
      links.order(node, meet(nodes.getFirst()));
    }
    manager.agreement.await(nodes);
    for (Node node : nodes) {
      if (node.isReplica()) {
        links.ask(node, "CLUSTER", "REPLICATE", node.primary);
      }
      node.isPlanned = false;
    }
    manager.check.run(manager.reader.read(nodes.getFirst()), true);
  }

  private static String[] addSlots(Node node) {
    List<String> words = new ArrayList<>(List.of("CLUSTER", "ADDSLOTS"));
    node.slots.stream().mapToObj(Integer::toString).forEach(words::add);
    return words.toArray(new String[0]);
  }

  /** The command that introduces a node, whose name has to be looked up for that. */
  static String[] meet(Node node) {
    String address;
    try {
      address = InetAddress.getByName(node.given.host()).getHostAddress();
    } catch (IOException e) {
      throw new CommandEnd("Invalid IP address or hostname specified: " + node.given.host());
    }
    String port = Integer.toString(node.given.port());
    return node.told.hasUnusualBusPort()
        ? new String[] {"CLUSTER", "MEET", address, port, Integer.toString(node.told.busPort())}
        : new String[] {"CLUSTER", "MEET", address, port};
  }
}
