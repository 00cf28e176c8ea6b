package io.vigil.core.sentinel.group;

import io.vigil.core.sentinel.failover.Failover;
import io.vigil.core.sentinel.failover.QuorumCheck;
import io.vigil.core.sentinel.history.FailoverRecorder;
import io.vigil.core.sentinel.lease.Lending;
import io.vigil.core.sentinel.lease.WriteLoans;
import io.vigil.core.sentinel.members.DeadMembers;
import io.vigil.core.sentinel.members.MemberExchange;
import io.vigil.core.sentinel.members.Membership;
import io.vigil.core.sentinel.monitor.LocalSentinel;
import io.vigil.core.sentinel.monitor.MonitoredPrimary;
import io.vigil.core.sentinel.policy.FailoverMode;
import java.util.List;

/** Creates the parts that serve one monitored primary, and runs their periodic tasks. */
public final class Group {
  private static final long TICK_MS = 1_000;

  private final LocalSentinel sentinel;
  private final WriteLoans loans;
  private final MonitoredPrimary primary;
  private final Membership members;
  private final FailoverMode mode;
  private final Failover failover;
  private final QuorumCheck quorumCheck;
  private final FailoverRecorder recorder;

  Group(MonitoredPrimary primary) {
    this.sentinel = primary.sentinel();
    this.primary = primary;
    this.loans = new WriteLoans(sentinel.names());
    this.members = new Membership(primary);
    this.mode = new FailoverMode(primary);
    this.failover = new Failover(primary, members, mode);
    this.quorumCheck = new QuorumCheck(primary, members, mode);
    this.recorder = new FailoverRecorder(primary, mode, members::isStock);
    primary.bind(
        failover,
        recorder,
        node -> new Lending(node, loans, members::inSyncQuorum),
        other -> new MemberExchange(other, members));
  }

  public MonitoredPrimary primary() {
    return primary;
  }

  public Membership members() {
    return members;
  }

  public Failover failover() {
    return failover;
  }

  public FailoverMode mode() {
    return mode;
  }

  public QuorumCheck quorumCheck() {
    return quorumCheck;
  }

  public FailoverRecorder recorder() {
    return recorder;
  }

  /** Starts monitoring the primary and every instance that the configuration named. */
  public void start() {
    sentinel.events().warning("+monitor", primary, " quorum " + primary.options().quorum());
    // Before it restarted, this Sentinel may have granted a lease to any of these nodes.
    long untilMs = sentinel.nowMs() + primary.downAfterMs();
    loans.lent(primary.address(), untilMs);
    primary.replicas().forEach(replica -> loans.lent(replica.address(), untilMs));
    primary.startAll();
    members.start();
    sentinel.env().timers().schedule(TICK_MS, this::tick);
  }

  private void tick() {
    if (primary.isReleased() || !sentinel.isRunning()) {
      return;
    }
    long nowMs = sentinel.observeTime();
    members.tick();
    primary.formerPrimaries().tick(nowMs);
    if (!sentinel.isTilted()) {
      DeadMembers.forgetOne(primary, members, nowMs);
      quorumCheck.logChanges(nowMs);
    }
    sentinel.env().timers().schedule(TICK_MS, this::tick);
  }

  /** Forgets the replicas and Sentinels that were discovered, and starts over. */
  public void reset() {
    List.copyOf(primary.sentinels()).forEach(primary::forget);
    primary.groupId(null);
    primary.restart(primary.currentAddress(), List.of());
    members.reset();
    mode.reset();
    primary.formerPrimaries().clear();
    sentinel.events().warning("+reset-master", primary, "");
    primary.step();
  }
}
