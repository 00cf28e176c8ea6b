package io.vigil.core.session;

import io.vigil.core.base.Arguments;
import java.util.List;

/** The clients of a group's other nodes and proxies, for the commands that concern all clients. */
public interface RemoteClients {
  RemoteClients NONE =
      new RemoteClients() {
        @Override
        public boolean postpones(Session session, Arguments command) {
          return false;
        }

        @Override
        public void addTo(List<Session> clients) {}
      };

  /** True if the command has been suspended, and starts over once the others have reported. */
  boolean postpones(Session session, Arguments command);

  /** Adds a stand-in for each client that has no session here. Closing it closes that client. */
  void addTo(List<Session> clients);
}
