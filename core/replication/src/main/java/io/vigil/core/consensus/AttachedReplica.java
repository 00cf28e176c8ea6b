package io.vigil.core.consensus;

import io.vigil.core.base.Address;

/** A replica that takes part in strong mode, with the status from its handshake. */
record AttachedReplica(
    Status status, ReplicaLink link, long attachedMs, String site, View.Voter voter) {
  AttachedReplica(Status status, ReplicaLink link, long attachedMs, String site) {
    this(status, link, attachedMs, site, voter(status, link.address()));
  }

  static View.Voter voter(Status status, Address address) {
    return View.Voter.of(status, status.nodeId().isEmpty() ? address.toString() : status.nodeId());
  }

  boolean wantsToVote() {
    return status.has(Status.STRONG);
  }
}
