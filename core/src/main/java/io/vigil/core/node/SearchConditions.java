package io.vigil.core.node;

import io.vigil.core.base.MemoryBudget;
import io.vigil.core.search.Search;

/** Tells index builds the state of the node. */
record SearchConditions(Node node) implements Search.Conditions {
  @Override
  public boolean mayBuild() {
    return !node.loading.isLoading()
        && !node.sessions.exclusive().isActive()
        && !node.sessions.pause().isActive()
        && !(node.propagation.isPrimary() && node.propagation.isSealed());
  }

  /** A primary stops where it would refuse a write, so that its replicas can still follow. */
  @Override
  public boolean lacksMemory() {
    return node.eviction.lacksMemory()
        || (node.propagation.isPrimary()
            && !node.eviction.isEnabled()
            && !node.keyspace.canTake(node.keyspace.database(0), MemoryBudget.SMALL_BYTES));
  }

  @Override
  public long offset() {
    return node.stream.offset();
  }

  @Override
  public boolean isCommitted(long offset) {
    return !node.keyspace.isLinearizable() || node.replication.isCommitted(offset);
  }

  @Override
  public void changed(long nanos) {
    node.persistence.state().indexingNanos += nanos;
    node.persistence.state().changes++;
  }
}
