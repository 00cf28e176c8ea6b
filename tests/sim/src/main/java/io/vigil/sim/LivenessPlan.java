package io.vigil.sim;

import io.vigil.core.base.Rng;
import io.vigil.sim.Deployment.Storage;
import io.vigil.sim.StrongPlan.Mode;
import java.util.List;

/**
 * What a {@link LivenessWorld} runs: one outage on machines that may be slow.
 *
 * @param timeoutMs down-after, or the cluster's node timeout
 * @param fsyncMs how long an fsync takes on a slow machine
 * @param lagMs how long an event-loop iteration takes there at most
 */
record LivenessPlan(
    boolean cluster,
    boolean strong,
    int size,
    long timeoutMs,
    Slow slow,
    long fsyncMs,
    long lagMs,
    Outage outage) {
  /** Longer than any partition. */
  static final long LONG_TIMEOUT_MS = 20_000;

  private static final long SLACK_MS = 2_000;
  private static final int FSYNCS = 30;
  private static final int ITERATIONS = 60;

  /** Which machines are slow. */
  enum Slow {
    ALL,
    DATA_NODES,
    /** Each with a probability of one half. */
    SOME
  }

  enum Outage {
    /** The primary's process dies. */
    CRASH,
    /** The primary stops without closing its connections. */
    FREEZE,
    /** No data node reaches another for a while, and connections stay silent afterwards. */
    HEALED_PARTITION,
    /** The primary freezes, and the operator sets its replicas to async. */
    LEAVING_VOTERS,
    /** The primary restarts with a configuration file that says async. */
    EDITED_FILE;

    boolean changesSetting() {
      return this == LEAVING_VOTERS || this == EDITED_FILE;
    }
  }

  static LivenessPlan draw(long seed) {
    Rng rng = Rng.stream(seed, "liveness plan");
    Outage outage = Deployment.oneOf(rng, Outage.values());
    long timeoutMs = Deployment.oneOf(rng, new Long[] {1_000L, 2_000L, 5_000L});
    // A machine that stalls for about as long as the timeout is rightly taken for dead.
    long fsyncMs = rng.nextInt(3) == 0 ? 0 : 1 + rng.nextLong(timeoutMs / 5);
    long lagMs = rng.nextInt(2) == 0 ? 0 : 1 + rng.nextLong(timeoutMs / 10);
    boolean cluster = rng.nextInt(3) == 0;
    if (outage == Outage.HEALED_PARTITION && !cluster && seed % 2 == 0) {
      timeoutMs = LONG_TIMEOUT_MS;
    }
    return new LivenessPlan(
        cluster,
        outage.changesSetting() || rng.nextInt(3) != 0,
        rng.nextInt(5) == 0 ? 5 : 3,
        timeoutMs,
        Deployment.oneOf(rng, Slow.values()),
        fsyncMs,
        lagMs,
        outage);
  }

  /** Writes must succeed again this long after the failure, or after the healing. */
  long boundMs() {
    long detectionMs = cluster ? timeoutMs * 3 / 2 : timeoutMs;
    // A partition that starts no failover leaves nothing to detect.
    boolean healed = outage == Outage.HEALED_PARTITION && timeoutMs >= LONG_TIMEOUT_MS;
    return (healed ? 0 : detectionMs) + SLACK_MS + FSYNCS * fsyncMs + ITERATIONS * lagMs;
  }

  StrongPlan deployment() {
    Mode mode = strong ? Mode.STRONG : Mode.ASYNC;
    return new StrongPlan(cluster, size, Storage.AOF_ALWAYS, mode, timeoutMs, List.of());
  }
}
