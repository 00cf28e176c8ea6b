package io.vigil.core.cluster.failover;

import io.vigil.core.cluster.topology.ClusterNode;

/** The role changes that failover can order. */
public interface Roles {
  /** Makes this node, which serves no slot, a replica of {@code primary}. */
  void follow(ClusterNode primary);

  /** Promotes this replica under the config epoch that it has. */
  void replacePrimary();

  /** Promotes this replica under a new epoch, without an election. */
  void takeOver();
}
