package io.vigil.core.consensus;

import io.vigil.core.base.Address;

/** Tells a self-managed group's members from their copies and from other groups' nodes. */
public interface Admission {
  /**
   * See {@link Status#introduction}.
   *
   * @param asker the node that this one replies to, or null in a request
   */
  String introduction(Status asker);

  /** Why the sender of this request must neither get a vote nor replicate; null if it may. */
  String objectionTo(Status sender);

  /** Handles the reply to a heartbeat. False if its sender counts for nothing. */
  boolean replied(Address from, Status reply);

  /** True if this node must not contact the voters that its view names. */
  boolean isApart();

  /** The view with which this node, having won an election, begins its epoch. */
  View relocated(View view);
}
