package io.vigil.sim;

import io.vigil.core.config.Durability;
import io.vigil.core.consensus.Consensus;
import io.vigil.core.consensus.Controls;
import io.vigil.core.consensus.LogPosition;
import io.vigil.core.node.Node;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Checks all the time that a witness never leads and holds no key, and that at {@code always} a
 * data node has fsynced each position that it acknowledges.
 */
final class WitnessCheck {
  static final String UNSYNCED = "The witness has acknowledged what no data node has fsynced";

  private static final long EVERY_MS = 2;

  private final Scenario scenario;
  private final Supplier<List<SimMachine>> nodes;

  /** The last process seen on each machine, which may have fsynced more before it ended. */
  private final Map<SimMachine, Node> seen = new LinkedHashMap<>();

  /** The furthest offset that a data node has fsynced, by epoch. */
  private final Map<Long, Long> synced = new HashMap<>();

  private boolean wasRelaxed;

  private WitnessCheck(Scenario scenario, Supplier<List<SimMachine>> nodes) {
    this.scenario = scenario;
    this.nodes = nodes;
  }

  static void watch(Scenario scenario, Supplier<List<SimMachine>> nodes) {
    scenario.after(EVERY_MS, new WitnessCheck(scenario, nodes)::check);
  }

  private void check() {
    seen.values().forEach(this::noteFsync);
    for (SimMachine machine : nodes.get()) {
      if (seen.put(machine, machine.node()) != machine.node()) {
        noteFsync(machine.node());
      }
    }
    nodes.get().stream().filter(Witnesses::is).forEach(this::check);
    scenario.after(EVERY_MS, this::check);
  }

  private void noteFsync(Node node) {
    wasRelaxed |= node.replication().settings.durability() != Durability.ALWAYS;
    Consensus consensus = node.replication().consensus();
    if (consensus.view().isActive() && !consensus.isWitness()) {
      LogPosition durable = new Controls(consensus).acknowledged();
      synced.merge(durable.epoch(), durable.offset(), Math::max);
    }
  }

  private void check(SimMachine witness) {
    Consensus consensus = StrongDeployment.consensus(witness);
    Violation.check(consensus.leadership() == null, "The witness leads");
    Violation.check(witness.node().keyspace().size() == 0, "The witness holds a key");
    if (wasRelaxed || !consensus.view().isActive()) {
      return;
    }
    LogPosition acknowledged = new Controls(consensus).acknowledged();
    long offset = synced.getOrDefault(acknowledged.epoch(), 0L);
    if (acknowledged.offset() > offset) {
      throw new Violation(UNSYNCED + ": " + acknowledged + " is beyond " + offset);
    }
  }
}
