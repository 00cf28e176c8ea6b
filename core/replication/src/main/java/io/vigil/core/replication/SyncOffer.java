package io.vigil.core.replication;

import io.vigil.core.propagation.Position;

/**
 * What a Vigil primary says about its history before it answers PSYNC. It does so only for a
 * replica that sent its own position as a capability, which stock primaries ignore.
 *
 * @param start the position at which its current replication id began
 * @param previousId the replication id up to there
 * @param voter its status in strong mode, if the replica sent its own; else null
 */
public record SyncOffer(Position start, String previousId, String voter) {
  public static final String VOTER_CAPABILITY = "vigil-voter=";
  public static final String CAPABILITY = "vigil-position=";
  public static final String REWIND_CAPABILITY = "vigil-rewind=";

  /**
   * Sent by a tool that only reads the data. It is not listed or counted as a replica, and nothing
   * waits for it.
   */
  public static final String OBSERVER_CAPABILITY = "vigil-observer";

  /** Asks for keepalives. Its token is the same on all links of one replica process. */
  public static final String LINK_CAPABILITY = "vigil-link=";

  /** The replica's id in its cluster. */
  public static final String NODE_CAPABILITY = "vigil-node=";

  /** The replica knows another replica from which it could take a full sync. */
  public static final String DONOR_CAPABILITY = "vigil-donor";

  /** A primary's reply to its PSYNC, in place of {@code +FULLRESYNC}. */
  public static final String USE_DONOR = "NOMASTERLINK Take the full sync from a replica";

  /** The line before the reply to PSYNC with which a primary promises them. */
  public static final String SENDS_KEEPALIVES = "+KEEPALIVES";

  public static final String PREFIX = "+POSITION ";

  /** Returns null for a malformed line. */
  public static SyncOffer parse(String line) {
    String[] fields = line.substring(PREFIX.length()).split(" ", -1);
    Position start = fields.length < 2 ? null : Position.parse(fields[0]);
    return start == null
        ? null
        : new SyncOffer(start, fields[1], fields.length > 2 ? fields[2] : null);
  }

  /** True if the primary's history contains all of that which ends at {@code own}. */
  public boolean includes(Position own) {
    return own.replicationId().equals(start.replicationId())
        || (own.replicationId().equals(previousId) && own.offset() <= start.offset());
  }

  /** True if nothing shows that the primary has ever shared data with the node at {@code own}. */
  public boolean isUnrelatedTo(Position own) {
    return !start.group().equals(own.group())
        && !own.replicationId().equals(start.replicationId())
        && !own.replicationId().equals(previousId);
  }

  /** True if the primary's data come from a restore that the node at {@code own} has missed. */
  public boolean undoes(Position own) {
    return own.has(Position.SYNCED) && start.restore().timeMs() > own.restore().timeMs();
  }

  /**
   * True if the primary may lack writes of the node at {@code own}.
   *
   * @param tookWrites whether that node has been a primary since it last synchronized
   */
  public boolean mayLack(Position own, boolean tookWrites) {
    if (includes(own)) {
      return false;
    }
    return tookWrites
        || own.replicationId().equals(previousId)
        || !own.has(Position.SYNCED)
        || (own.has(Position.EXACT) && own.isAfter(start));
  }
}
