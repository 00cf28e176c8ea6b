package io.vigil.core.sentinel.failover;

import io.vigil.core.sentinel.monitor.MonitoredPrimary;
import io.vigil.core.sentinel.monitor.OtherSentinel;

/** Notices when the Sentinel that got this one's vote can no longer finish its failover. */
final class LeaderWatch {
  /** With down-after, the time for a hand-over and for repairing what a leader left undone. */
  private static final long CLEANUP_MS = 15_000;

  private final MonitoredPrimary primary;
  private OtherSentinel leader;
  private long connection;
  private long votedMs;
  private boolean planned;

  LeaderWatch(MonitoredPrimary primary) {
    this.primary = primary;
  }

  void votedFor(String runId, long nowMs) {
    leader = primary.findSentinel(runId);
    connection = leader == null ? 0 : leader.link().connectionCount();
    votedMs = nowMs;
    planned = primary.canHandOver() && primary.isResponsive(nowMs);
  }

  void forget() {
    leader = null;
  }

  /**
   * A planned failover often precedes its leader's restart, which may be too quick for SDOWN. A
   * broken connection is therefore enough there.
   */
  boolean isLost() {
    if (leader == null) {
      return false;
    }
    boolean interrupted =
        !leader.link().isConnected() || leader.link().connectionCount() != connection;
    return leader.isReleased() || leader.subjectivelyDown() || (planned && interrupted);
  }

  boolean hasLeftWork(long nowMs) {
    return nowMs - votedMs < primary.downAfterMs() + CLEANUP_MS && isLost();
  }
}
