package io.vigil.sim;

import io.vigil.core.base.Rng;
import java.util.ArrayList;
import java.util.List;

/**
 * The faults of one seed, drawn before the run starts: at least three, between the fifth and the
 * thirtieth second.
 *
 * <p>What may happen, and why the group must bear it: a data node or a Sentinel is killed and
 * started again (disks keep what was synced, un-synced bytes are lost or torn); a process dies in
 * the middle of writing a file; a machine is cut off from all others, both ways or one way (TCP
 * holds the bytes back); the primary is cut off from its group but not from the client, which goes
 * on writing to it; a process is stopped for a while and then goes on; the way between two machines
 * is slow for a while; a disk is full for a while, of a data node or of a Sentinel; no name is
 * resolved for a while; a Sentinel is killed in the moment in which it votes; two Sentinels cannot
 * hear each other while the primary is down, so that both stand in one epoch and ask the third; an
 * administrator orders a failover, and then another one of another Sentinel; the primary restarts
 * within down-after; a server restarts with old files or none; a member restarts at a new address.
 */
final class FaultPlan {
  private static final long FIRST_MS = 5_000;
  private static final long LAST_MS = 30_000;

  /** From one death of a primary to the next, where a plan is about elections. */
  private static final long ELECTION_MS = 8_000;

  private static final int ELECTIONS = 5;

  private static final List<Kind> ENDS_OF_A_PRIMARY =
      List.of(Kind.CRASH_PRIMARY, Kind.CRASH_PRIMARY, Kind.CUT_OFF_PRIMARY, Kind.PART_PRIMARY);

  private final List<Fault> faults = new ArrayList<>();
  private final boolean killsVoters;
  private final boolean splitsVotes;

  /** What goes wrong. */
  enum Kind {
    CRASH_PRIMARY,
    CRASH_REPLICA,
    CRASH_SENTINEL,
    DIE_IN_WRITE,
    CUT_OFF_PRIMARY,
    PART_PRIMARY,
    CUT_ONE_WAY,
    STALL,
    STALL_PRIMARY,
    SLOW,
    DISK_FULL,
    NO_NAMES,
    FAILOVERS_ORDERED,
    QUICK_RESTART,
    DISK_LOST,
    NEW_ADDRESS
  }

  /** One fault: {@code pick} decides whom it hits, when that is not given by the kind. */
  record Fault(Kind kind, long atMs, long durationMs, long pick) {}

  FaultPlan(Rng rng) {
    int count = 3 + rng.nextInt(4);
    // The first fault is always one that asks for a failover: a plan without any would test little.
    faults.add(draw(ENDS_OF_A_PRIMARY.get(rng.nextInt(ENDS_OF_A_PRIMARY.size())), rng));
    while (faults.size() < count) {
      faults.add(draw(Kind.values()[rng.nextInt(Kind.values().length)], rng));
    }
    killsVoters = rng.nextInt(2) == 0;
    splitsVotes = rng.nextInt(3) == 0;
  }

  /** One fault and nothing else. */
  FaultPlan(Fault only) {
    this(List.of(only), false, false);
  }

  private FaultPlan(List<Fault> faults, boolean killsVoters, boolean splitsVotes) {
    this.faults.addAll(faults);
    this.killsVoters = killsVoters;
    this.splitsVotes = splitsVotes;
  }

  /**
   * Primaries die one after the other while Sentinels that vote do too, and two do not hear each
   * other.
   */
  static FaultPlan ofElections(Rng rng) {
    FaultPlan plan = new FaultPlan(List.of(), true, true);
    for (long atMs = FIRST_MS; plan.faults.size() < ELECTIONS; atMs += ELECTION_MS) {
      plan.faults.add(new Fault(Kind.CRASH_PRIMARY, atMs, 3_000, rng.nextLong(Long.MAX_VALUE)));
    }
    return plan;
  }

  private static Fault draw(Kind kind, Rng rng) {
    long atMs = FIRST_MS + rng.nextLong(LAST_MS - FIRST_MS);
    long durationMs = 500 + rng.nextLong(7_500);
    return new Fault(kind, atMs, durationMs, rng.nextLong(Long.MAX_VALUE));
  }

  List<Fault> faults() {
    return faults;
  }

  /** When the duration of the last fault is over. */
  long endMs() {
    return faults.stream()
        .mapToLong(fault -> fault.atMs() + fault.durationMs())
        .max()
        .orElseThrow();
  }

  /** True when Sentinels die as they vote. */
  boolean killsVoters() {
    return killsVoters;
  }

  /** True when a Sentinel loses all but one other with the primary. */
  boolean splitsVotes() {
    return splitsVotes;
  }
}
