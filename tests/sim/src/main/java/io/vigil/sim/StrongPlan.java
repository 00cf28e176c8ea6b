package io.vigil.sim;

import io.vigil.core.base.Rng;
import io.vigil.core.config.Durability;
import io.vigil.sim.Deployment.Storage;
import java.util.ArrayList;
import java.util.List;

/**
 * What a {@link StrongWorld} runs. The faults of a round overlap; then everything is repaired.
 *
 * @param size the data nodes of the group, or of the cluster's first shard
 * @param timeoutMs down-after, the cluster's node timeout or {@code vigil-group-timeout}
 */
record StrongPlan(
    Topology topology,
    int size,
    Storage storage,
    Mode mode,
    long timeoutMs,
    List<List<FaultStep>> rounds) {
  enum Mode {
    STRONG,
    /** The first round does not wait for the group to form. */
    FORMING,
    /**
     * Starts asynchronous and is switched under load. A self-managed group starts as one server,
     * and its first round hits the formation.
     */
    SWITCHED_ON,
    SWITCHED_OFF_AND_ON,
    /** The control, whose histories the checker must reject. */
    ASYNC;

    boolean startsStrong() {
      return this == STRONG || this == FORMING || this == SWITCHED_OFF_AND_ON;
    }
  }

  static StrongPlan draw(long seed) {
    Rng rng = Rng.stream(seed, "strong plan");
    boolean cluster = rng.nextInt(3) == 0;
    int size = rng.nextInt(cluster ? 8 : 3) == 0 ? 5 : 3;
    Storage storage =
        rng.nextInt(2) == 0 ? Storage.AOF_ALWAYS : Deployment.oneOf(rng, Storage.values());
    Mode mode =
        switch (rng.nextInt(12)) {
          case 0, 1 -> Mode.SWITCHED_ON;
          case 2 -> Mode.SWITCHED_OFF_AND_ON;
          default -> Mode.STRONG;
        };
    List<List<FaultStep>> rounds = new ArrayList<>();
    for (int left = rng.nextInt(4) == 0 ? 2 : 1; left > 0; left--) {
      boolean migrates = cluster && rng.nextInt(3) == 0;
      FaultScript script = migrates ? FaultScript.MIGRATION : FaultScript.draw(rng, false);
      List<FaultStep> steps = new ArrayList<>(script.steps);
      for (int more = 1 + rng.nextInt(5); more > 0; more--) {
        steps.add(FaultStep.draw(rng, false));
      }
      rounds.add(steps);
    }
    Topology topology = cluster ? Topology.CLUSTER : Topology.SENTINEL;
    return new StrongPlan(topology, size, storage, mode, rng.nextInt(3) == 0 ? 1_000 : 500, rounds);
  }

  static StrongPlan drawGroup(long seed) {
    Rng rng = Rng.stream(seed, "group plan");
    int size = rng.nextInt(3) == 0 ? 5 : 3;
    Mode mode =
        switch (rng.nextInt(8)) {
          case 0, 1 -> Mode.FORMING;
          case 2 -> Mode.SWITCHED_ON;
          default -> Mode.STRONG;
        };
    List<List<FaultStep>> rounds = new ArrayList<>();
    for (int left = rng.nextInt(4) == 0 ? 2 : 1; left > 0; left--) {
      boolean forms = mode != Mode.STRONG && rounds.isEmpty();
      List<FaultStep> steps =
          new ArrayList<>(
              forms ? List.of(FaultStep.drawForFormation(rng)) : FaultScript.draw(rng, true).steps);
      for (int more = 1 + rng.nextInt(5); more > 0; more--) {
        steps.add(FaultStep.draw(rng, true));
      }
      rounds.add(steps);
    }
    long timeoutMs = rng.nextInt(3) == 0 ? 1_000 : 500;
    return new StrongPlan(Topology.GROUP, size, Storage.AOF_ALWAYS, mode, timeoutMs, rounds);
  }

  boolean cluster() {
    return topology == Topology.CLUSTER;
  }

  boolean group() {
    return topology == Topology.GROUP;
  }

  boolean has(FaultStep.Fault fault) {
    return rounds.stream().flatMap(List::stream).anyMatch(step -> step.fault() == fault);
  }

  StrongPlan in(Mode other) {
    return new StrongPlan(topology, size, storage, other, timeoutMs, rounds);
  }

  StrongPlan followedBy(List<FaultStep> round) {
    List<List<FaultStep>> all = new ArrayList<>(rounds);
    all.add(round);
    return new StrongPlan(topology, size, storage, mode, timeoutMs, all);
  }

  /** The same faults for a group at a relaxed level, from its formation on. */
  StrongPlan at(Durability level) {
    Storage files = level == Durability.MEMORY ? Storage.NONE : Storage.AOF;
    return new StrongPlan(
        topology, size, files, mode == Mode.SWITCHED_ON ? Mode.FORMING : mode, timeoutMs, rounds);
  }

  Durability durability() {
    if (!group() || isDurable()) {
      return Durability.ALWAYS;
    }
    return storage.isAof() ? Durability.EVERYSEC : Durability.MEMORY;
  }

  /** True if a node keeps its state through a crash. */
  boolean isDurable() {
    return storage == Storage.AOF_ALWAYS;
  }

  String serverConfig() {
    return storage.config
        + "\nrepl-diskless-sync-delay 0\ndatabases 1\nvigil-consistency "
        + (mode.startsStrong() ? "strong" : "async");
  }
}
