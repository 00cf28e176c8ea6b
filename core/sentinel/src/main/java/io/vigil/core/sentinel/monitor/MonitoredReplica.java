package io.vigil.core.sentinel.monitor;

import io.vigil.core.base.Address;
import io.vigil.core.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** A replica of a monitored primary, or the instance that is being promoted in its place. */
public final class MonitoredReplica extends DataNode {
  /** Time for a leader's order to show in a replica's INFO. */
  private static final long ORDER_MS = 500;

  private final MonitoredPrimary primary;

  /** How far this replica is on its way to the new primary during a failover. */
  public enum Reconfiguration {
    NONE,
    SENT,
    IN_PROGRESS,
    DONE
  }

  private Reconfiguration reconfiguration = Reconfiguration.NONE;
  private long broughtBackMs = Long.MIN_VALUE / 2;
  private long reconfigurationSentMs;
  private String reconfiguredRunId;

  private long lostElectionMs = Long.MIN_VALUE / 2;

  long linkDownMs;
  String reportedPrimaryHost;
  int reportedPrimaryPort;
  private long reportedPrimarySinceMs;
  private boolean wasReplica;
  private boolean hasFollowedPrimary;
  boolean linkUp;
  int priority = 100;
  long offset;
  boolean announced = true;

  private long fenceEpoch;
  private long fencedSinceMs;

  /** The run of the primary for which this replica was told to reconnect. */
  private String reconnectedFor;

  MonitoredReplica(LocalSentinel sentinel, MonitoredPrimary primary, Address address) {
    super(sentinel, address.joined(), address);
    this.primary = primary;
    this.reportedPrimarySinceMs = sentinel.nowMs();
    connectLink();
  }

  public Reconfiguration reconfiguration() {
    return reconfiguration;
  }

  public int priority() {
    return priority;
  }

  public long lostElectionMs() {
    return lostElectionMs;
  }

  public long linkDownMs() {
    return linkDownMs;
  }

  public boolean announced() {
    return announced;
  }

  /** A replica is called by its address. */
  @Override
  String announcedName() {
    return sentinel.announced(address).joined();
  }

  @Override
  public String typeWord() {
    return "slave";
  }

  @Override
  boolean expectedPrimary() {
    return false;
  }

  @Override
  public MonitoredPrimary primary() {
    return primary;
  }

  @Override
  long infoPeriodMs() {
    long calmMs = sentinel.timings().infoPeriodMs();
    boolean mayNeedOrder =
        isLeftBehind() && sentinel.nowMs() - reportedPrimarySinceMs < 4 * ORDER_MS;
    if (primary.failover.isAwaiting(this) || mayNeedOrder) {
      return Math.min(calmMs, 100);
    }
    boolean watchClosely =
        primary.objectivelyDown
            || primary.failover.inProgress()
            || primary.failover.isLeaderless()
            || linkDownMs != 0
            || (!linkUp && report.knowsPositions())
            || report.isLearner()
            || fenceEpoch != 0
            || primary.identity.awaitsReplicas()
            || reportedPrimary;
    return watchClosely ? Math.min(calmMs, 1000) : calmMs;
  }

  @Override
  void act(long nowMs, Deadline deadline) {
    if (isReconfiguring()) {
      deadline.at(nowMs + 100);
    }
  }

  /** The primary may have been handing over to this node. */
  @Override
  void wentDown() {
    primary.requestInfo();
  }

  @Override
  void takeReport(InfoReport report, boolean roleChanged, long nowMs) {
    linkDownMs = report.linkDownMs;
    if (report.fenceEpoch != fenceEpoch) {
      fenceEpoch = report.fenceEpoch;
      fencedSinceMs = nowMs;
    }
    if (!report.isPrimary && report.roleKnown) {
      boolean moved =
          !java.util.Objects.equals(reportedPrimaryHost, report.primaryHost)
              || reportedPrimaryPort != report.primaryPort;
      if (moved || roleChanged) {
        reportedPrimarySinceMs = nowMs;
      }
      reportedPrimaryHost = report.primaryHost;
      reportedPrimaryPort = report.primaryPort;
      linkUp = report.linkUp;
      priority = report.priority;
      offset = report.offset;
      announced = report.announced;
    }
    if (!sentinel.isTilted() && report.roleKnown) {
      correct(report, nowMs);
    }
    if (primary.failover.state() == FailoverState.SELECT_REPLICA
        || primary.objectivelyDown
        || roleChanged) {
      primary.step();
    }
  }

  public boolean isPromoted() {
    return primary.failover.promoted() == this;
  }

  /** True from the order to follow the new primary until the replica does. */
  public boolean isReconfiguring() {
    return reconfiguration == Reconfiguration.SENT
        || reconfiguration == Reconfiguration.IN_PROGRESS;
  }

  public void lostElection(long nowMs) {
    lostElectionMs = nowMs;
  }

  /** Lifts any fence up to {@code epoch}. */
  public void unfence(String epoch) {
    if (takesOrders()) {
      sendFenceOrder(() -> {}, "UNFENCE", epoch);
    }
  }

  /** Sends a REPLCONF subcommand, and logs a refusal. */
  public void sendFenceOrder(Runnable refused, String... arguments) {
    List<String> command = new ArrayList<>(List.of(arguments));
    command.add(0, command("REPLCONF"));
    link.send(
        reply -> {
          if (reply instanceof Reply.Failure failure) {
            sentinel.log().warning(describe() + " refused " + arguments[0] + ": " + failure.text());
            refused.run();
          }
        },
        command.toArray(String[]::new));
  }

  /** True if it is up and known to belong to this group. */
  public boolean answers(long nowMs) {
    return !subjectivelyDown
        && takesOrders()
        && nowMs - link.lastAvailableMs <= sentinel.timings().pingPeriodMs() * 5;
  }

  /** True unless it is known that this replica will not connect to the primary. */
  boolean mayAttach() {
    return !isSameProcess(primary)
        && (infoRefreshMs == 0 || (!reportedPrimary && follows(primary.address)));
  }

  /** For how long it has been fenced in an epoch that has named no primary; -1 if it is not. */
  long unresolvedFenceMs(long nowMs) {
    boolean unresolved =
        answers(nowMs) && Long.compareUnsigned(fenceEpoch, primary.configEpoch) > 0;
    return unresolved ? infoRefreshMs - fencedSinceMs : -1;
  }

  /**
   * Acts on what the replica says it is: promoted as ordered, astray, or pointed at the wrong
   * primary.
   */
  private void correct(InfoReport report, long nowMs) {
    if (report.isPrimary) {
      if (primary.failover.confirmPromotion(this)) {
        return;
      }
      if (report.holdsNewRestore) {
        yieldToRestore(nowMs);
      } else if (!isPromoted()) {
        demoteWhenAstray(nowMs);
      }
      return;
    }
    wasReplica = true;
    hasFollowedPrimary |= follows(primary.address);
    if (!follows(primary.address)) {
      redirectWhenAstray(nowMs);
    } else if (fenceEpoch != 0
        && fenceEpoch <= primary.configEpoch
        && !primary.failover.inProgress()) {
      unfence(Long.toString(fenceEpoch));
    }
    followReconfiguration();
    closeDeadLink();
  }

  private StrayNode.Verdict judge(long nowMs) {
    boolean settled = !primary.failover.inProgress() && primary.looksSane(nowMs);
    boolean fenced = primary.hasUnresolvedFence(0, nowMs);
    return new StrayNode(
            report, primary.report, isSameProcess(primary), identity.isMember(), settled, fenced)
        .verdict();
  }

  /** Points the primary at this node. The Sentinels then follow it, as after a hand-over. */
  private void yieldToRestore(long nowMs) {
    if (judge(nowMs) == StrayNode.Verdict.REPLACES_PRIMARY && primary.sendReplicaOf(address)) {
      sentinel.events().warning("+restored-slave", this, "");
      primary.requestInfo();
    }
  }

  /** A link to a host that vanished looks healthy for longer than the restarted primary waits. */
  private void closeDeadLink() {
    boolean dead =
        linkUp
            && primary.identity.awaitsReplicas()
            && mayAttach()
            && !Objects.equals(report.replicationId, primary.report.replicationId);
    if (dead && takesOrders() && !Objects.equals(reconnectedFor, primary.runId)) {
      reconnectedFor = primary.runId;
      link.send(reply -> {}, command("CLIENT"), "KILL", "TYPE", "master");
    }
  }

  /** True if it reports itself a primary after it was a replica, unlike a former primary. */
  public boolean wasSeenPromoted() {
    return wasReplica && reportedPrimary && !subjectivelyDown;
  }

  /**
   * A node that calls itself primary while the group has a sane one: most likely the one before,
   * which goes on taking writes that will be lost. A newer configuration, in which it is the
   * primary, has time to arrive; where all Sentinels have spoken since, there is none. But a leader
   * announces the old one until it has seen its promotion, and a stock leader sets no fence.
   */
  private void demoteWhenAstray(long nowMs) {
    long againMs = sentinel.timings().publishPeriodMs() * 4;
    boolean mayBePromoted =
        wasReplica && Long.compareUnsigned(sentinel.currentEpoch(), primary.configEpoch) > 0;
    boolean certain = !mayBePromoted && primary.haveAllSpokenSince(roleReportedSinceMs);
    long patienceMs = certain ? 0 : againMs;
    if (bringBack(roleReportedSinceMs, patienceMs, againMs, nowMs)) {
      sentinel.events().notice("+convert-to-slave", this, "");
    }
  }

  /** It has missed a failover, unlike a replica that the operator has pointed elsewhere since. */
  private boolean isLeftBehind() {
    return wasReplica
        && !hasFollowedPrimary
        && report.knowsPositions()
        && primary.formerPrimaries.contains(
            new Address(String.valueOf(reportedPrimaryHost), reportedPrimaryPort));
  }

  /** Its data come from the primary anyway, so a direct link can lose none. */
  private boolean isChained() {
    return primary.replicas().stream()
        .anyMatch(
            via ->
                follows(via.address)
                    && via.linkUp
                    && !via.reportedPrimary
                    && via.follows(primary.address));
  }

  private void redirectWhenAstray(long nowMs) {
    long againMs = primary.options.failoverTimeoutMs();
    // The wait is for a leader that reconfigures the replicas one by one.
    long patienceMs = primary.failover.isLeaderless() ? 0 : againMs;
    if (isLeftBehind() && isChained()) {
      patienceMs = Math.min(patienceMs, ORDER_MS);
    }
    if (bringBack(reportedPrimarySinceMs, patienceMs, againMs, nowMs)) {
      sentinel.events().notice("+fix-slave-config", this, "");
    }
  }

  /**
   * Points the replica at the primary if it has been astray for long enough, since {@code sinceMs}.
   * An order has {@code againMs} to show: a slow replica answers for a while what was asked before
   * it, and every order closes the connections of its clients.
   */
  private boolean bringBack(long sinceMs, long patienceMs, long againMs, long nowMs) {
    boolean due =
        judge(nowMs) == StrayNode.Verdict.FOLLOWS_PRIMARY
            && noDownFor(patienceMs, nowMs)
            && nowMs - sinceMs > patienceMs
            && nowMs - broughtBackMs > againMs
            && sendReplicaOf(primary.address);
    if (due) {
      broughtBackMs = nowMs;
    }
    return due;
  }

  /** True when the replica says that it follows the node at {@code target}. */
  private boolean follows(Address target) {
    Address reported = new Address(String.valueOf(reportedPrimaryHost), reportedPrimaryPort);
    return sentinel.names().areSame(target, reported);
  }

  /**
   * True where both are one process, known by two addresses: a name may stand for another address
   * than the one that INFO shows. It must not be told to follow itself.
   */
  public boolean isSameProcess(DataNode other) {
    return runId != null && runId.equals(other.runId);
  }

  private void followReconfiguration() {
    MonitoredReplica target = primary.failover.promoted();
    if (target == null) {
      return;
    }
    if (isReconfiguring()
        && !follows(target.address)
        && !Objects.equals(runId, reconfiguredRunId)) {
      reconfiguration = Reconfiguration.NONE; // The order was lost in a restart.
      primary.step();
    }
    if (reconfiguration == Reconfiguration.SENT && follows(target.address)) {
      reconfiguration = Reconfiguration.IN_PROGRESS;
      sentinel.events().notice("+slave-reconf-inprog", this, "");
    }
    if (reconfiguration == Reconfiguration.IN_PROGRESS && linkUp) {
      reconfiguration = Reconfiguration.DONE;
      sentinel.events().notice("+slave-reconf-done", this, "");
      primary.step();
    }
  }

  /**
   * Points this replica at the new primary as part of a failover; false when it could not be sent.
   */
  public boolean reconfigure(MonitoredReplica target, String event, long nowMs) {
    if (isSameProcess(target)) {
      reconfiguration = Reconfiguration.DONE;
      return false;
    }
    if (!sendReplicaOf(target.address)) {
      return false;
    }
    reconfiguration = Reconfiguration.SENT;
    reconfigurationSentMs = nowMs;
    reconfiguredRunId = runId;
    sentinel.events().notice(event, this, "");
    return true;
  }

  /** Gives up waiting for a replica that does not follow, so that the next can be told. */
  public void expireReconfiguration(long nowMs) {
    if (reconfiguration == Reconfiguration.SENT
        && nowMs - reconfigurationSentMs > sentinel.timings().replicaReconfigureTimeoutMs()) {
      sentinel.events().notice("-slave-reconf-sent-timeout", this, "");
      reconfiguration = Reconfiguration.DONE;
    }
  }

  @Override
  void appendRoleFlags(StringBuilder flags) {
    appendFlag(flags, isPromoted(), "promoted");
    appendFlag(flags, reconfiguration == Reconfiguration.SENT, "reconf_sent");
    appendFlag(flags, reconfiguration == Reconfiguration.IN_PROGRESS, "reconf_inprog");
    appendFlag(flags, reconfiguration == Reconfiguration.DONE, "reconf_done");
  }
}
