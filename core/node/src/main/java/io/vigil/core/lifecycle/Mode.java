package io.vigil.core.lifecycle;

import io.vigil.core.command.common.ServerRole;
import io.vigil.core.config.ConfigError;
import io.vigil.core.config.ConfigRewriter;
import io.vigil.core.role.Fitness;

/** How a server is deployed: alone or under Sentinels, in a cluster, or in a group. */
public interface Mode extends ServerRole, Fitness.Manager, ShutdownSequence.Departure {
  /** Reads its own files, unless it has already. */
  default void open() throws ConfigError {}

  /** Sets the role that those files name, before the data are loaded. */
  default void restoreRole() {}

  /** True if this primary has replicas; {@code managed} is what its data files say. */
  default boolean hasReplicas(boolean managed) {
    return managed;
  }

  /** Why the node cannot run with the data that it has loaded; null if it can. */
  default String objectionToData() {
    return null;
  }

  default void start() {}

  /** True if this node has asked for a successor and is a replica now. */
  boolean hasHandedOver();

  /** True if {@link #guard} keeps the node from ending with data that no other has. */
  default boolean guardsLastCopy() {
    return false;
  }

  /** The configuration file, if the next start takes the role from it; otherwise null. */
  default ConfigRewriter roleFile() {
    return null;
  }
}
