package io.vigil.core.replication;

/** What a group knows about a replica in its other site. */
public interface Standby {
  /** For a replica of a node that has no sites. */
  Standby NONE = new Standby() {};

  /** True while it is unreachable, or too far behind for clients to wait for it. */
  default boolean lags() {
    return false;
  }

  /** Why it cannot hold this node's data now, or null. */
  default String shortage() {
    return null;
  }
}
