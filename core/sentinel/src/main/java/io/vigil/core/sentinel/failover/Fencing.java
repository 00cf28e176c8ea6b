package io.vigil.core.sentinel.failover;

import io.vigil.core.propagation.Position;
import io.vigil.core.resp.Reply;
import io.vigil.core.sentinel.monitor.Deadline;
import io.vigil.core.sentinel.monitor.MonitoredPrimary;
import io.vigil.core.sentinel.monitor.MonitoredReplica;
import java.util.ArrayList;
import java.util.List;

/**
 * A leader's first step: it stops the replicas from following the old primary and reads their final
 * offsets. A replica that lacks or refuses the command is only asked for its offset.
 */
final class Fencing {
  /** How long a leader waits for a replica's offset. */
  private static final int WAIT_MS = 500;

  /** The same where the silent replica may be the only one with an acknowledged write. */
  private static final int ACKNOWLEDGED_WAIT_MS = 3_000;

  private static final int CATCH_UP_MS = 1_500;

  private final MonitoredPrimary group;
  private final String epoch;
  private final long startedMs;
  private final List<MonitoredReplica> asked = new ArrayList<>();
  private final List<MonitoredReplica> reported = new ArrayList<>();
  private final List<MonitoredReplica> fenced = new ArrayList<>();
  private long higherEpoch;
  private MonitoredReplica catchingUp;
  private long catchUpEndsMs;

  Fencing(MonitoredPrimary group, long epoch, long nowMs) {
    this.group = group;
    this.epoch = Long.toUnsignedString(epoch);
    this.startedMs = nowMs;
  }

  /** Fences the replicas that can be reached; true once all have reported or time is up. */
  boolean isComplete(long nowMs, Deadline deadline) {
    boolean missing = false;
    boolean acknowledges = false;
    for (MonitoredReplica replica : group.replicas()) {
      if (replica.answers(nowMs) && !asked.contains(replica)) {
        fence(replica);
      }
      missing |= !replica.subjectivelyDown() && !reported.contains(replica);
      acknowledges |= replica.report().holdsReplies();
    }
    long waitMs = acknowledges ? ACKNOWLEDGED_WAIT_MS : WAIT_MS;
    long endsMs = startedMs + Math.max(waitMs, 2 * group.sentinel().delayMs());
    if (missing && nowMs < endsMs) {
      deadline.at(endsMs);
      return false;
    }
    return true;
  }

  private void fence(MonitoredReplica replica) {
    asked.add(replica);
    if (replica.report().knowsPositions()) {
      String command = replica.command("REPLCONF");
      String leader = group.sentinel().myId();
      replica
          .link()
          .send(reply -> replied(replica, reply), command, "FENCE", epoch, "LEADER", leader);
    }
    replica.requestInfo(() -> reported.add(replica));
  }

  private void replied(MonitoredReplica replica, Reply reply) {
    if (!(reply instanceof Reply.Failure failure)) {
      fenced.add(replica);
    } else if (failure.code().equals("FENCED")) {
      String granted = failure.text().substring("FENCED".length()).strip();
      higherEpoch = Math.max(higherEpoch, Position.number(granted));
    }
  }

  /** The highest epoch that a replica has granted to another leader instead; 0 if none has. */
  long higherEpoch() {
    return higherEpoch;
  }

  /**
   * Has {@code preferred} fetch what {@code newest} holds; true while that is worth waiting for.
   */
  boolean catchesUp(
      MonitoredReplica preferred, MonitoredReplica newest, long nowMs, Deadline deadline) {
    if (catchingUp == null && fenced.contains(preferred) && fenced.contains(newest)) {
      catchingUp = preferred;
      catchUpEndsMs = nowMs + CATCH_UP_MS;
      group.sentinel().events().notice("+slave-catch-up", preferred, "");
      String host = newest.address().host();
      String port = Integer.toString(newest.address().port());
      preferred.sendFenceOrder(
          () -> catchUpEndsMs = 0, "CATCHUP", epoch, "HOST", host, "PORT", port);
      preferred.requestInfo();
    }
    if (catchingUp != preferred || nowMs >= catchUpEndsMs) {
      return false;
    }
    deadline.at(catchUpEndsMs);
    return true;
  }

  boolean holds(MonitoredReplica replica) {
    return fenced.contains(replica);
  }

  boolean isCatchingUp(MonitoredReplica replica) {
    return replica == catchingUp;
  }

  /** Promotes {@code replica}, under its fence if it has one; false if the link is down. */
  boolean promote(MonitoredReplica replica, Runnable refused) {
    if (!fenced.contains(replica)) {
      return replica.sendReplicaOf(null);
    }
    if (!replica.takesOrders()) {
      return false;
    }
    replica.sendFenceOrder(refused, "PROMOTE", epoch);
    replica.requestInfo();
    return true;
  }

  /** Nobody was promoted: the replicas follow the old primary again. */
  void release() {
    for (MonitoredReplica replica : asked) {
      if (replica == catchingUp) {
        replica.sendReplicaOf(group.address());
      } else if (replica.report().knowsPositions()) {
        replica.unfence(epoch);
      }
    }
  }
}
