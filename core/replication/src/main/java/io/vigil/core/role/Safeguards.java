package io.vigil.core.role;

import io.vigil.core.base.Address;
import io.vigil.core.propagation.Position;

/**
 * What keeps a restart or a change of primary from losing data; see {@link Replication#safeguards}.
 */
interface Safeguards {
  /** True if a node leads only once the voters have compared their logs and elected it. */
  default boolean electsPrimary() {
    return false;
  }

  /** True if a write needs a majority's disks, and not this node's. */
  default boolean commitsByMajority() {
    return false;
  }

  /** Continues the history of the loaded data; {@code stored} is null if the files name none. */
  void resume(Position stored);

  /** Takes effect, once the lineage is loaded. */
  void start(Position stored, boolean restored);

  /** See {@link GroupMember#resumeAsPrimary}. */
  default void resumedAsPrimary(Position held) {}

  /** A replica may synchronize from this node. */
  default void admitted() {}

  /** Throws if REPLICAOF could lose data; {@code source} is null for NO ONE. */
  default void beforeReplicaOf(Address source, boolean bySentinel) {}

  /** A Sentinel wants this node to be the primary; {@code epoch} is 0 if it did not fence it. */
  void promote(long epoch);
}
