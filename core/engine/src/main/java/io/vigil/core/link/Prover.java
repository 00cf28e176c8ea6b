package io.vigil.core.link;

import io.vigil.core.base.Address;

/** Decides how a group's node authenticates on the links that it dials. */
public interface Prover {
  /** What follows a {@link NodeProof}. */
  enum Outcome {
    /** The link is usable without AUTH. */
    READY,
    /** The peer gets the node key and the password, as in 0.3.0. */
    LEGACY,
    REJECTED
  }

  /**
   * Null if the link uses plain AUTH.
   *
   * @param speaksFirst a 0.3.0 peer takes this link's request only as the first command
   */
  NodeProof begin(Address dialed, String socketAddress, boolean speaksFirst);

  Outcome ended(Address dialed, NodeProof proof);

  /** True if a peer has just been reached, but one end has refused the other. */
  boolean hasRefusals();

  /** True while another node may log in without a proof, as 0.3.0 does. */
  boolean acceptsLegacyAuth();

  /**
   * A snapshot, for a connection that is made outside the core; null while plain AUTH is allowed.
   */
  NodeProof.Secrets secrets();
}
