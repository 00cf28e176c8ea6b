package io.vigil.core.cluster.failover;

import io.vigil.core.cluster.bus.BusMessage.Header;
import io.vigil.core.cluster.topology.ClusterNode;

/** The election rules that depend on the shard's consistency mode. */
public interface ElectionPolicy {
  enum Eligibility {
    ELIGIBLE,
    NO_QUORUM,
    /** The age and origin of the replica's data decide. */
    DEPENDS_ON_DATA
  }

  /** Whether this replica may run; {@code requested} once it has requested votes. */
  Eligibility eligibility(boolean requested);

  /** True if a primary without slots is replaced too. */
  boolean electsWithoutSlots();

  /** True if this node waits for {@code sibling} to run first when that has more data. */
  boolean yieldsTo(ClusterNode sibling);

  /** True if candidates fence their siblings, and the primary tracks their elections. */
  boolean usesFencing();

  /** True if this replica stops replicating when a candidate asks. */
  boolean acceptsFence();

  /** False if the mode denies this replica of {@code primary} a vote. */
  boolean admits(ClusterNode primary, Header request);

  /** True if this primary should step down in favor of a replica. */
  boolean wantsReplacement();

  boolean allowsReplicaMigration();

  /** The marks that tell other nodes the mode. */
  int marks();
}
