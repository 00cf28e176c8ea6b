package io.vigil.embed;

import io.vigil.core.base.OutputBuffer;
import io.vigil.core.node.Node;
import io.vigil.core.node.SentinelNode;
import io.vigil.core.session.NoConnection;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import io.vigil.core.spec.Identity;
import java.nio.charset.StandardCharsets;

/** Commands given to a node from inside of it, by somebody who may do anything. In the core. */
final class Calls {
  private Calls() {}

  /**
   * Runs a command that answers at once.
   *
   * @return false if it has not run, as during CLIENT PAUSE
   * @throws VigilException with the error that it is answered
   */
  static boolean run(Node node, String... words) {
    return run(node.sessions(), words);
  }

  /** As the other, of a Sentinel. */
  static void run(SentinelNode node, String... words) {
    run(node.sessions(), words);
  }

  private static boolean run(Sessions sessions, String... words) {
    NoConnection connection = new NoConnection();
    Session session = sessions.open(connection);
    session.authenticated(Identity.ANYTHING);
    byte[] request = request(words);
    session.received(request, 0, request.length);
    OutputBuffer output = connection.output();
    byte[] reply = new byte[(int) output.pendingBytes()];
    output.peek(reply, 0, reply.length);
    boolean postponed = session.input().postponed() != null;
    session.close("answered");
    if (reply.length > 0 && reply[0] == '-') {
      String error = new String(reply, 1, reply.length - 1, StandardCharsets.ISO_8859_1).strip();
      throw new VigilException(String.join(" ", words) + ": " + error);
    }
    return !postponed;
  }

  private static byte[] request(String... words) {
    StringBuilder request = new StringBuilder("*" + words.length + "\r\n");
    for (String word : words) {
      request.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
    }
    return request.toString().getBytes(StandardCharsets.ISO_8859_1);
  }
}
