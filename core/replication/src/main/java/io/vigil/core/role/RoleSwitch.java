package io.vigil.core.role;

import io.vigil.core.config.ConfigRewriter;
import io.vigil.core.env.Env;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.session.BlockedReason;
import io.vigil.core.session.ClientPause;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import java.io.IOException;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Finishes a role change under Sentinel: rewrites the configuration file and sends clients back to
 * the Sentinels. Client libraries survive a closed connection but not READONLY or UNBLOCKED, so
 * writers are paused for as long as they could meet either.
 */
final class RoleSwitch {
  /** Stock Sentinels do not notice a hand-over, so the wait for them is bounded. */
  private static final long MAX_PAUSE_MS = 3_000;

  /** Time for the leader's hello message to reach the other Sentinels. */
  private static final long SPREAD_MS = 200;

  private static final long POLL_MS = 5;

  private final Env env;
  private final Sessions sessions;
  private final NodeRole role;
  private final ServiceState service;
  private final Supplier<ConfigRewriter> rewriter;
  Predicate<Session> outlivesRole = session -> false;
  private boolean handingOver;
  private Timer timer;
  private long releaseMs;

  /** {@code rewriter} supplies null where no configuration file holds the role. */
  RoleSwitch(
      Env env,
      Sessions sessions,
      NodeRole role,
      ServiceState service,
      Supplier<ConfigRewriter> rewriter) {
    this.env = env;
    this.sessions = sessions;
    this.role = role;
    this.service = service;
    this.rewriter = rewriter;
  }

  /** This primary is about to ask its successor to take over. */
  void handOverBegins() {
    handingOver = true;
    pauseWriters();
    closeBlocked();
  }

  /** The successor has taken over. Sentinels that did not order this ask again on reconnecting. */
  void handedOver(boolean orderedBySentinel) {
    if (!handingOver) {
      return;
    }
    saveRole();
    if (!orderedBySentinel) {
      closeSentinels();
    }
    if (timer == null) {
      releaseClientsAfter(MAX_PAUSE_MS);
    }
  }

  /** A Sentinel's REPLICAOF has been carried out, whether or not it changed anything. */
  void ordered(boolean changed) {
    if (handingOver && role.isReplica()) {
      releaseClientsAfter(SPREAD_MS);
    }
    if (changed) {
      switched();
    }
  }

  /** This node was promoted, or follows another primary. */
  void switched() {
    saveRole();
    close(session -> !session.isSentinel());
    if (!role.isReplica()) {
      promoted();
    }
  }

  /** In strong mode, no client of a primary may go on to read from it as a replica. */
  void demoted() {
    if (!handingOver) {
      close(session -> !session.isSentinel());
    }
  }

  void promoted() {
    cancel();
    pauseUntilWritable(env.clock().monotonicMs() + MAX_PAUSE_MS);
  }

  /** A new primary gets its lease and its first replica a moment after its first clients. */
  private void pauseUntilWritable(long deadlineMs) {
    if (role.isReplica() || !service.awaitsPeers() || env.clock().monotonicMs() >= deadlineMs) {
      cancel();
    } else {
      pauseWriters();
      timer = env.timers().schedule(POLL_MS, () -> pauseUntilWritable(deadlineMs));
    }
  }

  /** True while a former primary holds its clients until they can find its successor. */
  boolean holdsClients() {
    return handingOver && timer != null && role.isReplica();
  }

  /** Shortens that wait. */
  void releaseClientsWithin(long delayMs) {
    if (holdsClients() && env.clock().monotonicMs() + delayMs < releaseMs) {
      releaseClientsAfter(delayMs);
    }
  }

  private void releaseClientsAfter(long delayMs) {
    stop();
    releaseMs = env.clock().monotonicMs() + delayMs;
    timer =
        env.timers()
            .schedule(
                delayMs,
                () -> {
                  close(session -> !session.isSentinel());
                  cancel();
                });
  }

  private void pauseWriters() {
    stop();
    sessions.pause().pause(ClientPause.Purpose.ROLE_SWITCH, ClientPause.Mode.WRITE, Long.MAX_VALUE);
  }

  /** Lets paused writers go on. */
  void cancel() {
    stop();
    handingOver = false;
    sessions.pause().resume(ClientPause.Purpose.ROLE_SWITCH);
  }

  void stop() {
    Timer.cancelIfSet(timer);
    timer = null;
  }

  /** Makes the Sentinels reconnect and read this node's INFO again. */
  void closeSentinels() {
    close(Session::isSentinel);
  }

  /** Closes the clients that a demotion would answer with UNBLOCKED. */
  void closeBlocked() {
    close(
        session ->
            session.blockedReason() == BlockedReason.KEYS
                || session.blockedReason() == BlockedReason.WAIT);
  }

  /** Replies to executed commands are still sent: a client would repeat those commands. */
  private void close(Predicate<Session> which) {
    sessions.forEach(
        session -> {
          boolean exempt =
              !session.type().isClient()
                  || session.peer() != null
                  || session.isGroupPeer()
                  || outlivesRole.test(session)
                  || session.blockedReason() == BlockedReason.SHUTDOWN
                  || (handingOver && session.canBeRedirected());
          if (!exempt && which.test(session)) {
            session.dismiss("the role of this node has changed");
          }
        });
  }

  private void saveRole() {
    // A pause that prepared the failover would now stall replication or the new primary.
    sessions.pause().resume(ClientPause.Purpose.CLIENT_COMMAND);
    ConfigRewriter file = rewriter.get();
    if (file == null) {
      return;
    }
    try {
      file.rewrite();
    } catch (IOException e) {
      env.log().warning("The configuration file still names the old role: " + e.getMessage());
    }
  }
}
