package io.vigil.core.cluster.gossip;

import io.vigil.core.cluster.bus.BusMessage.InSyncReport;
import io.vigil.core.cluster.topology.ClusterNode;

/** What gossip and failure detection need from failover, and report to it. */
public interface MembershipListener {
  /** The failover state of this node, as marks for the header of every message. */
  int marks();

  /** True if this replica has stopped replicating for {@code candidate}, which may be null. */
  boolean isFencedFor(ClusterNode candidate);

  /** True if {@code replica} must be pinged on every tick, as it waits for the final offset. */
  boolean awaitsOffset(ClusterNode replica);

  InSyncReport inSyncFor(ClusterNode receiver);

  /** True while this primary waits to be replaced. */
  boolean isSteppingDown();

  void suspected(ClusterNode node);

  void failed(ClusterNode node);

  /** This node's primary, or its address, has changed. */
  void primaryChanged();

  /** The roles of any nodes may have changed. */
  void reviewRoles();
}
