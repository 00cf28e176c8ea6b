package io.vigil.core.replication;

import io.vigil.core.base.Address;

/** A read-only view of the node's role. The {@code role} package owns and changes it. */
public interface Role {
  boolean isReplica();

  /** The primary's address as it was given, or null on a primary. */
  Address primary();
}
