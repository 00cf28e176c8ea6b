package io.vigil.core.replication.replica;

import io.vigil.core.base.Address;
import java.util.function.Supplier;

/**
 * Whether a replica's next link goes to a <em>donor</em>: another replica, from which it takes a
 * full sync in its primary's place. There is one attempt; whatever ends it, the next link goes to
 * the primary, which then serves a full sync if it must.
 */
public final class DonorChoice {
  private Supplier<Address> candidate = () -> null;
  private Address next;
  private boolean tried;

  /** {@code best} supplies the replica to copy from, or null if there is none. */
  public void bind(Supplier<Address> best) {
    candidate = best;
  }

  boolean isAvailable() {
    return !tried && candidate.get() != null;
  }

  /** The primary has left the full sync to a donor. */
  void referred() {
    tried = true;
    next = candidate.get();
  }

  /** The donor for the link that is dialed now; null for the primary. */
  Address take() {
    Address donor = next;
    next = null;
    return donor;
  }

  /** Allows another attempt, as when the replica is linked to its primary or has another. */
  public void reset() {
    next = null;
    tried = false;
  }
}
