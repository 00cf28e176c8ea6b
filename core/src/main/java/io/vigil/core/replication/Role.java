package io.vigil.core.replication;

/** A read-only view of the node's role. The {@code role} package owns and changes it. */
public interface Role {
  boolean isReplica();

  /** The primary's host as it was given, or null on a primary. */
  String host();

  int port();
}
