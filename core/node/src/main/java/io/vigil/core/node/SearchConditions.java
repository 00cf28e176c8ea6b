package io.vigil.core.node;

import io.vigil.core.eviction.MemoryReclaim;
import io.vigil.core.replication.primary.Replica;
import io.vigil.core.search.Search;
import io.vigil.core.session.MemoryDemand;
import io.vigil.core.session.MemorySupply;
import java.util.List;

/** Tells index builds the state of the node. */
final class SearchConditions implements Search.Conditions {
  private static final long STEP_BYTES = 256 * 1024;

  private final Node node;

  /** Null unless a build waits for memory. */
  private MemoryDemand demand;

  private long waitsSinceMs;

  SearchConditions(Node node) {
    this.node = node;
  }

  @Override
  public boolean mayBuild() {
    return !node.loading.isLoading()
        && !node.sessions.exclusive().isActive()
        && !node.sessions.pause().isActive()
        && !(node.propagation.isPrimary() && node.propagation.isSealed());
  }

  /** A primary stops where it would refuse a write, so that its replicas can still follow. */
  @Override
  public Search.Room makeRoom() {
    if (node.eviction.lacksMemory()) {
      return Search.Room.NONE;
    }
    long nowMs = node.env.clock().monotonicMs();
    if (demand == null) {
      demand = new MemoryDemand(0, STEP_BYTES);
      waitsSinceMs = nowMs;
    }
    MemoryReclaim reclaim = node.reclaim;
    boolean fits = !node.propagation.isPrimary() || reclaim.shortfall(demand) <= 0;
    // Memory is reclaimed for one demand at a time.
    boolean clientsWait = node.sessions.backpressure().waitingClients() > 0;
    if (!fits
        && reclaim.isFeasible(demand)
        && (clientsWait
            || reclaim.reclaim(demand, nowMs - waitsSinceMs) != MemorySupply.Progress.EXHAUSTED)) {
      return Search.Room.PENDING;
    }
    demand = null;
    return fits ? Search.Room.FREE : Search.Room.NONE;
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
  public boolean hasOnlineReplicas() {
    return node.replication.primary.replicas().stream().anyMatch(Replica::isOnline);
  }

  /** Tools, and replicas in a full sync, acknowledge nothing: what waits for them counts. */
  @Override
  public boolean haveReplicasReached(long offset) {
    return node.replication.primary.links().stream()
        .allMatch(
            each ->
                each.isObserver() || each.listeningPort() == 0 || each.takesFullSync()
                    ? each.heldBytes() < STEP_BYTES
                    : each.acknowledgedOffset() >= offset);
  }

  @Override
  public void askForAcknowledgements() {
    node.replication.primary.wantAcknowledgements();
  }

  @Override
  public boolean askForGraph(String index, int field) {
    return node.replication.replica.acknowledgeWith(
        List.of("GRAPH", index, "FIELD", Integer.toString(field)));
  }

  @Override
  public void changed(long nanos) {
    node.persistence.state().indexingNanos += nanos;
    node.persistence.state().changes++;
  }

  @Override
  public void rewriteAof() {
    if (node.aof.isEnabled()) {
      node.aof.schedule();
    }
  }
}
