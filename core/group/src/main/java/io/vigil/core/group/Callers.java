package io.vigil.core.group;

import io.vigil.core.consensus.Status;

/**
 * When other nodes have last sent heartbeats to this one. Behind a firewall or a wrong {@code
 * bind}, that differs from what this node's own connections show.
 */
final class Callers {
  private static final long NEVER = Long.MIN_VALUE / 2;

  private final Group group;
  private long lastMs = NEVER;
  private long primaryMs = NEVER;

  Callers(Group group) {
    this.group = group;
  }

  void heard(Status caller) {
    if (!caller.id().equals(group.controls().id())
        && !group.consensus().view().isRemoved(caller.id())) {
      lastMs = group.nowMs();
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
