package io.vigil.sim;

import io.vigil.core.base.Rng;
import java.util.List;

/** One fault of a {@link StrongPlan}. It ends after its duration, or with its round. */
record FaultStep(Moment moment, Fault fault, Target target, long durationMs) {
  private static final long WHOLE_ROUND_MS = 3_600_000;

  /** When the fault starts, counted from the previous one. Most wait for a log line. */
  enum Moment {
    NOW,
    /** After some more requests. */
    SOON,
    /** After about a failover's time. */
    LATER,
    CANDIDACY("Requesting the votes"),
    VOTE("Voted for the data node"),
    ELECTION("Elected primary"),
    SYNC("Catching up from", "Full resync from"),
    SYNCED("MASTER <-> REPLICA sync: Finished"),
    SLOT_MOVED,
    NEW_VOTERS("Voters: "),
    /** Any of the above, or a step of a manager's failover or of a migration. */
    NEXT_EVENT(
        "+elected-leader",
        "+selected-slave",
        "+promoted-slave",
        "Failover election won",
        "Slot migration: ");

    private final List<String> prefixes;

    Moment(String... prefixes) {
      this.prefixes = List.of(prefixes);
    }

    /** The moment that a log line marks, or null. */
    static Moment of(String line) {
      if (line.startsWith("Slot migration: ") && line.contains("has ended, success")) {
        return SLOT_MOVED;
      }
      for (Moment moment : values()) {
        for (String prefix : moment.prefixes) {
          if (line.startsWith(prefix)) {
            return moment;
          }
        }
      }
      return null;
    }
  }

  enum Fault {
    ISOLATE,
    /** Isolates the target together with a random minority. */
    SPLIT,
    CUT_OUTGOING,
    CUT_INCOMING,
    CUT_FROM_PRIMARY,
    CUT_FROM_MANAGERS,
    CUT_RANDOM_LINKS,
    DELAY,
    HEAL_NETWORK,
    PAUSE,
    KILL,
    POWER_OFF,
    POWER_OFF_ALL,
    SHUTDOWN,
    LOSE_DISK,
    LOSE_SENTINEL_FILES,
    SLOW_DISK,
    /** Any {@link DiskDamage}, while the node is down. */
    DAMAGE_FILES,
    FLIP_DIGIT,
    TRUNCATE_LOG,
    FULL_DISK,
    FAIL_FSYNC,
    JUMP_CLOCK,
    /** Clients only read until the next election, so no open write holds up a stale read. */
    SUSPEND_WRITES,
    REWRITE_AOF,
    PLANNED_FAILOVER,
    /** REPLICAOF NO ONE or TAKEOVER, which must do no harm. */
    FORCE_PROMOTION,
    ADD_REPLICA,
    REPLACE_REPLICA,
    REMOVE_REPLICA,
    MIGRATE_SLOT
  }

  /** Whom a fault hits. Roles are those at the start of the round. */
  enum Target {
    PRIMARY,
    /** Half of the replicas: a minority alone, and a majority with the primary. */
    LEFT,
    /** The other replicas. */
    RIGHT,
    /** The process that logged the last awaited line. */
    ACTOR,
    /** The node that last requested votes. */
    CANDIDATE,
    ANY_SERVER,
    /** A Sentinel, or the primary of another shard. */
    MANAGER
  }

  /** Parses {@code MOMENT FAULT TARGET [DURATION]}. */
  static FaultStep parse(String text) {
    String[] fields = text.split(" ");
    long durationMs = fields.length > 3 ? Long.parseLong(fields[3]) : WHOLE_ROUND_MS;
    return new FaultStep(
        Moment.valueOf(fields[0]), Fault.valueOf(fields[1]), Target.valueOf(fields[2]), durationMs);
  }

  static FaultStep draw(Rng rng) {
    Moment moment =
        rng.nextInt(3) == 0 ? Moment.NEXT_EVENT : Deployment.oneOf(rng, Moment.values());
    Target target = rng.nextInt(4) == 0 ? Target.ACTOR : Deployment.oneOf(rng, Target.values());
    long durationMs =
        switch (rng.nextInt(3)) {
          case 0 -> 1 + rng.nextInt(100);
          case 1 -> 100 + rng.nextInt(2_000);
          default -> WHOLE_ROUND_MS;
        };
    return new FaultStep(moment, Deployment.oneOf(rng, Fault.values()), target, durationMs);
  }

  @Override
  public String toString() {
    return moment
        + " "
        + fault
        + " "
        + target
        + (durationMs == WHOLE_ROUND_MS ? "" : " " + durationMs);
  }
}
