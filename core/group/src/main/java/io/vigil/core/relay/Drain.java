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

  /**
   * A pipelining client may send more while replies wait in its own socket. One that has been
   * silent for this long is taken to be idle, like a pooled connection, which would never close.
   */
  private static final long QUIET_MS = 1_000;

  private final Env env;

  /** When each client was last seen active. */
  private final Map<Session, Long> clients = new LinkedHashMap<>();

  private final long deadlineMs;
  private final Runnable done;

  private Drain(Env env, Collection<Session> clients, long timeoutMs, Runnable done) {
    this.env = env;
    clients.forEach(session -> this.clients.put(session, session.lastInteractionMs()));
    this.deadlineMs = env.clock().monotonicMs() + timeoutMs;
    this.done = done;
  }

  /** Runs {@code done} later, once all are closed; after {@code timeoutMs} they are regardless. */
  public static void start(Env env, Collection<Session> clients, long timeoutMs, Runnable done) {
    for (Session session : clients) {
      session.input().ignoreFurtherInput();
      session.connection().linger();
    }
    env.timers().schedule(0, new Drain(env, clients, timeoutMs, done)::poll);
  }

  private void poll() {
    long nowMs = env.clock().monotonicMs();
    clients.keySet().removeIf(Session::isClosing);
    for (Map.Entry<Session, Long> client : clients.entrySet()) {
      Session session = client.getKey();
      boolean ending = session.isClosingAfterReply();
      boolean busy = !ending && isBusy(session);
      if (busy) {
        hurry(session);
      } else {
        session.closeAfterReply("shutdown");
      }
      if (busy || session.connection().isDelivering()) {
        client.setValue(nowMs);
      }
      if (nowMs >= deadlineMs && client.getValue() == nowMs) {
        String address = session.connection().remoteAddress();
        env.log().verbose("Closing the relayed client " + address + ": the drain has timed out");
      }
      if (nowMs >= deadlineMs || (ending && nowMs - client.getValue() >= QUIET_MS)) {
        session.close("shutdown");
      }
    }
    // Those that the deadline has closed just now may have errors to receive.
    if (nowMs >= deadlineMs
        ? clients.isEmpty()
        : clients.keySet().stream().allMatch(Session::isClosing)) {
      done.run();
    } else {
      env.timers().schedule(POLL_MS, this::poll);
    }
  }

  /** Drops a command that blocks, here or on the primary. */
  public static void hurry(Session session) {
    BlockedReason reason = session.blockedReason();
    boolean owesReplies = session.attachment() != null && session.attachment().isBusy();
    if (reason == BlockedReason.KEYS
        || reason == BlockedReason.WAIT
        || (!owesReplies && session.input().isStopped())) {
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
