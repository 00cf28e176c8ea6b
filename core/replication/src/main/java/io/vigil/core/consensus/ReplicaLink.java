package io.vigil.core.consensus;

import io.vigil.core.base.Address;

/** A primary's connection to one replica, made in the current epoch. */
public interface ReplicaLink {
  boolean isOpen();

  long acknowledgedOffset();

  long lastHeardMs();

  /** The address that the replica announces. */
  Address address();

  void close(String reason);

  /** Has a witness record that offset, and {@code view} unless that is null. */
  void sendPosition(long offset, String view);

  /** Sends a witness as many meaningless bytes as fill several packets. */
  void sendPadding();
}
