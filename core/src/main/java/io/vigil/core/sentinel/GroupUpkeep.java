package io.vigil.core.sentinel;

/** A group's periodic tasks that no failover waits for. */
final class GroupUpkeep {
  private static final long PERIOD_MS = 1_000;

  private GroupUpkeep() {}

  /** Runs them until the group is removed. */
  static void schedule(MonitoredPrimary group) {
    group.sentinel.env().timers().schedule(PERIOD_MS, () -> run(group));
  }

  private static void run(MonitoredPrimary group) {
    if (group.isReleased() || !group.sentinel.isRunning()) {
      return;
    }
    long nowMs = group.sentinel.observeTime();
    group.members.tick();
    group.formerPrimaries.tick(nowMs);
    if (!group.sentinel.isTilted()) {
      DeadMembers.forgetOne(group, nowMs);
      group.quorumCheck.logChanges(nowMs);
    }
    schedule(group);
  }
}
