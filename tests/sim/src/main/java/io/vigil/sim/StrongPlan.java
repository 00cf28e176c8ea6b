package io.vigil.sim;

import io.vigil.core.base.Rng;
import io.vigil.sim.Deployment.Storage;
import java.util.ArrayList;
import java.util.List;

/**
 * What a {@link StrongWorld} runs. The faults of a round overlap; then everything is repaired.
 *
 * @param size the data nodes of the group, or of the cluster's first shard
 * @param timeoutMs down-after, or the cluster's node timeout
 */
record StrongPlan(
    boolean cluster,
    int size,
    Storage storage,
    Mode mode,
    long timeoutMs,
    List<List<FaultStep>> rounds) {
  enum Mode {
    STRONG,
    /** Starts asynchronous and is switched under load. */
    SWITCHED_ON,
    SWITCHED_OFF_AND_ON,
    /** The control, whose histories the checker must reject. */
    ASYNC;

    boolean startsStrong() {
      return this == STRONG || this == SWITCHED_OFF_AND_ON;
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
      FaultScript script =
          migrates ? FaultScript.MIGRATION : Deployment.oneOf(rng, FaultScript.values());
      List<FaultStep> steps = new ArrayList<>(script.steps);
      for (int more = 1 + rng.nextInt(5); more > 0; more--) {
        steps.add(FaultStep.draw(rng));
      }
      rounds.add(steps);
    }
    return new StrongPlan(cluster, size, storage, mode, rng.nextInt(3) == 0 ? 1_000 : 500, rounds);
  }

  StrongPlan in(Mode other) {
    return new StrongPlan(cluster, size, storage, other, timeoutMs, rounds);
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
