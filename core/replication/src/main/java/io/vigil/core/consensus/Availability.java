package io.vigil.core.consensus;

import io.vigil.core.session.BlockedReason;
import io.vigil.core.session.ClientPause;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import io.vigil.core.spec.Refusal;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * What clients get while a primary may not serve. They wait for a moment, which hides an ordinary
 * election. Then they get an error that names the cause, and are disconnected so that they look for
 * the primary again.
 */
final class Availability {
  private static final long LOG_EVERY_MS = 5_000;

  /** A new group needs its Sentinels' first contact, which is worth a longer wait. */
  private static final long FORMING_GRACE_MS = 3_000;

  private static final long DISCONNECT_EVERY_MS = 1_000;
  private static final long AVAILABLE = Long.MAX_VALUE;

  private final Consensus node;
  private final Sessions sessions;
  private final Set<Session> refused = new LinkedHashSet<>();
  private long sinceMs = AVAILABLE;
  private long disconnectedMs;
  private boolean expired;
  private String logged;
  private long loggedMs;

  Availability(Consensus node, Sessions sessions) {
    this.node = node;
    this.sessions = sessions;
  }

  boolean isInterrupted() {
    return sinceMs != AVAILABLE;
  }

  /** True once clients get errors. */
  boolean hasExpired() {
    return expired;
  }

  long interruptedForMs() {
    return isInterrupted() ? node.nowMs() - sinceMs : 0;
  }

  void update(boolean interrupted) {
    long nowMs = node.nowMs();
    if (interrupted && !isInterrupted()) {
      sinceMs = nowMs;
    } else if (!interrupted && isInterrupted()) {
      if (logged != null && node.isServing()) {
        node.env.log().notice("A majority of the voters is connected: serving clients.");
      }
      sinceMs = AVAILABLE;
      expired = false;
      logged = null;
    }
    if (!expired
        && (node.leadership() == null || !node.leadership().isTakingOffice())
        && interruptedForMs() > graceMs()) {
      expire();
    }
    hold(ClientPause.Purpose.NO_QUORUM, interrupted && node.log.source() == null);
    hold(ClientPause.Purpose.ELECTION, interrupted && !expired);
    // A self-managed node without a primary logs what it waits for.
    boolean explains = !node.manager.nominatesItself() || node.leadership() != null;
    if (expired && explains && (logged == null || nowMs - loggedMs > LOG_EVERY_MS)) {
      logProblem(nowMs);
    }
    if (nowMs - disconnectedMs >= DISCONNECT_EVERY_MS || !interrupted) {
      disconnectedMs = nowMs;
      refused.stream()
          .filter(session -> !node.isServing() && !session.isClosing())
          .forEach(session -> session.dismiss("this node serves no data"));
      refused.clear();
    }
  }

  private long graceMs() {
    return Math.max(node.timing.graceMs(), node.voter.group().isEmpty() ? FORMING_GRACE_MS : 0);
  }

  private void logProblem(long nowMs) {
    String text = "This primary serves no data: " + node.problem() + ".";
    if (node.lacksMajority()) {
      text +=
          " If the missing nodes are gone for good, run CONSISTENCY ACCEPT-LOSS on the node with"
              + " the newest data.";
    }
    if (!text.equals(logged)) {
      logged = text;
      loggedMs = nowMs;
      node.env.log().warning(text);
    }
  }

  private void expire() {
    expired = true;
    disconnectedMs = node.nowMs();
    node.log.abandonOutput("no majority acknowledged its writes");
    sessions.forEach(
        session -> {
          if (session.blockedReason() == BlockedReason.KEYS) {
            session.dismiss("this node serves no data");
          }
        });
  }

  private void hold(ClientPause.Purpose purpose, boolean wanted) {
    ClientPause pause = sessions.pause();
    if (wanted && !pause.isActive(purpose)) {
      pause.pause(purpose, ClientPause.Mode.WRITE, Long.MAX_VALUE);
    } else if (!wanted && pause.isActive(purpose)) {
      pause.resume(purpose);
    }
  }

  /** The reply to a command that uses data while service is interrupted. */
  Refusal refusal(Session session) {
    if (!expired) {
      return Refusal.POSTPONE;
    }
    Refusal refusal = node.manager.refusal("Strong consistency: " + node.problem());
    if (refusal.kind() == Refusal.Kind.ERROR) {
      refused.add(session);
    }
    return refusal;
  }
}
