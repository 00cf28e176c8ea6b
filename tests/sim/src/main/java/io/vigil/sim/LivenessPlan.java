package io.vigil.sim;

import io.vigil.core.base.Rng;
import io.vigil.sim.Deployment.Storage;
import io.vigil.sim.StrongPlan.Mode;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a {@link LivenessWorld} runs: one outage on machines that may be slow.
 *
 * @param timeoutMs down-after, the cluster's node timeout or {@code vigil-group-timeout}
 * @param fsyncMs how long an fsync takes on a slow machine
 * @param lagMs how long an event-loop iteration takes there at most
 */
record LivenessPlan(
    Topology topology,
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
  private static final long ELECTION_MS = 400;
  private static final long HAND_OVER_MS = 50;
  private static final long RELAY_MS = 200;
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
    EDITED_FILE,
    // Only for a self-managed group; see GroupOutages.
    /** The primary is killed and starts again at once. */
    RESTART,
    /** The same, without its files. */
    LOST_DISK,
    /** The same, at another IP address. */
    NEW_ADDRESS,
    /** The primary reaches no other node. */
    ISOLATION,
    /** Nothing that the primary sends arrives. */
    LOST_OUTPUT,
    /** The primary receives nothing, but is still heard. */
    LOST_INPUT,
    /** The primary reaches too few replicas, which reach all others. */
    PRIMARY_IN_MINORITY,
    /** One replica reaches all nodes, and the others reach only that one. */
    ONE_HUB,
    /** SENTINEL FAILOVER on any node. */
    PLANNED,
    SHUTDOWN,
    /** All nodes lose power, and a bare majority returns. */
    POWER_CUT,
    /** A majority loses its disks, and the operator accepts the loss. */
    LOST_MAJORITY,
    /** One replica is away or half connected for several timeouts. */
    CUT_OFF_REPLICA,
    /** One replica comes and goes. */
    FLAPPING_REPLICA,
    /** Copies of the machines and disks start beside the group. */
    CLONES,
    /** Each node and proxy shuts down and starts again in turn. */
    ROLLING_RESTART;

    /** Those of a self-managed group, or those of the other topologies. */
    static List<Outage> of(boolean group) {
      return Stream.of(values())
          .filter(each -> group ? !each.changesSetting() : each.compareTo(RESTART) < 0)
          .toList();
    }

    boolean isPlanned() {
      return this == PLANNED || this == SHUTDOWN;
    }

    /** True if all nodes but the primary stay connected to each other. */
    boolean hitsOnlyPrimary() {
      return switch (this) {
        case CRASH,
            FREEZE,
            RESTART,
            LOST_DISK,
            NEW_ADDRESS,
            ISOLATION,
            LOST_OUTPUT,
            LOST_INPUT,
            PLANNED,
            SHUTDOWN ->
            true;
        default -> false;
      };
    }

    boolean sparesPrimary() {
      return this == CUT_OFF_REPLICA || this == FLAPPING_REPLICA || this == CLONES;
    }

    boolean changesSetting() {
      return this == LEAVING_VOTERS || this == EDITED_FILE;
    }
  }

  static LivenessPlan draw(long seed) {
    Rng rng = Rng.stream(seed, "liveness plan");
    Outage outage = drawOutage(rng, false);
    long timeoutMs = Deployment.oneOf(rng, new Long[] {1_000L, 2_000L, 5_000L});
    // A machine that stalls for about as long as the timeout is rightly taken for dead.
    long fsyncMs = rng.nextInt(3) == 0 ? 0 : 1 + rng.nextLong(timeoutMs / 5);
    long lagMs = rng.nextInt(2) == 0 ? 0 : 1 + rng.nextLong(timeoutMs / 10);
    boolean cluster = rng.nextInt(3) == 0;
    if (outage == Outage.HEALED_PARTITION && !cluster && seed % 2 == 0) {
      timeoutMs = LONG_TIMEOUT_MS;
    }
    return new LivenessPlan(
        cluster ? Topology.CLUSTER : Topology.SENTINEL,
        outage.changesSetting() || rng.nextInt(3) != 0,
        rng.nextInt(5) == 0 ? 5 : 3,
        timeoutMs,
        Deployment.oneOf(rng, Slow.values()),
        fsyncMs,
        lagMs,
        outage);
  }

  static LivenessPlan drawGroup(long seed) {
    Rng rng = Rng.stream(seed, "group liveness plan");
    Outage outage = drawOutage(rng, true);
    long timeoutMs = Deployment.oneOf(rng, new Long[] {500L, 1_000L, 1_000L, 2_000L});
    return new LivenessPlan(
        Topology.GROUP,
        true,
        rng.nextInt(3) == 0 ? 5 : 3,
        timeoutMs,
        rng.nextInt(2) == 0 ? Slow.ALL : Slow.SOME,
        rng.nextInt(3) != 0 ? 0 : 1 + rng.nextLong(timeoutMs / 5),
        rng.nextInt(3) != 0 ? 0 : 1 + rng.nextLong(timeoutMs / 10),
        outage);
  }

  private static Outage drawOutage(Rng rng, boolean group) {
    List<Outage> outages = Outage.of(group);
    return outages.get(rng.nextInt(outages.size()));
  }

  /** Writes must succeed again this long after the failure, or after the healing. */
  long boundMs() {
    long slownessMs = slownessMs(fsyncMs, lagMs);
    if (topology == Topology.GROUP) {
      return groupBoundMs() + slownessMs;
    }
    // A partition that starts no failover leaves nothing to detect.
    boolean healed = outage == Outage.HEALED_PARTITION && timeoutMs >= LONG_TIMEOUT_MS;
    return (healed ? 0 : timeoutMs) + SLACK_MS + slownessMs;
  }

  /** How much longer than that a client of a surviving node may wait. */
  long relayBoundMs() {
    return RELAY_MS + slownessMs(fsyncMs, lagMs);
  }

  /** How much longer a failover may take on such machines. */
  static long slownessMs(long fsyncMs, long lagMs) {
    return FSYNCS * fsyncMs + ITERATIONS * lagMs;
  }

  private long groupBoundMs() {
    return switch (outage) {
      case PLANNED, SHUTDOWN -> HAND_OVER_MS;
      case CRASH,
          RESTART,
          LOST_DISK,
          NEW_ADDRESS,
          CUT_OFF_REPLICA,
          FLAPPING_REPLICA,
          CLONES,
          ROLLING_RESTART ->
          ELECTION_MS;
      case FREEZE, ISOLATION, LOST_OUTPUT -> timeoutMs + ELECTION_MS;
      default -> timeoutMs + SLACK_MS;
    };
  }

  StrongPlan deployment() {
    Mode mode = strong ? Mode.STRONG : Mode.ASYNC;
    return new StrongPlan(topology, size, Storage.AOF_ALWAYS, mode, timeoutMs, List.of());
  }
}
