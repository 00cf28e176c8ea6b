package io.vigil.core.group;

import io.vigil.core.role.ServiceState;

/**
 * Whether this node's data are fit for local reads. A replica notes the offset in a heartbeat of
 * its primary; once it has applied that much, its copy is at least as new as that heartbeat. So a
 * slow stream ages the copy as a partition does.
 */
public final class OwnCopy {
  private static final long NEVER = Long.MIN_VALUE / 2;

  private final Group group;

  /** The copy has all that the primary had at this time. */
  private long currentAtMs = NEVER;

  // What the primary of that epoch had at that time.
  private long goalEpoch;
  private long goalOffset;
  private long goalMs = NEVER;

  private long steppedMs = Long.MAX_VALUE / 2;
  private long stallEndedMs = NEVER;

  OwnCopy(Group group) {
    this.group = group;
  }

  /** True if this node has all of the data as of some time, however long ago, and may show it. */
  public boolean isComplete() {
    ServiceState service = group.replication.service;
    return group.replication.lineage.isSynced() && !service.isLoading() && !service.lacksQuorum();
  }

  /** True if the copy is complete, and no older than {@link #maxAgeMs}. */
  public boolean isRecent() {
    return isComplete()
        && !group.replication.service.isStale()
        && group.nowMs() - currentAtMs <= maxAgeMs();
  }

  /** Reads go on for as long as other clients would wait for a failover. */
  private long maxAgeMs() {
    return group.timeoutMs() + group.settings.vigilGroupClientTimeoutMs.get();
  }

  void step() {
    long nowMs = group.nowMs();
    stallEndedMs = nowMs - steppedMs > maxAgeMs() ? nowMs : stallEndedMs;
    steppedMs = nowMs;
    if (nowMs - stallEndedMs < group.timeoutMs()) {
      return; // A heartbeat that has waited in its socket looks newer than it is.
    }
    boolean linked = group.replication.replica.isConnected();
    if (group.consensus().isServing() || (linked && group.outside.followsOutsider())) {
      currentAtMs = nowMs;
    } else if (linked && group.watch.leader() != null) {
      follow(group.roster.progressOf(group.watch.leader()));
    }
  }

  private void follow(Roster.Progress primary) {
    if (reachGoal() || goalEpoch != group.watch.epoch()) {
      goalEpoch = group.watch.epoch();
      goalOffset = primary.offset();
      goalMs = primary.atMs();
      reachGoal();
    }
  }

  /** Offsets compare only within an epoch. */
  private boolean reachGoal() {
    boolean reached = group.view().epoch() == goalEpoch && group.offset() >= goalOffset;
    if (reached) {
      currentAtMs = Math.max(currentAtMs, goalMs);
    }
    return reached;
  }
}
