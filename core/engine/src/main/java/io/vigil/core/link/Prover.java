package io.vigil.core.link;

import io.vigil.core.base.Address;

/** Decides how a group's node authenticates on the links that it dials. */
public interface Prover {

  /** Null if the link uses plain AUTH. */
  NodeProof begin(Address dialed, String socketAddress);

  /** True if the link is usable, and then without AUTH. */
  boolean ended(Address dialed, NodeProof proof);

  /** True if a peer has just been reached, but one end has refused the other. */
  boolean hasRefusals();

  /** A snapshot, for a connection that is made outside the core. */
  NodeProof.Secrets secrets();
}
