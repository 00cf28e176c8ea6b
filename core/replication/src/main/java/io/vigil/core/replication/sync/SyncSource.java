package io.vigil.core.replication.sync;

import io.vigil.core.env.Connection;
import io.vigil.core.persist.store.FileFacts;

/** The link over which the payload of a full sync arrives. */
public interface SyncSource {
  Connection connection();

  /** All bytes have arrived; what follows is kept until they have been loaded. */
  void payloadReceived();

  /** The payload has taken the place of the old data. */
  void payloadLoaded(FileFacts facts);

  /** The payload is whole, but must not take the place of the old data. */
  void payloadRefused();

  /** The payload could not be received or loaded. */
  void payloadFailed(Exception failure);
}
