package io.vigil.core.sentinel.monitor;

import io.vigil.core.link.Backoff;
import io.vigil.core.sentinel.net.UnfitMessage;
import java.util.List;

/** A primary that replies but cannot do its job: it says so itself, or loads for too long. */
public final class UnfitPrimary {
  /** Covers the step from an order to the selection of a replica. */
  private static final long SUCCESSORS_VALID_MS = 5_000;

  /** The primary repeats its request every second. */
  private static final long REQUEST_VALID_MS = 2_500;

  private final MonitoredPrimary primary;
  private final Backoff attempts = new Backoff();
  private List<String> successors = List.of();
  private long successorsEndMs = Long.MIN_VALUE;
  private long hungUntilMs = Long.MIN_VALUE;
  private long lastReadyMs;

  UnfitPrimary(MonitoredPrimary primary) {
    this.primary = primary;
    this.lastReadyMs = primary.sentinel.nowMs();
  }

  /** Orders a hand-over after half of down-after. Sentinels of later rank wait longer. */
  void requested(UnfitMessage message) {
    LocalSentinel sentinel = primary.sentinel;
    long nowMs = sentinel.nowMs();
    if (message.hungMs() > 0) {
      // A hand-over would wait for the fsync too.
      if (message.hungMs() >= primary.downAfterMs()) {
        hungUntilMs = nowMs + REQUEST_VALID_MS;
        primary.step();
      }
      return;
    }
    if (message.forMs() < primary.downAfterMs() / 2 + 4 * primary.failover.turnMs()
        || primary.failover.inProgress()
        || sentinel.isTilted()
        || !attempts.mayTry(nowMs)) {
      return;
    }
    attempts.failed(nowMs);
    sentinel.events().notice("+unfit", primary, "");
    successors = message.successors();
    successorsEndMs = nowMs + SUCCESSORS_VALID_MS;
    primary.failover.relieve(nowMs);
    if (!primary.failover.inProgress()) {
      successorsEndMs = nowMs;
    }
  }

  /** False for a replica that is no better than the primary which is being relieved. */
  public boolean accepts(MonitoredReplica replica, long nowMs) {
    return nowMs >= successorsEndMs
        || primary.subjectivelyDown
        || (replica.runId != null && successors.contains(replica.runId));
  }

  /** The group has another primary. */
  void reset() {
    hungUntilMs = Long.MIN_VALUE;
    successorsEndMs = Long.MIN_VALUE;
    ready();
  }

  /** True if the primary is to count as down although it replies. */
  boolean isDown(long nowMs, Deadline deadline) {
    return nowMs < hungUntilMs || loadsTooLong(nowMs, deadline);
  }

  /** The primary has replied with PONG. */
  void ready() {
    lastReadyMs = primary.sentinel.nowMs();
  }

  /**
   * True if the primary has been gone or loading for down-after, and a replica has all that it
   * loads. Otherwise the load is worth waiting for.
   */
  private boolean loadsTooLong(long nowMs, Deadline deadline) {
    if (!primary.report.loadsOwnFiles) {
      return false;
    }
    long dueMs = lastReadyMs + primary.downAfterMs() + 1;
    if (nowMs < dueMs) {
      deadline.at(dueMs);
      return false;
    }
    return primary.replicas.values().stream().anyMatch(each -> makesLoadNeedless(each, nowMs));
  }

  private boolean makesLoadNeedless(MonitoredReplica replica, long nowMs) {
    InfoReport report = replica.report;
    long loadingOffset = primary.report.loadingOffset;
    boolean hasAll =
        primary.failover.isLossless()
            || (loadingOffset >= 0 && report.dataOffset() >= loadingOffset);
    return hasAll && replica.answers(nowMs) && replica.priority() != 0 && report.isSynced();
  }
}
