package io.vigil.cli;

import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.net.ProtocolException;

/**
 * Calls for the modes that watch a server: when the connection has gone they wait for a new one,
 * and say so, however long it takes.
 */
record LastingCalls(CliSession session, Timing timing) {
  private static final String CLEAR_LINE = "\r\u001b[0K";
  private static final long PAUSE_MS = 1000;

  /**
   * Sends a command of one word and waits for its reply.
   *
   * @throws ProtocolException if the server does not speak the protocol
   */
  Reply call(String command) throws IOException {
    int tries = 0;
    while (true) {
      while (!session.isConnected()) {
        tries++;
        reconnect(tries);
      }
      Reply reply = tryCall(command);
      if (tries > 0) {
        session.print(CLEAR_LINE);
      }
      if (reply != null) {
        return reply;
      }
    }
  }

  /** The reply, or null if the connection has gone. */
  private Reply tryCall(String command) throws IOException {
    try {
      return session.connection().call(command);
    } catch (ProtocolException e) {
      throw e;
    } catch (IOException e) {
      session.disconnect();
      return null;
    }
  }

  private void reconnect(int tries) throws IOException {
    session.print(CLEAR_LINE + "Reconnecting... " + tries + "\r");
    session.connect(true);
    timing.pause(PAUSE_MS);
  }
}
