package io.vigil.core.relay;

import io.vigil.core.env.Env;
import io.vigil.core.session.BlockedReason;
import io.vigil.core.session.Session;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Closes clients between commands before the process ends. What has been read is run and answered,
 * and later input is ignored, so a client may safely resend whatever got no reply.
 */
public final class Drain {
  private static final long POLL_MS = 10;

  /** Closing a socket with unread input resets it, which could cost the peer its last replies. */
  private static final long LINGER_MS = 50;

  private final Env env;
  private final List<Session> clients;
  private final long deadlineMs;
  private final Runnable done;
  private long quietSinceMs;

  private Drain(Env env, Collection<Session> clients, long timeoutMs, Runnable done) {
    this.env = env;
    this.clients = new ArrayList<>(clients);
    this.quietSinceMs = env.clock().monotonicMs();
    this.deadlineMs = quietSinceMs + timeoutMs;
    this.done = done;
  }

  /** Runs {@code done} later, once all are closed; after {@code timeoutMs} they are regardless. */
  public static void start(Env env, Collection<Session> clients, long timeoutMs, Runnable done) {
    clients.forEach(session -> session.input().ignoreFurtherInput());
    env.timers().schedule(0, new Drain(env, clients, timeoutMs, done)::poll);
  }

  private void poll() {
    long nowMs = env.clock().monotonicMs();
    clients.removeIf(Session::isClosing);
    for (Session session : clients) {
      if (isBusy(session)) {
        quietSinceMs = nowMs;
        hurry(session, nowMs >= deadlineMs);
      }
    }
    if (!clients.isEmpty() && nowMs < Math.min(quietSinceMs + LINGER_MS, deadlineMs)) {
      env.timers().schedule(POLL_MS, this::poll);
      return;
    }
    clients.forEach(session -> session.close("shutdown"));
    done.run();
  }

  private void hurry(Session session, boolean timeIsUp) {
    BlockedReason reason = session.blockedReason();
    if (timeIsUp) {
      String address = session.connection().remoteAddress();
      env.log().verbose("Closing the relayed client " + address + ": the drain has timed out");
    } else if (reason == BlockedReason.KEYS || reason == BlockedReason.WAIT) {
      session.dismiss("shutdown");
    } else if (session.attachment() != null) {
      session.attachment().finish();
    }
  }

  private static boolean isBusy(Session session) {
    return session.isBlocked()
        || session.input().isReadingPaused()
        || !session.connection().written().isEmpty()
        || (session.attachment() != null && session.attachment().isBusy());
  }
}
