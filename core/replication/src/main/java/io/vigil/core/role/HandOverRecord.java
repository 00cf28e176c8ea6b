package io.vigil.core.role;

import io.vigil.core.base.Address;
import io.vigil.core.propagation.Position;
import io.vigil.core.replication.SyncOffer;

/** To whom a primary has offered its role, and where its own history ended. */
record HandOverRecord(Address successor, Position end) {
  /** Returns null for malformed text. */
  static HandOverRecord parse(String text) {
    String[] fields = text.split(" ", -1);
    Position end = fields.length < 2 ? null : Position.parse(fields[1]);
    Address successor = Address.parse(fields[0]);
    return end == null || successor == null ? null : new HandOverRecord(successor, end);
  }

  String encode() {
    return successor + " " + end.encode();
  }

  /**
   * True if the successor was promoted. Its epoch still shows that after it has restarted. Redis
   * sends no offer, and a full sync alone proves nothing, since it may have restarted empty.
   */
  boolean isCompletedBy(SyncOffer offer, String continuedId) {
    if (offer == null) {
      return continuedId != null && !continuedId.equals(end.replicationId());
    }
    return offer.previousId().equals(end.replicationId())
        || (offer.start().group().equals(end.group()) && offer.start().epoch() > end.epoch());
  }
}
