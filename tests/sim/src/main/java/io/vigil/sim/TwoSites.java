package io.vigil.sim;

import static io.vigil.sim.OneLineGroup.consensus;

import io.vigil.core.consensus.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The nodes of a group whose sites are named east and west. */
record TwoSites(Scenario scenario, List<SimMachine> nodes) {
  static final String EAST = "east";
  static final String WEST = "west";
  static final long PATIENCE_MS = 40_000;

  /** Starts group {@code number}, from 0, whose eastern nodes have the lower addresses. */
  static TwoSites start(Scenario scenario, int number, int east, int west, String... config) {
    List<SimMachine> nodes = new ArrayList<>();
    for (int i = 0; i < east + west; i++) {
      nodes.add(
          scenario.server(
              host(number, i),
              "vigil-group " + addresses(number, east + west),
              line(i < east ? EAST : WEST),
              String.join("\n", config)));
    }
    return new TwoSites(scenario, nodes);
  }

  static String addresses(int number, int size) {
    return IntStream.range(0, size)
        .mapToObj(i -> host(number, i) + ":" + SimMachine.SERVER_PORT)
        .collect(Collectors.joining(" "));
  }

  private static String host(int number, int index) {
    return "10.1." + (number + 1) + "." + (index + 1);
  }

  static String line(String site) {
    return "vigil-group-site " + site + "\n";
  }

  static String otherThan(String site) {
    return site.equals(EAST) ? WEST : EAST;
  }

  static String siteOf(SimMachine node) {
    return node.node().group().sites().own();
  }

  List<SimMachine> in(String site) {
    return nodes.stream().filter(each -> siteOf(each).equals(site)).toList();
  }

  List<SimNetwork.Way> link() {
    return Scenario.ways(in(EAST), in(WEST));
  }

  TwoSites apart(long oneWayMs) {
    scenario.network.distance(link(), oneWayMs);
    return this;
  }

  /** Until the network heals. */
  void cutLink() {
    link().forEach(scenario.network::cut);
  }

  /** The running node that serves in the latest epoch, or null. */
  SimMachine primary() {
    return nodes.stream()
        .filter(each -> each.isAlive() && consensus(each).isServing())
        .max(Comparator.comparingLong(each -> consensus(each).view().epoch()))
        .orElse(null);
  }

  /** Ends all faults. */
  void repair() {
    scenario.network.heal();
    nodes.stream().filter(each -> !each.isAlive()).forEach(SimMachine::start);
  }

  /** Waits until exactly one site votes and all nodes follow its primary. Returns that site. */
  String awaitSettled() {
    scenario.awaitNoProblem(PATIENCE_MS, this::problem);
    return siteOf(primary());
  }

  private String problem() {
    SimMachine primary = primary();
    if (primary == null) {
      return "no primary";
    }
    View view = consensus(primary).view();
    if (view.isSwitching()
        || view.sites().members().size() != nodes.size()
        || !consensus(primary).servesWithAllOf(in(siteOf(primary)).size())) {
      return "the sites have not settled";
    }
    for (SimMachine node : nodes) {
      if (!node.isAlive()
          || !consensus(node).view().equals(view)
          || node.node().replication().service.nodeProblem() != null) {
        return node + " has not joined " + primary;
      }
    }
    return null;
  }

  void awaitEqualData() {
    awaitSettled();
    scenario.await(
        "equal offsets",
        PATIENCE_MS,
        () -> nodes.stream().map(each -> each.node().stream().offset()).distinct().count() == 1);
    byte[] digest = nodes.getFirst().node().keyspace().digest();
    nodes.forEach(
        each ->
            Violation.check(
                Arrays.equals(digest, each.node().keyspace().digest()), each + " has other data"));
  }

  /**
   * Repeats the command on the running nodes of that site, as an operator would. Returns the OK.
   */
  String switchTo(String site, boolean force) {
    long untilMs = scenario.nowMs() + PATIENCE_MS;
    for (int turn = 0; ; turn++) {
      SimMachine node = in(site).get(turn % in(site).size());
      String reply =
          force
              ? node.call("CONSISTENCY", "SWITCH", site, "FORCE")
              : node.call("CONSISTENCY", "SWITCH", site);
      if (reply.startsWith("OK")) {
        return reply;
      }
      Violation.check(scenario.nowMs() < untilMs, "SWITCH " + site + " keeps failing: " + reply);
      scenario.run(200);
    }
  }
}
