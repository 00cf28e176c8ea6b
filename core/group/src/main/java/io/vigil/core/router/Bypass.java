package io.vigil.core.router;

import io.vigil.core.base.Arguments;
import io.vigil.core.relay.Attempts;
import io.vigil.core.session.Attachment;

/**
 * The attachment of a routed client while a primary runs its commands in the client's own session,
 * as a group without shards does. The client has no lanes and no requests meanwhile. The router
 * still sees each command first, and ends the bypass for one that the own shard cannot simply run.
 */
public interface Bypass extends Attachment {
  /** The attachment that the session gets back. */
  interface Client extends Attachment {
    /** The node has stopped serving, and has put the unanswered commands back into the input. */
    void routeAgain(Attempts attempts);
  }

  /** Null if the session is not that of a routed client. */
  Client routed();

  /**
   * Attaches {@link #routed} again if no earlier command is in doubt. Otherwise it suspends the
   * session until then, with {@code next} unless that is null, and returns false.
   */
  boolean end(Arguments next);
}
