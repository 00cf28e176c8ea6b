package io.vigil.core.cluster.ownership;

import io.vigil.core.cluster.topology.ClusterNode;

/** The rules on slot ownership and shard membership that depend on the consistency mode. */
public interface OwnershipPolicy {
  /** True if keys found at startup may decide which slots this primary owns or imports. */
  boolean adoptsKeys();

  /** Call after this node's slots have changed. */
  void slotsChanged();

  /** True if the map gives this primary a slot that it may not serve. */
  boolean withholds(int slot);

  /** True if {@code claimant} cannot have the slot, whatever its epoch. */
  boolean rejectsClaim(ClusterNode claimant, int slot);

  /** True if only an operator can take this node out of its shard. */
  boolean pinsShard();

  /** True if gossip may make this node a replica of {@code node}. */
  boolean mayFollow(ClusterNode node);

  /** True if {@code sender} has replaced this shard's primary, whatever slots it claims. */
  boolean isSuccessor(ClusterNode sender);

  /** This node moves out of its shard. */
  void leave();

  /** Like {@link #leave}, for CLUSTER RESET. */
  void reset();
}
