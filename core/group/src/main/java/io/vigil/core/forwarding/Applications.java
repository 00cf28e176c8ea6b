package io.vigil.core.forwarding;

import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;

/** Tells the clients of applications from the links between nodes, for the console. */
public final class Applications {
  private Applications() {}

  /** The clients that have connected to this node, or that a proxy has brought here. */
  public static long count(Sessions sessions) {
    long[] count = {0};
    sessions.forEach(each -> count[0] += each.client() == null && entersHere(each) ? 1 : 0);
    return count[0];
  }

  private static boolean entersHere(Session session) {
    return session.type().isClient()
        && !session.isNodeLink()
        && !Watchers.isWatcher(session)
        && !(session.attachment() instanceof RelayLink)
        && !(session.attachment() instanceof RelayedConnection relayed && relayed.isFromNode());
  }
}
