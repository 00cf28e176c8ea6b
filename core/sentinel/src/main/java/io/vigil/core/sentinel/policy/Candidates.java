package io.vigil.core.sentinel.policy;

import io.vigil.core.sentinel.config.Timings;
import io.vigil.core.sentinel.monitor.DataNode;
import io.vigil.core.sentinel.monitor.InfoReport;
import io.vigil.core.sentinel.monitor.MonitoredPrimary;
import io.vigil.core.sentinel.monitor.MonitoredReplica;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The replicas of a group that hold its data at one moment, and which of them to promote. */
public final class Candidates {

  private final MonitoredPrimary group;
  private final long nowMs;
  private final Copies copies;
  private final List<MonitoredReplica> holders;

  public Candidates(MonitoredPrimary group, long nowMs) {
    this.group = group;
    this.nowMs = nowMs;
    Limits limits = limits();
    List<MonitoredReplica> heard =
        group.replicas().stream().filter(each -> isCurrent(each, limits)).toList();
    this.copies =
        new Copies(
            group.report(),
            group.info() == null || group.report().knowsPositions(),
            heard.stream().map(DataNode::report).toList());
    this.holders =
        heard.stream()
            .filter(each -> copies.judge(each.report()) == Copies.Verdict.CURRENT)
            .toList();
  }

  /** The promotable replicas by lowest priority number, then most data, then smallest run id. */
  List<MonitoredReplica> ranked() {
    return promotable().sorted(Comparator.comparing(Contender::of, Contender.PREFERRED)).toList();
  }

  /** The first of {@link #ranked}; null if none is promotable. */
  public MonitoredReplica preferred() {
    return ranked().stream().findFirst().orElse(null);
  }

  /** The replica with the most data, promotable or not; null if there is none. */
  public MonitoredReplica newest() {
    return first(holders.stream(), Contender.NEWEST);
  }

  public MonitoredReplica newestPromotable() {
    return first(promotable(), Contender.NEWEST_PREFERRED);
  }

  /**
   * {@code wanted} if it has every acknowledged write, else a promotable replica that has, or null.
   * Any member of the in-sync set has them, and so has a replica that is at least as far.
   */
  public MonitoredReplica withAcknowledgedWrites(MonitoredReplica wanted) {
    long needed =
        holders.stream()
            .filter(each -> isInSync(each, each.report().dataOffset()))
            .mapToLong(each -> each.report().dataOffset())
            .min()
            .orElse(Long.MAX_VALUE);
    return Stream.of(wanted, newestPromotable())
        .filter(each -> each.report().dataOffset() >= needed)
        .findFirst()
        .orElse(null);
  }

  /** As that would find, but before the offsets are fresh. */
  boolean includeMemberInSync() {
    return holders.stream().anyMatch(each -> isInSync(each, Long.MAX_VALUE));
  }

  /**
   * A primary has no writes that are worth waiting for if it has restarted with less data, or if it
   * was made a replica and has no more than this one.
   */
  private boolean isInSync(MonitoredReplica replica, long offset) {
    InfoReport primary = group.report();
    return primary.isBehind()
        || (primary.isReplica() && primary.dataOffset() <= offset)
        || replica.isInSync(offset);
  }

  private Stream<MonitoredReplica> promotable() {
    return holders.stream()
        .filter(each -> each.priority() != 0 && each.identity().orderRefusal().isEmpty());
  }

  private static MonitoredReplica first(
      Stream<MonitoredReplica> replicas, Comparator<Contender> order) {
    return replicas.min(Comparator.comparing(Contender::of, order)).orElse(null);
  }

  /** Once the replicas are fenced; {@code ordered} is true for an operator's failover. */
  public Selection select(boolean ordered) {
    boolean reachable = group.takesOrders() && !group.replicas().isEmpty();
    var primary =
        new Selection.Primary(
            !ordered && !group.subjectivelyDown(), reachable, group.hasLostSuccessor());
    return Selection.of(copies, primary, promotable().map(Contender::of).toList());
  }

  enum Freshness {
    CURRENT,
    OLD_REPORT,
    LONG_DISCONNECTED
  }

  /** How old a replica's report and data may be. */
  record Limits(long infoValidMs, long primaryDownMs, long downAfterMs, boolean primaryLostData) {
    Freshness judge(long infoAgeMs, long linkDownMs) {
      if (infoAgeMs > infoValidMs) {
        return Freshness.OLD_REPORT;
      }
      // Such a primary answered PING while it loaded, so the link was down for longer than it was.
      boolean recent = primaryLostData || linkDownMs <= primaryDownMs + downAfterMs * 10;
      return recent ? Freshness.CURRENT : Freshness.LONG_DISCONNECTED;
    }
  }

  private Limits limits() {
    Timings timings = group.sentinel().timings();
    long infoValidMs =
        group.subjectivelyDown() ? timings.pingPeriodMs() * 5 : timings.infoPeriodMs() * 3;
    long primaryDownMs = Math.max(group.absentForMs(nowMs), lostByAllForMs());
    boolean lostItsData = group.report().isBehind() || group.identity().isStranger();
    return new Limits(infoValidMs, primaryDownMs, group.downAfterMs(), lostItsData);
  }

  private boolean isCurrent(MonitoredReplica replica, Limits limits) {
    return replica.answers(nowMs)
        && replica.infoRefreshMs() != 0
        && limits.judge(nowMs - replica.infoRefreshMs(), replica.linkDownMs()) == Freshness.CURRENT;
  }

  /**
   * How long the primary has been gone, for a Sentinel that never saw it alive: the last of several
   * replicas to lose it shows that. A single replica may just have been partitioned.
   */
  private long lostByAllForMs() {
    boolean otherwiseKnown =
        group.link().hasAnswered()
            || group.replicas().size() < 2
            || !group.replicas().stream().allMatch(each -> each.answers(nowMs));
    return otherwiseKnown
        ? 0
        : group.replicas().stream().mapToLong(each -> each.linkDownMs()).min().orElse(0);
  }
}
