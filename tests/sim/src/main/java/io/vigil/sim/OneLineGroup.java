package io.vigil.sim;

import io.vigil.core.consensus.Consensus;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A self-managed group for scripted tests. Node {@code i}, from 0, starts at 10.0.0.(i+1) and is
 * listed as node(i+1).sim:6379.
 */
final class OneLineGroup {
  private static final long RECOVERY_MS = 60_000;

  private final Scenario scenario;
  private final List<SimMachine> nodes = new ArrayList<>();

  /** A group without nodes yet; see {@link #add}. */
  OneLineGroup(Scenario scenario) {
    this.scenario = scenario;
  }

  /**
   * Starts {@code size} nodes with these further config lines, and waits until all vote. In a
   * scenario with a witness, that is the last node.
   */
  static OneLineGroup start(Scenario scenario, int size, String... config) {
    OneLineGroup group = new OneLineGroup(scenario);
    String line = line(size) + (scenario.hasWitness ? "\n" + witnessLine(size - 1) : "");
    for (int i = 0; i < size; i++) {
      group.add(line, String.join("\n", config));
    }
    if (scenario.hasWitness) {
      WitnessCheck.watch(scenario, group::nodes);
    }
    return group.awaitWhole();
  }

  /** The {@code vigil-group} line that lists the first {@code size} nodes. */
  static String line(int size) {
    return IntStream.range(0, size)
        .mapToObj(i -> host(i) + ":" + SimMachine.SERVER_PORT)
        .collect(Collectors.joining(" ", "vigil-group ", ""));
  }

  static String witnessLine(int index) {
    return "vigil-group-witness " + host(index) + ":" + SimMachine.SERVER_PORT;
  }

  static String host(int index) {
    return "node" + (index + 1) + ".sim";
  }

  /** Starts the next node with exactly these config lines. */
  SimMachine add(String... config) {
    String address = "10.0.0." + (nodes.size() + 1);
    scenario.network.name(host(nodes.size()), address);
    nodes.add(scenario.server(address, config));
    return nodes.getLast();
  }

  List<SimMachine> nodes() {
    return nodes;
  }

  SimMachine node(int index) {
    return nodes.get(index);
  }

  List<SimMachine> others(SimMachine node) {
    return nodes.stream().filter(each -> each != node).toList();
  }

  /** The running node that serves in the latest epoch, or null. */
  SimMachine primary() {
    return primaryOf(nodes);
  }

  static SimMachine primaryOf(List<SimMachine> nodes) {
    SimMachine best = null;
    for (SimMachine node : nodes) {
      if (node.isAlive()
          && !node.isPaused()
          && consensus(node).isServing()
          && (best == null || consensus(node).view().epoch() > consensus(best).view().epoch())) {
        best = node;
      }
    }
    return best;
  }

  /** Waits until another node than {@code former} serves, and returns it. */
  SimMachine awaitSuccessor(SimMachine former, long timeoutMs) {
    scenario.await(
        "a successor of " + former, timeoutMs, () -> primary() != null && primary() != former);
    return primary();
  }

  /** Waits until exactly the running nodes vote, and all are at the primary's offset. */
  OneLineGroup awaitWhole() {
    scenario.awaitNoProblem(RECOVERY_MS, this::problem);
    return this;
  }

  private String problem() {
    List<SimMachine> running = nodes.stream().filter(SimMachine::isAlive).toList();
    SimMachine primary = primary();
    if (primary == null || !consensus(primary).servesWithAllOf(running.size())) {
      return "the group is not whole: "
          + running.stream().map(each -> each + " " + each.node().group().waitingFor()).toList();
    }
    for (SimMachine node : running) {
      boolean lags = node.node().stream().offset() != primary.node().stream().offset();
      if ((lags && !Witnesses.is(node)) || consensus(node).isAmnesic()) {
        return node + " is not at the offset of " + primary;
      }
    }
    return null;
  }

  static Consensus consensus(SimMachine node) {
    return node.node().replication().consensus();
  }
}
