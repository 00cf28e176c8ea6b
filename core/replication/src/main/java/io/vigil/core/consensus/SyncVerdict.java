package io.vigil.core.consensus;

import io.vigil.core.base.Invariant;

/** Whether a node may replicate from another, and so give up its data. Both ends ask. */
public enum SyncVerdict implements Objection {
  ALLOWED(""),
  VOTED_LATER("the replica has voted in a later epoch"),
  SOURCE_INCOMPLETE("the primary's data are incomplete"),
  OTHER_GROUP("the primary holds no data of the replica's strongly consistent group"),
  REPLICA_AHEAD("the replica has newer data"),
  NO_WITNESS_FEED("a witness follows only an elected primary"),
  ID_TAKEN("another node has the same voter id; delete the .voter file in a copied data directory");

  private final String text;

  SyncVerdict(String text) {
    this.text = text;
  }

  @Override
  public String text() {
    return text;
  }

  /** {@code source} is null for a node that knows nothing of strong mode. */
  static SyncVerdict of(Status replica, Status source) {
    SyncVerdict verdict = compare(replica, source);
    if (verdict == ALLOWED && replica.has(Status.ACTIVE) && replica.sharesGroupWith(source)) {
      Invariant.check(!replica.position().isAfter(source.position()), "an older log is copied");
    }
    return verdict;
  }

  private static SyncVerdict compare(Status replica, Status source) {
    if (replica.has(Status.WITNESS) && (source == null || !source.has(Status.LEADING))) {
      return NO_WITNESS_FEED;
    }
    if (source == null) {
      return replica.has(Status.ACTIVE) ? OTHER_GROUP : ALLOWED;
    }
    if (source.has(Status.LEADING) && source.position().epoch() < replica.promised()) {
      return VOTED_LATER;
    }
    if (source.has(Status.ACTIVE) && !source.has(Status.COMPLETE)) {
      return SOURCE_INCOMPLETE;
    }
    if (!replica.has(Status.ACTIVE) || source.isAheadOf(replica)) {
      return ALLOWED;
    }
    if (!replica.sharesGroupWith(source)) {
      return OTHER_GROUP;
    }
    return replica.isAheadOf(source) ? REPLICA_AHEAD : ALLOWED;
  }
}
