package io.vigil.core.link;

import io.vigil.core.base.Address;
import io.vigil.core.base.NumericAddress;
import io.vigil.core.env.Connection;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.env.Network.ConnectTarget;
import io.vigil.core.env.Timers.Timer;
import java.util.ArrayDeque;

/**
 * Opens bare TCP connections to a peer, one per period, until one succeeds. The peer's kernel
 * accepts them however busy its process is, so a lost attempt means that the network failed.
 */
final class PathProbe {
  /** An attempt gets this many periods, which is longer than any usual round trip. */
  private static final int MAX_PENDING = 3;

  /** Receives the result, once. */
  @FunctionalInterface
  interface Listener {
    /** {@code afterLoss} is true if an earlier attempt did not get through. */
    void reached(boolean afterLoss);
  }

  private final Dialer dialer;
  private final long periodMs;
  private final Listener listener;
  private final ArrayDeque<Attempt> pending = new ArrayDeque<>();
  private Timer timer;
  private boolean lost;
  private boolean stopped;

  PathProbe(Dialer dialer, long periodMs, Listener listener) {
    this.dialer = dialer;
    this.periodMs = periodMs;
    this.listener = listener;
  }

  /** Resolves a name only once, so that attempts do not queue up behind a slow resolver. */
  void start(Address peer) {
    if (NumericAddress.isValid(peer.host())) {
      attempt(peer);
      return;
    }
    dialer
        .env()
        .dns()
        .resolve(
            peer.host(),
            (address, error) -> {
              // Without an address the link's own dial fails too.
              if (address != null && !stopped) {
                attempt(new Address(address, peer.port()));
              }
            });
  }

  void stop() {
    stopped = true;
    Timer.cancelIfSet(timer);
    while (!pending.isEmpty()) {
      pending.remove().connection.close("probe ended");
    }
  }

  private void attempt(Address peer) {
    if (pending.size() == MAX_PENDING) {
      lost = true;
      pending.remove().connection.close("probe timed out");
    }
    pending.add(new Attempt(peer));
    timer = dialer.env().timers().schedule(periodMs, () -> attempt(peer));
  }

  private final class Attempt implements ConnectionEvents {
    final Connection connection;

    Attempt(Address peer) {
      long timeoutMs = (MAX_PENDING + 1) * periodMs;
      ConnectTarget target =
          new ConnectTarget(peer.host(), peer.port(), dialer.bindAddress(), timeoutMs, false);
      connection = dialer.env().network().probe(target, this);
    }

    @Override
    public void opened() {
      if (pending.contains(this)) {
        boolean overtook = pending.peek() != this;
        stop();
        listener.reached(lost || overtook);
      }
    }

    @Override
    public void received(byte[] buffer, int offset, int length) {
      // It is closed as soon as it opens.
    }

    @Override
    public void closed(String reason) {
      lost |= pending.remove(this);
    }
  }
}
