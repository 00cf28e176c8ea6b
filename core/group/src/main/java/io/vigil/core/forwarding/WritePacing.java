package io.vigil.core.forwarding;

/**
 * A write is recorded with the earlier replies that its relay may lack. If there is no room for
 * those, the write waits until the relay has them, so that a failover need not close the client.
 */
final class WritePacing {
  private boolean waits;

  /** The client reads nothing until it has sent its whole pipeline, so waiting would deadlock. */
  private boolean readsLater;

  private long sentAtTick = -1;

  /** Called for a write whose record would be incomplete: true if it now waits. */
  boolean delays() {
    waits = !readsLater;
    return waits;
  }

  /** The relay has nearly all replies. Returns true if a write has waited for that. */
  boolean caughtUp() {
    readsLater = false;
    return endWait();
  }

  /** Once a second: true if the write must run now, because the relay takes no more output. */
  boolean givesUp(long sent, boolean isOutputRefused) {
    boolean stuck = waits && isOutputRefused && sent == sentAtTick;
    sentAtTick = sent;
    readsLater |= stuck;
    return stuck && endWait();
  }

  private boolean endWait() {
    boolean waited = waits;
    waits = false;
    return waited;
  }
}
