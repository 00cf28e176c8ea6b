package io.vigil.sim;

import io.vigil.core.base.Rng;
import java.util.ArrayList;
import java.util.List;

/**
 * The faults of one seed for a cluster, drawn before the run starts.
 *
 * <p>A <em>gentle</em> plan has nothing but what an operator does in daily work, handovers and
 * slots that are moved, and after it not one acknowledged write may be missing.
 */
final class ClusterFaults {
  private static final List<Kind> GENTLE =
      List.of(
          Kind.HANDOVER,
          Kind.HANDOVER,
          Kind.MOVE_SLOT,
          Kind.MOVE_SLOT,
          Kind.MIGRATE,
          Kind.MIGRATE,
          Kind.HANDOVER_IN_MOVE);

  private final List<Fault> faults = new ArrayList<>();
  private final boolean gentle;
  private final boolean killsVoters;

  /** What goes wrong, or is ordered. */
  enum Kind {
    KILL_PRIMARY,
    KILL_ANY,
    /** A primary dies, and who votes for one of its replicas dies and then hears only the other. */
    SPLIT_VOTE,
    /** A primary loses all nodes but not the clients. */
    PART_PRIMARY,
    CUT_OFF,
    CUT_ONE_WAY,
    /** Half of the nodes cannot reach the other half. */
    SPLIT,
    STALL,
    SLOW,
    CLOCK_JUMP,
    /** {@code nodes.conf} cannot be written. */
    BAR_CONFIGURATION,
    /** A replica takes over, cannot note it, and dies. */
    FORGET_PROMOTION,
    /** All nodes die at once and come back one after the other. */
    POWER_CUT,
    HANDOVER,
    FORCED_FAILOVER,
    TAKEOVER,
    /** Every replica of the cluster is ordered to take over, within moments. */
    TAKEOVERS,
    MOVE_SLOT,
    /** A slot is moved, and one of both sides dies meanwhile. */
    DIE_IN_MOVE,
    /** Many slots are moved by CLUSTER MIGRATESLOTS. */
    MIGRATE,
    /** The same, and one of both sides dies meanwhile, or does not hear the other. */
    DIE_IN_MIGRATION,
    /** Some keys of a slot have moved when one of both sides hands over to a replica. */
    HANDOVER_IN_MOVE
  }

  /** One fault, by time since the faults begin: {@code pick} decides whom it hits. */
  record Fault(Kind kind, long atMs, long durationMs, long pick) {}

  ClusterFaults(Rng rng, long spanMs) {
    gentle = rng.nextInt(6) == 0;
    int count = 4 + rng.nextInt(8);
    for (int i = 0; i < count; i++) {
      Kind kind =
          gentle
              ? GENTLE.get(rng.nextInt(GENTLE.size()))
              : Kind.values()[rng.nextInt(Kind.values().length)];
      long durationMs = rng.nextInt(3) == 0 ? rng.nextLong(500) : 500 + rng.nextLong(9_500);
      faults.add(new Fault(kind, rng.nextLong(spanMs), durationMs, rng.nextLong(Long.MAX_VALUE)));
    }
    killsVoters = !gentle && rng.nextInt(3) == 0;
  }

  /** These faults and no others. */
  ClusterFaults(List<Fault> only) {
    faults.addAll(only);
    this.gentle = false;
    this.killsVoters = false;
  }

  List<Fault> faults() {
    return faults;
  }

  boolean isGentle() {
    return gentle;
  }

  /** True when nodes die as they vote. */
  boolean killsVoters() {
    return killsVoters;
  }
}
