package io.vigil.core.role;

import io.vigil.core.base.Address;
import io.vigil.core.consensus.Consensus;
import io.vigil.core.propagation.Position;
import io.vigil.core.spec.CommandError;

/** Strong mode: elections protect the data, and an order from outside only nominates. */
record StrongSafeguards(Replication node, Consensus consensus) implements Safeguards {
  @Override
  public boolean electsPrimary() {
    return true;
  }

  @Override
  public boolean commitsByMajority() {
    return true;
  }

  /** Even a primary keeps its replication id until it has been elected. */
  @Override
  public void resume(Position stored) {
    if (stored == null) {
      node.consensus().sharedStateLost(); // The view is from the voter file.
      return;
    }
    boolean exact =
        stored.has(Position.EXACT)
            && stored.database() < node.persistence.settings().databases.getInt();
    int database = exact ? stored.database() : 0;
    node.replica.resumeFrom(
        exact ? stored.replicationId() : node.stream.id(), stored.offset(), database);
    node.stream.database(database);
    if (!exact) {
      node.stream.markInexact();
    }
  }

  @Override
  public void start(Position stored, boolean restored) {
    node.restart.start(stored, restored);
    node.restart.roleChanged();
  }

  /** Pointing a disconnected member elsewhere is safe: it copies only a later log of its group. */
  @Override
  public void beforeReplicaOf(Address source, boolean bySentinel) {
    // On a slow node, a Sentinel's order can be older than the election that it would undo.
    if (source != null && (consensus.isServing() || (bySentinel && consensus.isNewPrimary()))) {
      throw new CommandError(
          "ERR REPLICAOF not allowed on the elected primary under vigil-consistency strong. Use"
              + " FAILOVER");
    }
    boolean votes = consensus.isVoter() && consensus.handshakes().isVoting();
    boolean leaves =
        source == null
            ? !consensus.isServing()
            : !node.role.follows(source) && (votes || !consensus.isStrong());
    if (leaves && !bySentinel) {
      leaveOrRefuse();
    }
  }

  /** A node that was set to {@code async} but cannot be removed by its primary may simply leave. */
  private void leaveOrRefuse() {
    if (consensus.isStrong() || consensus.handshakes().isVoting()) {
      throw new CommandError(
          "ERR REPLICAOF could lose acknowledged writes under vigil-consistency strong. Use"
              + " FAILOVER or Vigil's Sentinels, set this node to async to take it out of its"
              + " group, or run CONSISTENCY ACCEPT-LOSS");
    }
    consensus.leave();
  }

  @Override
  public void promote(long epoch) {
    consensus.nominate();
  }
}
