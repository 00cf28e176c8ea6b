package io.vigil.core.replication.replica;

import io.vigil.core.persist.store.MarkerFile;
import io.vigil.core.persist.store.Sidecar;
import io.vigil.core.propagation.Position;
import io.vigil.core.replication.SyncOffer;

/**
 * The address from which a replica without a manager has its data. A primary there that lacks them
 * has lost them, whereas another address in {@code replicaof} is an order to replace them.
 */
final class DataSource {
  private static final String WRITTEN = " written";

  private final ReplicaSide side;
  private String address = "";

  /** Clients have written to this replica since its last full sync. */
  private boolean written;

  DataSource(ReplicaSide side) {
    this.side = side;
  }

  void load() {
    String text = file().read();
    written = text != null && text.endsWith(WRITTEN);
    address = text == null ? "" : text.replace(WRITTEN, "");
  }

  /** A client has written to this replica, or a full sync has undone all such writes. */
  void written(boolean value) {
    if (written != value) {
      written = value;
      save();
    }
  }

  boolean isWritten() {
    return written;
  }

  private void save() {
    if (!address.isEmpty()) {
      file().set(address + (written ? WRITTEN : ""));
    }
  }

  /** The link to the primary is up. */
  void record() {
    if (!side.lineage().isManaged() && !side.group.fetchesLostData() && !isPrimary()) {
      address = side.role.primary().joined();
      save();
    }
  }

  /** True if this node has no manager, and follows the address that its data come from. */
  boolean isPrimary() {
    return !side.lineage().isManaged() && side.role.primary().joined().equalsIgnoreCase(address);
  }

  /**
   * Decides whether a full sync under the replication id {@code id} has to save the data first.
   *
   * @param ordered the operator or a manager wants that primary's data, whatever they are
   */
  OldData fate(SyncOffer offer, String id, boolean ordered) {
    Lineage lineage = side.lineage();
    Position own = lineage.announced();
    boolean returns = !ordered && isPrimary() && lineage.isSynced();
    boolean guarded = returns || lineage.isManaged() || side.group.fetchesLostData();
    boolean stranger = offer != null && offer.isUnrelatedTo(own) && !side.group.comparesLogs();
    boolean inTail = lineage.isSynced() && side.tail().isOnlyLoss() && !stranger;
    boolean wanted = ordered || side.holdsOtherData() || !guarded;
    boolean undone = offer != null && offer.undoes(own) && !ordered && lineage.wasManaged();
    boolean included = side.holdsDataOf(id) || (offer != null && offer.includes(own));
    boolean loses = undone || (returns && !included) || side.group.losesAcknowledged();
    OldData fate = OldData.forOffer(offer, own, side.tookWrites, wanted || inTail, loses);
    if (fate == OldData.REPLACE && wanted && !included && side.dataSet.size() > 0) {
      side.log()
          .warning(
              "The full sync discards this node's dataset of "
                  + side.dataSet.size()
                  + " keys without saving it, although the new primary may not have them.");
    }
    return fate;
  }

  private MarkerFile file() {
    return new MarkerFile(side.env, Sidecar.SOURCE.path(side.settings));
  }
}
