package io.vigil.core.relay;

import io.vigil.core.base.ByteString;
import io.vigil.core.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Holds back the commands of a former primary's clients until shortly after it has a successor. At
 * {@code +switch-master}, some libraries close their connections and resend what is unanswered.
 * Later connections are served, because those libraries look the successor up first.
 */
public final class SwitchHold {
  /** For how long Sentinel clients may take to leave. */
  static final long LENGTH_MS = 500;

  private static final long NOT_HELD = Long.MIN_VALUE;
  private static final String REASON = "its library would resend its commands to the new primary";

  private final Relay relay;
  private long sinceMs = NOT_HELD;
  private Predicate<ByteString> resends = library -> false;

  SwitchHold(Relay relay) {
    this.relay = relay;
  }

  /** {@code libraries} tells the names of those that resend, as far as they use the Sentinels. */
  public void begin(Predicate<ByteString> libraries) {
    sinceMs = relay.nowMs();
    resends = libraries;
  }

  public void cancel() {
    sinceMs = NOT_HELD;
  }

  boolean isActive() {
    return sinceMs != NOT_HELD;
  }

  public boolean holds(Session session) {
    return (session.client() == null ? session : session.client()).createdMs() <= sinceMs;
  }

  /** Requires that it {@link #holds} a client. */
  public long heldMs() {
    return relay.nowMs() - sinceMs;
  }

  /**
   * No hold outlasts every late client, which would resend what runs now, so those are closed. A
   * subscriber stays, because it would miss messages.
   */
  void end() {
    List<Session> held = new ArrayList<>();
    relay.sessions.forEach(held::add);
    held.removeIf(each -> !holds(each) || each.isSubscribed() || each.isMonitor());
    held.removeIf(each -> !resends.test(each.libraryName()));
    for (Session session : held) {
      if (session.attachment() == null && session.peer() == null) {
        relay.close(session, REASON);
      } else if (session.attachment() instanceof Channel channel && channel.maySafelyResend()) {
        relay.close(channel, REASON);
      }
    }
    cancel();
  }
}
