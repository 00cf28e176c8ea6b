package io.vigil.core.replication;

import io.vigil.core.propagation.Position;

/**
 * Keeps a restore from being undone because another node became the primary while this one was
 * down, by a hand-over at shutdown or by a failover. Instead of copying that node's data, this one
 * takes the role back: in a cluster as by CLUSTER FAILOVER TAKEOVER, and under Sentinel by becoming
 * a primary that the Sentinels then point the other one at.
 */
public final class RestoreTakeover {
  private final ReplicaSide side;

  /** The restore was made on this node, and no primary has shown yet that it has those data. */
  private boolean pending;

  private boolean wanted;

  RestoreTakeover(ReplicaSide side) {
    this.side = side;
  }

  /** The loaded data may be those of a restore that this node made. */
  void restoredHere() {
    pending = true;
  }

  /** The operator or a primary with later data has overruled the restore. */
  void cancel() {
    pending = false;
    wanted = false;
  }

  /** True from a refused synchronization until a replica has attached to this node. */
  public boolean isWanted() {
    return wanted && side.lineage().restore().isRecent(side.env.clock().wallMs());
  }

  void replicaAttached() {
    wanted &= side.isReplica();
  }

  /** True if the data that a primary offers must not replace the restored ones. */
  boolean refuses(SyncOffer offer) {
    Lineage lineage = side.lineage();
    Position primary = offer == null ? null : offer.start();
    boolean superseded =
        pending
            && primary != null
            && primary.has(Position.MANAGED)
            && !side.holdsOtherData()
            && lineage.restore().supersedes(primary.restore(), side.env.clock().wallMs());
    if (superseded && (offer.voter() != null || side.consensus().takesPart())) {
      side.log()
          .warning(
              "The primary's data replace the restored backup. To restore a strongly consistent"
                  + " group, stop its other nodes and run CONSISTENCY ACCEPT-LOSS.");
      superseded = false;
    }
    if (!superseded) {
      cancel();
      return false;
    }
    side.log().warning("The primary lacks the backup that was restored here: taking over.");
    wanted = true;
    lineage.join(primary.group());
    if (!lineage.isClustered()) {
      side.env.timers().schedule(0, () -> lead(primary.epoch() + 1));
    }
    return true;
  }

  private void lead(long epoch) {
    if (wanted && side.isReplica()) {
      side.lead(epoch);
      side.member().roleSwitch.switched();
      side.member().roleSwitch.closeSentinels();
    }
  }
}
