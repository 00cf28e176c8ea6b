package io.vigil.sim;

/** Who decides on a failover. */
enum Topology {
  SENTINEL,
  CLUSTER,
  /** The data nodes themselves, with {@code vigil-group}. */
  GROUP
}
