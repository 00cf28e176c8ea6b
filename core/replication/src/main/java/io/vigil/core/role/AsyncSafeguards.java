package io.vigil.core.role;

import io.vigil.core.propagation.Position;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.spec.CommandError;

/**
 * The role is given from outside, and the {@link Fence} and {@link RestartCheck} protect the data.
 */
record AsyncSafeguards(Replication node) implements Safeguards {
  @Override
  public void resume(Position stored) {
    if (stored == null) {
      return;
    }
    ReplicationStream stream = node.stream;
    boolean exact =
        stored.has(Position.EXACT)
            && stored.database() < node.persistence.settings().databases.getInt();
    if (exact && node.role.isReplica()) {
      node.replica.resumeFrom(stored.replicationId(), stored.offset(), stored.database());
    } else if (exact) {
      stream.activate();
      stream.continueHistory(stored.replicationId(), stored.offset());
    } else if ((stored.has(Position.MANAGED) || stored.has(Position.SYNCED))
        && !stream.isActive()) {
      // No partial resync can start here, but elections and the restart check compare the offset.
      stream.resumeAt(stored.offset());
    }
  }

  @Override
  public void start(Position stored, boolean restored) {
    node.fence.start();
    node.restart.start(stored, restored);
  }

  @Override
  public void resumedAsPrimary(Position held) {
    node.lineage.loaded(held);
    node.restart.start(held, false);
  }

  @Override
  public void admitted() {
    if (!node.role.isReplica()) {
      node.lineage.synced(true);
    }
  }

  @Override
  public void promote(long epoch) {
    boolean wasReplica = node.role.isReplica();
    if (wasReplica && !node.lineage.isSynced()) {
      node.log().warning("Promotion refused: this replica has never completed a sync.");
      throw new CommandError("ERR This replica has never completed a sync");
    }
    if (!wasReplica && epoch != 0) {
      node.role.renewEpoch(epoch);
    }
    node.role.lead(Cause.SENTINEL_PROMOTION, epoch);
  }
}
