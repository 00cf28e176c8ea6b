package io.vigil.core.replication.primary;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.config.Settings;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.replication.SyncOffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The primary's part in replacing a replication link that a network outage has left silent. */
public final class ReplicaRedial {
  /** A null array, which the replica does not count as part of the stream. */
  private static final byte[] KEEPALIVE = "*-1\r\n".getBytes(StandardCharsets.ISO_8859_1);

  private static final long MIN_KEEPALIVE_GAP_MS = 200;

  /** About what a connection's output and both of its socket buffers can hold. */
  private static final long MAX_IN_FLIGHT_BYTES = 8 << 20;

  private final PrimarySide primary;
  private final ReplicationStream stream;
  private final Settings settings;

  ReplicaRedial(PrimarySide primary, ReplicationStream stream, Settings settings) {
    this.primary = primary;
    this.stream = stream;
    this.settings = settings;
  }

  /** Precedes the reply to PSYNC. */
  void greet(Replica replica) {
    if (replica.linkToken != null) {
      PrimarySide.say(replica, SyncOffer.SENDS_KEEPALIVES);
    }
  }

  /** Replies to an acknowledgement on an idle link, so that silence means trouble. */
  void acknowledged(Replica replica) {
    boolean idle =
        replica.isWitness()
            || (replica.isOnline() && replica.heldBytes() == 0 && !replica.readsFile);
    if (replica.linkToken != null
        && idle
        && primary.nowMs() - replica.keepaliveMs >= MIN_KEEPALIVE_GAP_MS) {
      replica.keepaliveMs = primary.nowMs();
      replica.session().connection().output().write(KEEPALIVE);
      replica.session().pushed();
    }
  }

  /** False if the replica's present link can deliver bytes that the backlog no longer has. */
  public boolean isSafe(String linkToken, long fromOffset) {
    return stream.covers(fromOffset) || linksOf(linkToken).isEmpty();
  }

  /** A replaced link must not count as a second replica until its close gets through. */
  void closeEarlierLinks(Replica replica) {
    for (Replica other : linksOf(replica.linkToken)) {
      if (other != replica) {
        other.session().close("the replica has reconnected");
      }
    }
  }

  private List<Replica> linksOf(String linkToken) {
    return primary.replicas().stream()
        .filter(each -> linkToken != null && linkToken.equals(each.linkToken))
        .toList();
  }

  /**
   * The first offset to keep for a replica with a cursor. Where replies wait for acknowledgements,
   * which then come promptly, that includes the bytes in flight.
   */
  long neededFrom(Replica replica) {
    long next = replica.cursor.offset();
    if (replica.voter == null && settings.vigilMinReplicasToAnswer.getInt() == 0) {
      return next;
    }
    long spare =
        Math.min(settings.vigilBacklogMemoryBytes.get(), settings.vigilBacklogLimitBytes.get()) / 4;
    return Arithmetic.clamp(
        replica.acknowledgedOffset + 1, next - Math.min(MAX_IN_FLIGHT_BYTES, spare), next);
  }
}
