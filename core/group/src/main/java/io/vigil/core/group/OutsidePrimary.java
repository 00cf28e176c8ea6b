package io.vigil.core.group;

import io.vigil.core.base.Address;
import io.vigil.core.consensus.Objection;
import io.vigil.core.role.GroupEntry;

/**
 * The way into a group under writes. Nodes that start with {@code replicaof} and have never been in
 * a group are ordinary replicas of that primary, and send clients to it. No group forms until one
 * of them has been promoted, normally by that primary's FAILOVER.
 */
final class OutsidePrimary implements GroupEntry {
  private final Group group;
  private final InterruptedMove interrupted;
  private boolean awaitsPromotion;
  private boolean promoted;
  private Address named;

  OutsidePrimary(Group group) {
    this.group = group;
    this.interrupted = new InterruptedMove(group);
    this.awaitsPromotion = group.settings.replicaOf.host() != null;
  }

  /** Null unless this node follows a primary outside its group. */
  Address address() {
    boolean follows =
        awaitsPromotion && group.controls().isRunning() && !isInGroup() && group.primary() == null;
    return follows ? group.replication.role.primary() : null;
  }

  /** True if this node has succeeded the outside primary, whose other replicas then join it. */
  boolean wasPromoted() {
    return promoted || (awaitsPromotion && !isInGroup() && !group.replication.role.isReplica());
  }

  private boolean isInGroup() {
    return !group.controls().rememberedGroup().isEmpty();
  }

  void step() {
    if (!awaitsPromotion) {
      return;
    }
    interrupted.step();
    Address source = address();
    if (source == null) {
      interrupted.close();
      promoted = wasPromoted();
      awaitsPromotion = false;
      group.settings.replicaOf.keepOutOfFile(true);
      if (named == null) {
        group.log.notice("Ignoring replicaof, because this node is in a group. Remove the line.");
      }
    } else if (!source.equals(named)) {
      named = source;
      group.watch.nameOutsider(source);
    }
  }

  /** Describes the outside primary for Sentinel clients; null if there is none. */
  Member member() {
    Address address = address();
    if (address == null) {
      return null;
    }
    boolean linked = group.replication.replica.isConnected();
    return new Member(address, "", "", false, false, true, linked, 0, group.offset(), 0, 0, true);
  }

  @Override
  public boolean followsOutsider() {
    return address() != null;
  }

  @Override
  public String objectionToPromotion() {
    return followsOutsider()
        ? group.founding.founders().readiness().objection().map(Objection::text).orElse(null)
        : null;
  }
}
