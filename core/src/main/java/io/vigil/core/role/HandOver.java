package io.vigil.core.role;

import io.vigil.core.base.Address;
import io.vigil.core.consensus.Leadership;
import io.vigil.core.consensus.Status;
import io.vigil.core.consensus.View;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.replication.primary.Replica;
import io.vigil.core.session.ClientPause;
import io.vigil.core.spec.CommandError;

/**
 * FAILOVER: the role of primary changes hands with no acknowledged write lost.
 *
 * <pre>
 *   NONE --request: writes pause--> WAITING_FOR_SYNC --a replica is level--> HANDING_OVER --PSYNC accepted--> NONE
 *                                        | time is up: abort, or by force hand over       | refused: abort
 * </pre>
 */
final class HandOver {
  private static final int CHECK_MS = 100;

  /** A shorter TIMEOUT leaves no time to drain consumers. */
  private static final int DRAINS_FROM_MS = 1_000;

  private final Replication node;

  /** Writes are paused, or about to be, until a replica has everything. */
  private boolean waiting;

  private String host;
  private int port;
  private boolean force;
  private boolean bySentinel;
  private long deadlineMs;
  private Timer timer;

  HandOver(Replication node) {
    this.node = node;
  }

  boolean isActive() {
    return waiting || isHandingOver();
  }

  private boolean isHandingOver() {
    return node.role.state() == NodeRole.State.HANDING_OVER;
  }

  private ClientPause pause() {
    return node.sessions.pause();
  }

  /** INFO's {@code master_failover_state}. */
  String stateName() {
    return waiting ? "waiting-for-sync" : isHandingOver() ? "failover-in-progress" : "no-failover";
  }

  /** Begins. {@code host} is null for any replica; {@code timeoutMs} 0 for no limit. */
  void request(
      String targetHost, int targetPort, boolean byForce, long timeoutMs, boolean sentinel) {
    if (isActive()) {
      throw new CommandError("ERR FAILOVER already in progress.");
    }
    if (node.role.isReplica()) {
      throw new CommandError("ERR FAILOVER is not valid when server is a replica.");
    }
    if (node.primary.replicaCount() == 0) {
      throw new CommandError("ERR FAILOVER requires connected replicas.");
    }
    if (node.service.lacksQuorum()) {
      throw new CommandError("ERR FAILOVER needs a majority: " + node.consensus().problem());
    }
    if (byForce && (timeoutMs == 0 || targetHost == null)) {
      throw new CommandError(
          "ERR FAILOVER with force option requires both a timeout and target HOST and IP.");
    }
    if (targetHost != null) {
      Replica target = find(targetHost, targetPort);
      if (target == null) {
        throw new CommandError("ERR FAILOVER target HOST and PORT is not a replica.");
      }
      if (!target.isOnline()) {
        throw new CommandError("ERR FAILOVER target replica is not online.");
      }
      if (!maySucceed(target)) {
        throw new CommandError(
            "ERR FAILOVER target replica is no voter of this strongly consistent group.");
      }
      node.env.log().notice("FAILOVER requested to " + targetHost + ":" + targetPort + ".");
    } else {
      node.env.log().notice("FAILOVER requested to any replica.");
    }
    host = targetHost;
    port = targetPort;
    force = byForce;
    bySentinel = sentinel;
    deadlineMs = timeoutMs == 0 ? Long.MAX_VALUE : node.env.clock().monotonicMs() + timeoutMs;
    waiting = true;
    if ((timeoutMs == 0 || timeoutMs >= DRAINS_FROM_MS) && node.sessions.hasConsumersToDrain()) {
      pause().drainConsumers(this::pauseWriters);
    } else {
      pauseWriters();
    }
  }

  private void pauseWriters() {
    if (!waiting) {
      return;
    }
    node.primary.askReplicasNow();
    pause().pause(ClientPause.Purpose.FAILOVER, ClientPause.Mode.WRITE, Long.MAX_VALUE);
    check();
  }

  private Replica find(String wantedHost, int wantedPort) {
    for (Replica each : node.primary.replicas()) {
      if (each.address().equalsIgnoreCase(wantedHost) && each.listeningPort() == wantedPort) {
        return each;
      }
    }
    return null;
  }

  void check() {
    if (!waiting || !pause().isActive(ClientPause.Purpose.FAILOVER)) {
      return;
    }
    if (timer != null) {
      timer.cancel();
    }
    if (node.env.clock().monotonicMs() >= deadlineMs) {
      timeIsUp();
      return;
    }
    Leadership leadership = node.consensus().leadership();
    // Replies that still wait for a majority would be lost with the role.
    boolean settled = leadership == null || leadership.committedOffset() == node.stream.offset();
    Replica level = settled && !node.repliesAwaitFsync() ? levelReplica() : null;
    if (level == null) {
      timer = node.env.timers().schedule(CHECK_MS, this::check);
      return;
    }
    host = level.address();
    port = level.listeningPort();
    node.env.log().notice("Failover target " + host + ":" + port + " is synced, failing over.");
    handOver();
  }

  private boolean maySucceed(Replica target) {
    Status voter = GroupMember.voterStatus(target);
    View view = node.consensus().view();
    return !view.isActive() || (voter != null && view.contains(voter.id()));
  }

  private Replica levelReplica() {
    for (Replica each : node.primary.replicas()) {
      boolean wanted = host == null || each == find(host, port);
      if (wanted
          && maySucceed(each)
          && each.isOnline()
          && each.acknowledgedOffset() == node.stream.offset()) {
        return each;
      }
    }
    return null;
  }

  private void timeIsUp() {
    if (force) {
      node.env
          .log()
          .notice("FAILOVER to " + host + ":" + port + " time out exceeded, failing over.");
      handOver();
    } else {
      abort("Replica never caught up before timeout");
    }
  }

  private void handOver() {
    waiting = false;
    node.role.follow(Cause.HAND_OVER, new Address(host, port));
  }

  /** A Sentinel has decided on the roles: a hand-over in progress ends where it is. */
  void overrule() {
    if (isActive()) {
      node.env.log().notice("FAILOVER aborted: a Sentinel has chosen the primary");
      clear();
      node.roleSwitch.cancel();
    }
  }

  /** Ends without a change of roles. */
  void abort(String reason) {
    node.env
        .log()
        .notice(
            "FAILOVER to "
                + (host == null ? "any replica" : host + ":" + port)
                + " aborted: "
                + reason);
    boolean handingOver = isHandingOver();
    clear();
    if (handingOver) {
      node.role.lead(Cause.HAND_OVER_ABORTED, 0);
    }
  }

  private void clear() {
    waiting = false;
    node.role.settle();
    host = null;
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
    pause().resume(ClientPause.Purpose.FAILOVER);
  }

  /** The successor has answered PSYNC; false if the handshake must not go on. */
  boolean answered(boolean accepted) {
    if (!isHandingOver()) {
      return true;
    }
    if (accepted) {
      clear();
      node.roleSwitch.handedOver(bySentinel);
      return true;
    }
    abort("Failover target rejected psync request");
    return false;
  }
}
