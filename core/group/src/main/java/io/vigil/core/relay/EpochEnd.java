package io.vigil.core.relay;

import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.Fields;
import io.vigil.core.resp.Fields.Malformed;

/**
 * How much of an epoch's stream has survived, according to the log that won the next election.
 *
 * @param offset everything up to here has
 * @param id the winner's replication id
 * @param previousId the one that it had before
 */
public record EpochEnd(long offset, String id, String previousId) {
  /**
   * True if nothing beyond {@link #offset} has survived of the stream with {@code replicationId}. A
   * node that has loaded a torn AOF may hold more than its offset says, and takes a new id.
   */
  public boolean isExactFor(String replicationId) {
    return replicationId.equals(id) || replicationId.equals(previousId);
  }

  public void encode(ByteQueue out) {
    out.number(offset).text(id).text(previousId);
  }

  public static EpochEnd decode(Fields in) throws Malformed {
    return new EpochEnd(in.number(), in.text(), in.text());
  }
}
