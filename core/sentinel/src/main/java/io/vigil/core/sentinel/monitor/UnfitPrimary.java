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

  /** What a Sentinel does about a primary that calls itself unfit. */
  enum Response {
    WAIT,
    COUNT_AS_DOWN,
    HAND_OVER;

    /** A hand-over is due after half of down-after. Sentinels of later rank wait longer. */
    static Response to(UnfitMessage message, long downAfterMs, long turnMs, boolean mayOrder) {
      if (message.hungMs() > 0) {
        // A hand-over would wait for the fsync too.
        return message.hungMs() >= downAfterMs ? COUNT_AS_DOWN : WAIT;
      }
      return mayOrder && message.forMs() >= downAfterMs / 2 + 4 * turnMs ? HAND_OVER : WAIT;
    }
  }

  void requested(UnfitMessage message) {
    LocalSentinel sentinel = primary.sentinel;
    long nowMs = sentinel.nowMs();
    boolean mayOrder =
        !primary.failover.inProgress() && !sentinel.isTilted() && attempts.mayTry(nowMs);
    switch (Response.to(message, primary.downAfterMs(), primary.failover.turnMs(), mayOrder)) {
      case WAIT -> {}
      case COUNT_AS_DOWN -> {
        hungUntilMs = nowMs + REQUEST_VALID_MS;
        primary.step();
      }
      case HAND_OVER -> relieve(message, nowMs);
    }
  }

  private void relieve(UnfitMessage message, long nowMs) {
    attempts.failed(nowMs);
    primary.sentinel.events().notice("+unfit", primary, "");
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
    boolean lossless = primary.failover.isLossless();
    return primary.replicas.values().stream()
        .filter(each -> each.answers(nowMs) && each.priority() != 0)
        .anyMatch(each -> makesLoadNeedless(each.report, primary.report.loadingOffset, lossless));
  }

  static boolean makesLoadNeedless(InfoReport replica, long loadingOffset, boolean lossless) {
    boolean hasAll = lossless || (loadingOffset >= 0 && replica.dataOffset() >= loadingOffset);
    return hasAll && replica.isSynced();
  }
}
