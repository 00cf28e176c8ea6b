package io.vigil.core.relay;

import io.vigil.core.env.Env;
import io.vigil.core.session.BlockedReason;
import io.vigil.core.session.Session;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Closes clients between commands before the process ends. What has been read is run and answered,
 * and later input is ignored, so a client may safely resend whatever got no reply.
 */
public final class Drain {
  private static final long POLL_MS = 10;

  /** Closing a socket with unread input resets it, which could cost the peer its last replies. */
  private static final long LINGER_MS = 50;

  private static final long BUSY = Long.MAX_VALUE;

  private final Env env;

  /** When each client was first seen idle, or {@link #BUSY}. */
  private final Map<Session, Long> clients = new LinkedHashMap<>();

  private final long deadlineMs;
  private final Runnable done;

  private Drain(Env env, Collection<Session> clients, long timeoutMs, Runnable done) {
    this.env = env;
    long nowMs = env.clock().monotonicMs();
    clients.forEach(session -> this.clients.put(session, nowMs));
    this.deadlineMs = nowMs + timeoutMs;
    this.done = done;
  }

  /** Runs {@code done} later, once all are closed; after {@code timeoutMs} they are regardless. */
  public static void start(Env env, Collection<Session> clients, long timeoutMs, Runnable done) {
    clients.forEach(session -> session.input().ignoreFurtherInput());
    env.timers().schedule(0, new Drain(env, clients, timeoutMs, done)::poll);
  }

  private void poll() {
    long nowMs = env.clock().monotonicMs();
    clients.keySet().removeIf(Session::isClosing);
    for (Map.Entry<Session, Long> client : clients.entrySet()) {
      Session session = client.getKey();
      if (isBusy(session)) {
        client.setValue(BUSY);
        hurry(session, nowMs >= deadlineMs);
      } else if (client.getValue() == BUSY) {
        client.setValue(nowMs); // After a slow iteration its last reply has left only just now.
      }
      if (nowMs >= deadlineMs || nowMs - client.getValue() >= LINGER_MS) {
        session.close("shutdown");
      }
    }
    if (clients.keySet().stream().allMatch(Session::isClosing)) {
      done.run();
    } else {
      env.timers().schedule(POLL_MS, this::poll);
    }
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
