package io.vigil.core.sentinel.policy;

import io.vigil.core.sentinel.monitor.InfoReport;
import io.vigil.core.sentinel.monitor.MonitoredReplica;
import java.util.Comparator;

/** What ranks a replica for promotion. Each order puts the best first. */
record Contender(InfoReport report, int priority, String runId, long lostMs, long reportedMs) {
  /** A replica that lost its election lets the others try for this long. */
  private static final long REFUSED_MS = 10_000;

  private static final Comparator<Contender> DATA =
      Comparator.comparingLong(each -> -each.report.dataOffset());
  private static final Comparator<Contender> PRIORITY =
      Comparator.comparingInt(Contender::priority);
  private static final Comparator<Contender> RUN_ID =
      Comparator.comparing(Contender::runId, Comparator.nullsLast(Comparator.naturalOrder()));

  static final Comparator<Contender> PREFERRED = PRIORITY.thenComparing(DATA).thenComparing(RUN_ID);
  static final Comparator<Contender> NEWEST = DATA.thenComparing(RUN_ID);
  static final Comparator<Contender> NEWEST_PREFERRED = DATA.thenComparing(PREFERRED);

  static Contender of(MonitoredReplica node) {
    return new Contender(
        node.report(), node.priority(), node.runId(), node.lostElectionMs(), node.infoRefreshMs());
  }

  static Comparator<Contender> nominees(long nowMs) {
    return Comparator.<Contender>comparingLong(each -> Math.max(each.lossMs(), nowMs - REFUSED_MS))
        .thenComparing(each -> !each.report.isElected())
        .thenComparing(each -> !each.report.isCatchingUp())
        .thenComparing(each -> !each.report.isVoter())
        .thenComparing(each -> each.report.isLeavingVoter())
        .thenComparing(PRIORITY)
        .thenComparingLong(each -> -each.report.epoch())
        .thenComparing(DATA);
  }

  /** A slow nominee that was given up on may have won after all. */
  long lossMs() {
    return report.isElected() && reportedMs > lostMs ? Long.MIN_VALUE : lostMs;
  }
}
