package io.vigil.sim;

import io.vigil.core.base.Rng;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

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
    MIGRATE_SLOT,
    // Only for a self-managed group.
    /** The node restarts at another IP address, under the same DNS name. */
    NEW_ADDRESS,
    /** The node's links go down and up again several times. */
    FLAP,
    SLOW_CPU,
    SLOW_COMMAND,
    SLOW_FSYNC,
    FAIL_DNS,
    SET_PRIORITY,
    /** A copy of the target, with its configuration file, starts at another address. */
    CLONE_MACHINE,
    /** Copies of all disks start with a list of their own. */
    CLONE_DISKS,
    /** The node is killed, and one of another group has its address until it returns. */
    STRANGER,
    /** The proxy is killed, shut down, paused, or cut off from the target or from all nodes. */
    DISTURB_PROXY;

    /** Those of a self-managed group, or those of the other topologies. */
    static List<Fault> of(boolean group) {
      Set<Fault> others = EnumSet.of(CUT_FROM_MANAGERS, LOSE_SENTINEL_FILES, MIGRATE_SLOT);
      return Stream.of(values())
          .filter(each -> group ? !others.contains(each) : each.compareTo(NEW_ADDRESS) < 0)
          .toList();
    }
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
    /** A Sentinel, the primary of another shard, or any node of a self-managed group. */
    MANAGER
  }

  /** Parses {@code MOMENT FAULT TARGET [DURATION]}. */
  static FaultStep parse(String text) {
    String[] fields = text.split(" ");
    long durationMs = fields.length > 3 ? Long.parseLong(fields[3]) : WHOLE_ROUND_MS;
    return new FaultStep(
        Moment.valueOf(fields[0]), Fault.valueOf(fields[1]), Target.valueOf(fields[2]), durationMs);
  }

  static FaultStep draw(Rng rng, boolean group) {
    Moment moment =
        rng.nextInt(3) == 0 ? Moment.NEXT_EVENT : Deployment.oneOf(rng, Moment.values());
    Target target = rng.nextInt(4) == 0 ? Target.ACTOR : Deployment.oneOf(rng, Target.values());
    long durationMs =
        switch (rng.nextInt(3)) {
          case 0 -> 1 + rng.nextInt(100);
          case 1 -> 100 + rng.nextInt(2_000);
          default -> WHOLE_ROUND_MS;
        };
    List<Fault> faults = Fault.of(group);
    return new FaultStep(moment, faults.get(rng.nextInt(faults.size())), target, durationMs);
  }

  /** Stops or cuts off a node at a step of a group's first election. */
  static FaultStep drawForFormation(Rng rng) {
    Moment[] moments = {
      Moment.NOW, Moment.CANDIDACY, Moment.VOTE, Moment.ELECTION, Moment.SYNC, Moment.NEW_VOTERS
    };
    Fault[] faults = {
      Fault.KILL, Fault.POWER_OFF, Fault.POWER_OFF_ALL, Fault.LOSE_DISK, Fault.ISOLATE, Fault.PAUSE
    };
    Target[] targets = {Target.ACTOR, Target.CANDIDATE, Target.ANY_SERVER};
    return new FaultStep(
        Deployment.oneOf(rng, moments),
        Deployment.oneOf(rng, faults),
        Deployment.oneOf(rng, targets),
        1 + rng.nextInt(rng.nextInt(2) == 0 ? 50 : 3_000));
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
