package io.vigil.core.group;

import io.vigil.core.base.Address;

/** Hands the primary's role to another node of the group on request. */
final class PlannedFailover {
  private final Group group;

  PlannedFailover(Group group) {
    this.group = group;
  }

  /** See {@link Group#handOver}. */
  String request(Address successor) {
    return successor == null || group.primary() == null
        ? "NOGOODSLAVE No suitable replica to promote"
        : "ERR " + successor + " cannot take over";
  }
}
