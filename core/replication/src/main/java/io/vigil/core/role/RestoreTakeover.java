package io.vigil.core.role;

import io.vigil.core.base.Invariant;
import io.vigil.core.persist.load.CopiedFile;
import io.vigil.core.propagation.Position;
import io.vigil.core.propagation.RestoreId;
import io.vigil.core.replication.SyncOffer;
import io.vigil.core.replication.replica.Lineage;

/**
 * Keeps a restore from being undone because another node became the primary while this one was
 * down, by a hand-over at shutdown or by a failover. Instead of copying that node's data, this one
 * takes the role back: in a cluster as by CLUSTER FAILOVER TAKEOVER, and under Sentinel by becoming
 * a primary that the Sentinels then point the other one at.
 */
final class RestoreTakeover {
  enum Verdict {
    COPY,
    COPY_IN_STRONG_GROUP,
    TAKE_OVER;

    /** {@code primary} is null for one that tells no position, such as Redis. */
    static Verdict of(RestoreId own, Position primary, boolean strong, long wallMs) {
      boolean managed = primary != null && primary.has(Position.MANAGED);
      if (!managed || !own.supersedes(primary.restore(), wallMs)) {
        return COPY;
      }
      Invariant.check(!own.equals(RestoreId.NONE), "a node that has restored nothing takes over");
      return strong ? COPY_IN_STRONG_GROUP : TAKE_OVER;
    }
  }

  private final Replication node;

  /** The restore was made on this node, and no primary has shown yet that it has those data. */
  private boolean pending;

  private boolean wanted;

  RestoreTakeover(Replication node) {
    this.node = node;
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
  boolean isWanted() {
    return wanted && node.lineage.restore().isRecent(node.env.clock().wallMs());
  }

  void replicaAttached() {
    wanted &= node.role.isReplica();
  }

  /** True if the data that a primary offers must not replace the restored ones. */
  boolean refuses(SyncOffer offer) {
    Lineage lineage = node.lineage;
    Position primary = offer == null ? null : offer.start();
    long wallMs = node.env.clock().wallMs();
    if (pending && node.replica.holdsOtherData() && lineage.restore().isRecent(wallMs)) {
      warnOfReplacement("that primary belongs to another shard");
    }
    boolean claims =
        pending
            && !node.replica.holdsOtherData()
            && (node.copied.isHeld()
                ? node.copied.overridesPrimary(primary)
                : lineage.restore().fingerprint() != 0);
    RestoreId own = claims ? lineage.restore() : RestoreId.NONE;
    boolean strong = offer != null && (offer.voter() != null || node.consensus().takesPart());
    Verdict verdict = Verdict.of(own, primary, strong, wallMs);
    if (verdict == Verdict.COPY_IN_STRONG_GROUP
        && own.fingerprint() != primary.restore().fingerprint()) {
      warnOfReplacement("the group was not stopped for CONSISTENCY ACCEPT-LOSS");
    }
    if (verdict != Verdict.TAKE_OVER) {
      cancel();
      return false;
    }
    node.log().warning("The primary lacks the backup that was restored here: taking over.");
    wanted = true;
    lineage.join(primary.group());
    if (!lineage.isClustered()) {
      node.env.timers().schedule(0, () -> lead(primary.epoch() + 1));
    }
    return true;
  }

  private void warnOfReplacement(String reason) {
    String warning = "The primary's data replace the restored backup, because " + reason + ".";
    node.log().warning(warning + CopiedFile.ADVICE);
  }

  private void lead(long epoch) {
    if (wanted && node.role.isReplica()) {
      node.role.lead(Cause.RESTORE, epoch);
    }
  }
}
