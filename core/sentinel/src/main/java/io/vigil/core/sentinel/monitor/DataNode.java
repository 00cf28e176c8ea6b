package io.vigil.core.sentinel.monitor;

import io.vigil.core.base.Address;
import io.vigil.core.link.Credentials;
import io.vigil.core.resp.Reply;
import io.vigil.core.sentinel.net.Replies;

/** A watched process that holds data: what a primary and a replica have in common. */
public abstract sealed class DataNode extends Instance permits MonitoredPrimary, MonitoredReplica {
  /** Grants, renews and revokes a node's write lease. */
  public interface LeaseRenewal {
    void act(long nowMs, Deadline deadline);

    void renewNow();

    /** This Sentinel stops monitoring the group. */
    void leave();
  }

  /** How often INFO is asked of a node that has just started, and for how long. */
  private static final long STARTING_INFO_PERIOD_MS = 200;

  private static final long STARTING_MS = 10_000;

  /** The last INFO text, for SENTINEL INFO-CACHE; null before the first. */
  String info;

  /** When {@link #info} came; 0 before the first. */
  long infoRefreshMs;

  /** The fields of {@link #info}. */
  InfoReport report = new InfoReport();

  final InfoSampler sampler = new InfoSampler(this);
  final ScriptKill scriptKill = new ScriptKill(this);
  final HelloChannel hellos = new HelloChannel(this);
  NodeIdentity identity;
  private long connectedMs;

  private LeaseRenewal lease;
  private long lastInfoSentMs = Long.MIN_VALUE / 2;
  private boolean awaitsInfo;
  boolean reportedPrimary;
  long roleReportedSinceMs;

  DataNode(LocalSentinel sentinel, String name, Address address) {
    super(sentinel, name, address);
    reportedPrimary = expectedPrimary();
    roleReportedSinceMs = sentinel.nowMs();
  }

  public InfoSampler sampler() {
    return sampler;
  }

  public boolean reportedPrimary() {
    return reportedPrimary;
  }

  public InfoReport report() {
    return report;
  }

  public long infoRefreshMs() {
    return infoRefreshMs;
  }

  public String info() {
    return info;
  }

  public NodeIdentity identity() {
    return identity;
  }

  final void connectLink() {
    scriptKill.cancel();
    link = new InstanceLink(sentinel, this, true);
    lease = null;
    identity = new NodeIdentity(this);
    report = new InfoReport();
  }

  @Override
  final void linkOpened() {
    connectedMs = sentinel.nowMs();
    identity.connected();
    requestInfo();
  }

  @Override
  boolean isWrong(long nowMs, Deadline deadline) {
    return identity.isStranger();
  }

  /**
   * False if an application may have published a hello that comes through this node: a replica also
   * relays what is published on its primary.
   */
  final boolean guardsHellos() {
    MonitoredPrimary group = primary();
    return report.guardsHellos
        && (report.isPrimary
            || (group.report.guardsHellos
                && group.replicas().stream()
                    .noneMatch(each -> each.report.roleKnown && !each.report.guardsHellos)));
  }

  final long connectedForMs() {
    return sentinel.nowMs() - connectedMs;
  }

  /** True if the node is connected and known to belong to this group. */
  public final boolean takesOrders() {
    return link.isConnected() && identity.isMember();
  }

  /** The role this Sentinel thinks it has. */
  abstract boolean expectedPrimary();

  abstract long infoPeriodMs();

  /** Takes what INFO says beyond run id and role. */
  abstract void takeReport(InfoReport report, boolean roleChanged, long nowMs);

  /** The process has another run id than before: it was started anew. */
  void rebooted(long nowMs) {}

  @Override
  final Credentials credentials() {
    MonitoredPrimary primary = primary();
    return new Credentials(
        command("AUTH"), primary.options.authUser(), primary.options.authPassword());
  }

  @Override
  final String passwordDirective() {
    return "sentinel auth-pass " + primary().name;
  }

  @Override
  final void sendPeriodic(long nowMs, Deadline deadline) {
    infoWhenDue(nowMs, deadline);
    pingWhenDue(nowMs, deadline);
    if (identity.carriesHellos()) {
      publishWhenDue(nowMs, deadline);
    }
    if (identity.isMember()) {
      lease().act(nowMs, deadline);
    }
  }

  public final LeaseRenewal lease() {
    if (lease == null) {
      lease = primary().leaseRenewals.apply(this);
    }
    return lease;
  }

  private void infoWhenDue(long nowMs, Deadline deadline) {
    long periodMs = infoPeriodMs();
    boolean unnamed = report.knowsPositions() && report.groupId == null && identity.isIntroduced();
    if (!identity.isChecked()
        || identity.awaitsReplicas()
        || report.awaitsQuorum()
        || (unnamed && connectedForMs() < STARTING_MS)) {
      periodMs = Math.min(periodMs, report.knowsPositions() ? STARTING_INFO_PERIOD_MS : 1000);
    }
    long dueMs =
        Math.max(infoRefreshMs == 0 ? nowMs : infoRefreshMs + periodMs, lastInfoSentMs + periodMs);
    if (nowMs >= dueMs && link.canSend()) {
      // On a slow node, INFO requests would pile up in front of the next PING.
      if (!awaitsInfo) {
        requestInfo();
      }
      dueMs = nowMs + periodMs;
    }
    deadline.at(dueMs);
  }

  /** The next INFO is due at once. */
  final void forgetInfoRequests() {
    lastInfoSentMs = Long.MIN_VALUE / 2;
    awaitsInfo = false;
  }

  /** Asks for INFO now. */
  public final void requestInfo() {
    requestInfo(() -> {});
  }

  /** The same; {@code arrived} runs before the reply is acted on. */
  public final void requestInfo(Runnable arrived) {
    if (link.canSend()) {
      lastInfoSentMs = sentinel.nowMs();
      awaitsInfo = true;
      link.send(
          reply -> {
            awaitsInfo = false;
            arrived.run();
            receivedInfo(reply);
          },
          command("INFO"));
    }
  }

  private void receivedInfo(Reply reply) {
    if (reply instanceof Reply.Failure failure && !failure.code().equals("BUSY")) {
      identity.infoDenied();
    }
    String text = Replies.text(reply);
    if (text == null || isReleased()) {
      return;
    }
    long nowMs = sentinel.nowMs();
    info = text;
    infoRefreshMs = nowMs;
    report = InfoReport.parse(text);
    takeRunId(report, nowMs);
    identity.reported(report);
    if (identity.isStranger()) {
      step();
      return;
    }
    boolean roleChanged = report.roleKnown && report.isPrimary != reportedPrimary;
    if (roleChanged) {
      reportedPrimary = report.isPrimary;
      roleReportedSinceMs = nowMs;
      String event = report.isPrimary == expectedPrimary() ? "+role-change" : "-role-change";
      String role = report.isPrimary ? "master" : "slave";
      sentinel.events().verbose(event, this, " new reported role is " + role);
    }
    primary().lendsWrites |= report.needsLease || report.publishesInSyncSet();
    takeReport(report, roleChanged, nowMs);
    if (!isReleased()) {
      primary().failover.reported(this);
      step();
    }
  }

  private void takeRunId(InfoReport report, long nowMs) {
    if (report.runId == null || report.runId.equals(runId)) {
      return;
    }
    boolean known = runId != null;
    runId = report.runId;
    if (known) {
      sentinel.events().notice("+reboot", this, "");
      rebooted(nowMs);
    }
  }

  /**
   * Orders the node to follow {@code target}, or to be a primary when it is null. False when it
   * {@linkplain #takesOrders takes no orders} now.
   */
  public final boolean sendReplicaOf(Address target) {
    if (!takesOrders()) {
      return false;
    }
    new RoleOrder(this, target).send();
    return true;
  }
}
