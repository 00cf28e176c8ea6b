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

  /**
   * Has a witness store {@code stored}, and {@code view} unless null, and acknowledge the offset.
   */
  void sendPosition(long offset, long stored, String view);

  /** Sends a witness as many meaningless bytes as fill several packets. */
  void sendPadding();
}
