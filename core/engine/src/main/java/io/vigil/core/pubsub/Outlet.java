package io.vigil.core.pubsub;

import io.vigil.core.base.ByteString;
import io.vigil.core.base.SharedBytes;

/** Takes each message once for all subscribers of another process, which delivers it to them. */
public interface Outlet {
  /** A connection whose messages may go through an outlet instead of its own output. */
  interface Remote {
    /** Null if they do not. It never changes. */
    Outlet outlet();
  }

  void publish(boolean toShard, ByteString channel, SharedBytes payload);
}
