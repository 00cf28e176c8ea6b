package io.vigil.core.link;

import io.vigil.core.base.Address;
import io.vigil.core.env.Timers.Timer;

/**
 * Notices that a link is silent only because TCP is still backing off after a network outage.
 * Retransmissions double their interval, so such a link may stay silent for as long again as the
 * outage lasted, while a new connection works at once.
 *
 * <pre>
 *   bytes overdue --> probe --connects at once--> the peer is slow: probe again, ever less often
 *                       '-----connects after a loss, and still no bytes--> Link.onOutageEnded
 * </pre>
 *
 * <p>Any bytes from the peer end this. A healthy link costs one timer per tolerated silence.
 */
final class OutageWatch {
  /** Time for the link to recover by itself once the peer is reachable. */
  private static final long CONFIRM_MS = 100;

  /** Probes fill the accept queue of a frozen peer, so they become rare. */
  private static final long MAX_PAUSE_MS = 8_000;

  private final Link link;
  private final Dialer dialer;
  private final Address peer;
  private final long probeMs;
  private Timer timer;
  private PathProbe probe;
  private long askedMs;
  private long pauseMs;
  private boolean overdue;
  private boolean sawLoss;

  OutageWatch(Link link, Dialer dialer, Address peer, long probeMs) {
    this.link = link;
    this.dialer = dialer;
    this.peer = peer;
    this.probeMs = probeMs;
  }

  /** Silence counts from now on. */
  void expect() {
    askedMs = nowMs();
    if (timer == null && !overdue) {
      check();
    }
  }

  void heard() {
    if (overdue) {
      stop();
      check();
    }
  }

  void stop() {
    Timer.cancelIfSet(timer);
    timer = null;
    if (probe != null) {
      probe.stop();
      probe = null;
    }
    overdue = false;
  }

  private void check() {
    timer = null;
    long toleratedMs = link.wasOpened() ? link.toleratedSilenceMs() : probeMs;
    if (toleratedMs == Link.UNLIMITED || link.isClosed()) {
      overdue = false;
      return;
    }
    long leftMs = Math.max(askedMs, link.lastHeardMs()) + toleratedMs - nowMs();
    if (leftMs > 0) {
      overdue = false;
      schedule(leftMs, this::check);
      return;
    }
    if (!overdue) {
      overdue = true;
      pauseMs = probeMs;
      // A pending dial is itself a lost attempt, unless it may be in its TLS handshake.
      sawLoss = !link.wasOpened() && !dialer.tls();
    }
    probe = new PathProbe(dialer, probeMs, this::reached);
    probe.start(link.wasOpened() ? new Address(link.remoteHost(), peer.port()) : peer);
  }

  private void reached(boolean afterLoss) {
    probe = null;
    sawLoss |= afterLoss;
    schedule(CONFIRM_MS, this::confirm);
  }

  private void confirm() {
    schedule(pauseMs, this::check);
    pauseMs = Math.min(2 * pauseMs, MAX_PAUSE_MS);
    if (sawLoss) {
      link.onOutageEnded();
    }
  }

  private void schedule(long delayMs, Runnable action) {
    timer = dialer.env().timers().schedule(delayMs, action);
  }

  private long nowMs() {
    return dialer.env().clock().monotonicMs();
  }
}
