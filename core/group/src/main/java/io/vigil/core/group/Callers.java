package io.vigil.core.group;

import io.vigil.core.consensus.Status;
import io.vigil.core.consensus.View;

/**
 * When other nodes have last sent heartbeats to this one. Behind a firewall or a wrong {@code
 * bind}, that differs from what this node's own connections show.
 */
final class Callers {
  private static final long NEVER = Long.MIN_VALUE / 2;

  private long lastMs = NEVER;
  private long primaryMs = NEVER;

  void heard(Status caller, String ownId, View view, long nowMs) {
    if (!caller.id().equals(ownId) && !view.isRemoved(caller.id())) {
      lastMs = nowMs;
      primaryMs = caller.has(Status.LEADING) ? lastMs : primaryMs;
    }
  }

  boolean any() {
    return lastMs != NEVER;
  }

  long lastMs() {
    return lastMs;
  }

  long primaryMs() {
    return primaryMs;
  }
}
