package io.vigil.sim;

import io.vigil.core.base.Rng;
import java.util.List;
import java.util.stream.Stream;

/**
 * How a round of a {@link StrongPlan} begins. Each script sets up a situation that a rule of the
 * protocol exists for, and that uniform faults would rarely reach.
 */
enum FaultScript {
  CRASH("SOON KILL PRIMARY"),
  QUICK_RESTART("SOON POWER_OFF PRIMARY 20"),
  EMPTY_PRIMARY("SOON LOSE_DISK PRIMARY 20"),
  PAUSED_PRIMARY("SOON PAUSE PRIMARY 1500"),
  ISOLATED_PRIMARY("SOON ISOLATE PRIMARY"),
  ISOLATED_READERS("SOON SUSPEND_WRITES PRIMARY", "SOON ISOLATE PRIMARY"),
  PRIMARY_IN_MINORITY("SOON SPLIT PRIMARY"),
  /** The primary keeps committing while the managers replace it. */
  HIDDEN_PRIMARY(
      "SOON CUT_FROM_PRIMARY LEFT",
      "NOW CUT_FROM_MANAGERS PRIMARY",
      "NOW CUT_FROM_MANAGERS RIGHT",
      "ELECTION ISOLATE LEFT 300"),
  /** The old primary has a fresh read lease when its successor is elected. */
  FRESH_LEASE(
      "SOON CUT_FROM_MANAGERS PRIMARY",
      "NOW CUT_FROM_PRIMARY LEFT",
      "NOW CUT_FROM_MANAGERS RIGHT",
      "NOW SUSPEND_WRITES PRIMARY",
      "CANDIDACY ISOLATE PRIMARY"),
  /** The managers can nominate only a replica that lacks committed writes. */
  LAGGING_CANDIDATE(
      "SOON CUT_FROM_PRIMARY LEFT", "NOW CUT_FROM_MANAGERS RIGHT", "SOON ISOLATE PRIMARY"),
  /** No reachable node has the last writes. */
  LAGGING_MINORITY("SOON CUT_FROM_PRIMARY LEFT", "SOON ISOLATE PRIMARY", "NOW ISOLATE RIGHT"),
  /** The only replicas with the last writes lose what they had not fsynced. */
  FORGOTTEN_WRITES("SOON CUT_FROM_PRIMARY LEFT", "SOON ISOLATE PRIMARY", "NOW POWER_OFF RIGHT 20"),
  /** A voter restarts right after its vote and finds the old primary first. */
  FORGOTTEN_VOTE(
      "SOON CUT_FROM_PRIMARY LEFT",
      "NOW CUT_FROM_MANAGERS PRIMARY",
      "NOW CUT_FROM_MANAGERS RIGHT",
      "NOW SUSPEND_WRITES PRIMARY",
      "CANDIDACY CUT_FROM_PRIMARY RIGHT 15",
      "ELECTION ISOLATE LEFT 600",
      "NOW KILL RIGHT 20"),
  /** A commit needs the old primary while it rewrites its AOF after a full sync. */
  UNFINISHED_REWRITE(
      "SOON ISOLATE PRIMARY",
      "NOW CUT_FROM_MANAGERS RIGHT",
      "ELECTION HEAL_NETWORK PRIMARY",
      "SYNCED SLOW_DISK PRIMARY",
      "NOW ISOLATE RIGHT",
      "SOON HEAL_NETWORK PRIMARY",
      "NOW ISOLATE LEFT",
      "NOW POWER_OFF PRIMARY 20"),
  /** The primary loses writes that it has sent but not fsynced, and their replicas are away. */
  UNSYNCED_PRIMARY(
      "SOON CUT_FROM_PRIMARY LEFT",
      "NOW SLOW_DISK PRIMARY",
      "SOON ISOLATE RIGHT",
      "NOW POWER_OFF PRIMARY 20"),
  /** The replicas commit without the primary, which then comes back with a shorter log. */
  OVERTAKEN_PRIMARY("SOON SLOW_DISK PRIMARY", "SOON POWER_OFF PRIMARY 20"),
  /** The only replicas with the last writes come back with a shorter log. */
  SHORTENED_LOG("SOON CUT_FROM_PRIMARY LEFT", "SOON ISOLATE PRIMARY", "NOW TRUNCATE_LOG RIGHT 20"),
  DAMAGED_LOG("SOON CUT_FROM_PRIMARY LEFT", "SOON ISOLATE PRIMARY", "NOW DAMAGE_FILES RIGHT 20"),
  DAMAGED_PRIMARY("SOON DAMAGE_FILES PRIMARY 20"),
  /** A replica with a changed value takes over. */
  CHANGED_VALUE("SOON FLIP_DIGIT LEFT 20", "NOW CUT_FROM_MANAGERS RIGHT", "SOON ISOLATE PRIMARY"),
  /** The disk of the only replicas with the last writes has dropped some of them. */
  DROPPED_PAGES(
      "SOON CUT_FROM_PRIMARY LEFT",
      "SOON FAIL_FSYNC RIGHT",
      "SOON ISOLATE PRIMARY",
      "NOW POWER_OFF RIGHT 20"),
  POWER_CUT("SOON POWER_OFF_ALL PRIMARY 1500"),
  POWER_CUT_IN_FAILOVER("SOON ISOLATE PRIMARY 1500", "VOTE POWER_OFF_ALL PRIMARY 1000"),
  TWO_CANDIDATES("SOON ISOLATE PRIMARY", "VOTE HEAL_NETWORK PRIMARY", "NOW ISOLATE CANDIDATE"),
  HANDOVER("SOON PLANNED_FAILOVER LEFT"),
  GROWTH("SOON ADD_REPLICA LEFT", "NEW_VOTERS SPLIT PRIMARY"),
  REPLACEMENT("SOON REPLACE_REPLICA LEFT"),
  REJOIN("SOON LOSE_DISK LEFT 20"),
  /** The source of a slot does not hear that the target has claimed it. */
  UNHEARD_CLAIM("SOON MIGRATE_SLOT PRIMARY", "SLOT_MOVED CUT_FROM_MANAGERS PRIMARY"),
  MIGRATION("SOON MIGRATE_SLOT PRIMARY"),
  // Only for a self-managed group.
  /** The old primary has a fresh read lease, and misses the election that it asked for. */
  INTERRUPTED_HANDOVER(
      "SOON SUSPEND_WRITES PRIMARY", "NOW PLANNED_FAILOVER LEFT", "CANDIDACY ISOLATE PRIMARY"),
  FAILED_SUCCESSOR("SOON PLANNED_FAILOVER LEFT", "CANDIDACY KILL CANDIDATE"),
  /** The primary's name leads nowhere, and then perhaps to another node. */
  MOVED_NODES("SOON NEW_ADDRESS PRIMARY 300", "ELECTION NEW_ADDRESS LEFT 20"),
  /** An empty node starts where it reaches nobody. */
  LONELY_NEWCOMER("SOON ISOLATE PRIMARY", "NOW LOSE_DISK PRIMARY 20", "LATER HEAL_NETWORK PRIMARY"),
  /** The only node that an empty one reaches lacks committed writes. */
  EMPTY_WITNESS("SOON CUT_FROM_PRIMARY LEFT", "SOON ISOLATE PRIMARY", "NOW LOSE_DISK RIGHT 20"),
  /** Clones run while their original fails over. */
  CLONES("SOON CLONE_DISKS PRIMARY", "NOW CLONE_MACHINE PRIMARY", "LATER KILL PRIMARY"),
  /** An empty node finds a stranger where the primary was. */
  REUSED_ADDRESS("SOON STRANGER PRIMARY", "LATER LOSE_DISK LEFT 20"),
  FLAPPING_PRIMARY("SOON FLAP PRIMARY"),
  /** Forwarded writes survive the primary, which has answered none of them. */
  UNANSWERED_WRITES("SOON CUT_FROM_PRIMARY LEFT", "NOW SLOW_DISK PRIMARY", "SOON KILL PRIMARY"),
  /** The same for the clients of a primary that lives on. */
  CUT_OFF_RELAY("SOON ISOLATE LEFT 4000"),
  DEAF_PRIMARY("SOON CUT_INCOMING PRIMARY", "ELECTION HEAL_NETWORK PRIMARY"),
  /** Clients resume at a winner that fails in turn. */
  SECOND_FAILOVER("SOON KILL PRIMARY 100", "ELECTION SLOW_DISK ACTOR", "LATER ISOLATE ACTOR");

  final List<FaultStep> steps;

  FaultScript(String... steps) {
    this.steps = Stream.of(steps).map(FaultStep::parse).toList();
  }

  /** One for a self-managed group, or for the other topologies. */
  static FaultScript draw(Rng rng, boolean group) {
    List<FaultScript> scripts =
        Stream.of(values())
            .filter(each -> group ? each.suitsGroup() : each.compareTo(INTERRUPTED_HANDOVER) < 0)
            .toList();
    return scripts.get(rng.nextInt(scripts.size()));
  }

  /** A group has no slots, and no managers from which its primary could be hidden. */
  private boolean suitsGroup() {
    return steps.stream()
        .noneMatch(
            step ->
                step.fault() == FaultStep.Fault.MIGRATE_SLOT
                    || (step.fault() == FaultStep.Fault.CUT_FROM_MANAGERS
                        && step.target() == FaultStep.Target.PRIMARY));
  }
}
