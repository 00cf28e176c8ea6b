package io.vigil.core.sentinel.policy;

import io.vigil.core.sentinel.config.Timings;
import io.vigil.core.sentinel.monitor.DataNode;
import io.vigil.core.sentinel.monitor.InfoReport;
import io.vigil.core.sentinel.monitor.MonitoredPrimary;
import io.vigil.core.sentinel.monitor.MonitoredReplica;
import io.vigil.core.sentinel.monitor.StoredSet;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The replicas of a group that hold its data at one moment, and which of them to promote. */
public final class Candidates {

  private final MonitoredPrimary group;
  private final long nowMs;
  private final Copies copies;
  private final List<MonitoredReplica> holders;

  private final List<MonitoredReplica> eligible;

  private final boolean ordered;

  /** {@code ordered} is true for an operator's failover, which may give up acknowledged writes. */
  public Candidates(MonitoredPrimary group, long nowMs, boolean ordered) {
    this.ordered = ordered;
    this.group = group;
    this.nowMs = nowMs;
    Limits limits = limits();
    List<MonitoredReplica> heard =
        withoutFalseWinners(
            group.replicas().stream().filter(each -> isCurrent(each, limits)).toList());
    this.copies =
        new Copies(
            group.report(),
            group.info() == null || group.report().knowsPositions(),
            heard.stream().map(DataNode::report).toList());
    this.holders =
        heard.stream()
            .filter(each -> copies.judge(each.report()) == Copies.Verdict.CURRENT)
            .toList();
    List<MonitoredReplica> safe = promotable().filter(this::mayTakeOver).toList();
    this.eligible = safe.isEmpty() && ordered ? promotable().toList() : safe;
  }

  /**
   * A node whose promotion was never confirmed has a later epoch than the members, but less data.
   */
  private List<MonitoredReplica> withoutFalseWinners(List<MonitoredReplica> heard) {
    long epoch =
        heard.stream()
            .filter(each -> each.report().isSynced() && group.inSync().admits(each))
            .mapToLong(each -> each.report().epoch())
            .max()
            .orElse(Long.MAX_VALUE);
    boolean applies = group.inSync().binds() && !group.report().isBehind();
    return heard.stream().filter(each -> !applies || each.report().epoch() <= epoch).toList();
  }

  /** The promotable replicas by lowest priority number, then most data, then smallest run id. */
  List<MonitoredReplica> ranked() {
    return promotable().sorted(Comparator.comparing(Contender::of, Contender.PREFERRED)).toList();
  }

  /** The first of {@link #ranked} that may take over from a failed primary; null if none may. */
  public MonitoredReplica preferred() {
    return first(eligible.stream(), Contender.PREFERRED);
  }

  /** The replica with the most data, promotable or not; null if there is none. */
  public MonitoredReplica newest() {
    return first(holders.stream(), Contender.NEWEST);
  }

  public MonitoredReplica newestEligible() {
    return first(eligible.stream(), Contender.NEWEST_PREFERRED);
  }

  /**
   * Only a member may: the primary waits for no other replica, however far that is now. The set
   * does not bind if the primary says that it has no more than this replica, and no member is
   * missing.
   */
  private boolean mayTakeOver(MonitoredReplica replica) {
    InfoReport primary = group.report();
    boolean yields =
        primary.isBehind()
            || (primary.isReplica() && primary.dataOffset() <= replica.report().dataOffset());
    StoredSet set = group.inSync();
    return set.admits(replica) || (yields && set.hasCurrentReport() && set.allMembersAnswer(nowMs));
  }

  private Stream<MonitoredReplica> promotable() {
    return holders.stream()
        .filter(each -> each.priority() != 0 && each.identity().orderRefusal().isEmpty());
  }

  private static MonitoredReplica first(
      Stream<MonitoredReplica> replicas, Comparator<Contender> order) {
    return replicas.min(Comparator.comparing(Contender::of, order)).orElse(null);
  }

  /** Final once the replicas are fenced. */
  public Selection select() {
    boolean reachable = group.takesOrders() && !group.replicas().isEmpty();
    var primary =
        new Selection.Primary(
            !ordered && !group.subjectivelyDown(), reachable, group.hasLostSuccessor());
    return Selection.of(copies, primary, eligible.stream().map(Contender::of).toList());
  }

  enum Freshness {
    CURRENT,
    OLD_REPORT,
    LONG_DISCONNECTED
  }

  /** How old a replica's report and data may be. */
  record Limits(long infoValidMs, long primaryDownMs, long downAfterMs, boolean anyAge) {
    Freshness judge(long infoAgeMs, long linkDownMs) {
      if (infoAgeMs > infoValidMs) {
        return Freshness.OLD_REPORT;
      }
      boolean recent = anyAge || linkDownMs <= primaryDownMs + downAfterMs * 10;
      return recent ? Freshness.CURRENT : Freshness.LONG_DISCONNECTED;
    }
  }

  private Limits limits() {
    Timings timings = group.sentinel().timings();
    long infoValidMs =
        group.subjectivelyDown() ? timings.pingPeriodMs() * 5 : timings.infoPeriodMs() * 3;
    long primaryDownMs = Math.max(group.absentForMs(nowMs), lostByAllForMs());
    // Such a primary answered PING while it loaded, so the link was down for longer than it was.
    boolean lostItsData = group.report().isBehind() || group.identity().isStranger();
    boolean givesUpWrites = ordered && group.subjectivelyDown() && group.inSync().binds();
    return new Limits(
        infoValidMs, primaryDownMs, group.downAfterMs(), lostItsData || givesUpWrites);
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
