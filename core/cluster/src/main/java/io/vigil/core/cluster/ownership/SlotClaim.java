package io.vigil.core.cluster.ownership;

import io.vigil.core.cluster.topology.ClusterMap;
import io.vigil.core.cluster.topology.ClusterNode;

/** What a primary's claim to one slot means for this node's shard. */
enum SlotClaim {
  KNOWN,
  OUTDATED,
  GAINED,
  LOST,
  ELSEWHERE;

  /** {@code shard} is this node's primary or itself, and null if that is unknown. */
  static SlotClaim of(
      ClusterMap map, ClusterNode shard, ClusterNode claimant, long epoch, int slot) {
    ClusterNode owner = map.owner(slot);
    if (owner == claimant) {
      return KNOWN;
    }
    if (!map.isFree(slot) && owner.configEpoch() >= epoch) {
      return OUTDATED;
    }
    if (claimant == shard) {
      return GAINED;
    }
    return owner != null && owner == shard ? LOST : ELSEWHERE;
  }
}
