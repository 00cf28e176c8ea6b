package io.vigil.core.replication.replica;

import io.vigil.core.propagation.Position;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.replication.SyncOffer;
import java.util.List;

/** What becomes of a replica's data when a full sync is offered. */
enum OldData {
  REPLACE,
  SAVE_FIRST,
  KEEP;

  /** {@code expendable} data are unwanted, or their only lost writes are in a tail file. */
  static OldData forOffer(
      SyncOffer offer,
      Position own,
      boolean tookWrites,
      boolean expendable,
      boolean losesAcknowledged) {
    boolean mayLose = offer != null && !expendable && offer.mayLack(own, tookWrites);
    return losesAcknowledged || mayLose ? SAVE_FIRST : REPLACE;
  }

  /** {@code heldIds} are the replication ids under which it has synchronized from this primary. */
  static OldData forPayload(String id, long keys, List<String> heldIds, boolean losesNothing) {
    boolean related =
        heldIds.isEmpty() || heldIds.contains(id) || id.equals(ReplicationStream.NO_ID);
    return keys > 0 || related || losesNothing ? REPLACE : KEEP;
  }
}
