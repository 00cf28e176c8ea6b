package io.vigil.core.forwarding;

import io.vigil.core.base.Arguments;
import io.vigil.core.consensus.Leadership;
import io.vigil.core.session.Session;

/**
 * This node's MONITOR clients and outside replicas. They see writes before the commit, so the near
 * caches are off while there is one, and a new one starts only once the caches' leases have ended.
 */
final class WriteFollowers {
  /** A replica's status first has to reach the primary, which may have just granted a lease. */
  private static final long REPLICA_WAIT_MS = 2 * Leadership.MAX_LENT_MS;

  private final Forwarding node;
  private int waiting;

  /** The client whose wait has just ended, or null. */
  private Session admitted;

  WriteFollowers(Forwarding node) {
    this.node = node;
  }

  static boolean isRequest(Arguments command) {
    return command.is(0, "MONITOR") || command.is(0, "PSYNC") || command.is(0, "SYNC");
  }

  /** Includes those that wait. */
  boolean exist() {
    return waiting > 0
        || node.replication.primary.hasAsyncReplica()
        || !node.services.monitors().isEmpty();
  }

  /** True if the {@linkplain #isRequest request} has been suspended, and will run again. */
  boolean postpones(Session session, Arguments command) {
    if (session == admitted) {
      return false;
    }
    boolean mayBeCached = !node.leads() && !node.caches.prefixes().isEmpty();
    long waitMs = mayBeCached ? REPLICA_WAIT_MS : node.caches.longestLeaseMs();
    if (waitMs == 0
        || !(command.is(0, "MONITOR") || node.replication.primary.of(session).isAsync())) {
      return false;
    }
    waiting++;
    Runnable runAgain = session.input().suspend(command);
    node.env
        .timers()
        .schedule(
            waitMs,
            () -> {
              admitted = session;
              runAgain.run();
              admitted = null;
              waiting--;
            });
    return true;
  }
}
