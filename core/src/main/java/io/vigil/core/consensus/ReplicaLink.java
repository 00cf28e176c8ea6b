package io.vigil.core.consensus;

/** A primary's connection to one replica, made in the current epoch. */
public interface ReplicaLink {
  boolean isOpen();

  long acknowledgedOffset();

  long lastHeardMs();

  /** The address that the replica announces. */
  Endpoint address();

  void close(String reason);
}
