package io.vigil.core.consensus;

import io.vigil.core.base.Invariant;
import java.util.List;

/**
 * What a {@link Candidate} has learned from its peers before it requests votes.
 *
 * @param able the ids of the voters that reply and have their state
 * @param behind whether a peer has a later log
 */
record Poll(
    View view,
    List<String> able,
    boolean complete,
    boolean behind,
    boolean recovers,
    boolean renewing,
    boolean overruled) {
  enum Verdict {
    STAND,
    /** An ordinary election would stay in the old generation. */
    AWAITS_RENEWAL,
    OVERRULED,
    /** {@link Formation} decides. */
    NO_GROUP,
    NO_MAJORITY,
    INCOMPLETE
  }

  Verdict verdict() {
    if (recovers) {
      return Verdict.STAND;
    }
    if (renewing) {
      return Verdict.AWAITS_RENEWAL;
    }
    if (overruled) {
      return Verdict.OVERRULED;
    }
    if (!view.isActive() && !behind) {
      return Verdict.NO_GROUP;
    }
    if (!view.hasMajority(able::contains)) {
      return Verdict.NO_MAJORITY;
    }
    Invariant.check(view.isActive(), "a node stands in an ordinary election without voters");
    return complete || behind ? Verdict.STAND : Verdict.INCOMPLETE;
  }
}
