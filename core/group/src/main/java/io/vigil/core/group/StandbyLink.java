package io.vigil.core.group;

import io.vigil.core.replication.Standby;

/** A node of the other site that replicates from this one; {@code said} is from its handshake. */
record StandbyLink(Group group, String id, Heartbeat said) implements Standby {
  /** Redisson gives WAIT a second. */
  private static final long MAX_LAG_MS = 1_000;

  @Override
  public boolean lags() {
    return group.sites.lagMs(id) >= MAX_LAG_MS;
  }

  @Override
  public String shortage() {
    return group.memory.shortageOf(id, said.site(), said.limits());
  }
}
