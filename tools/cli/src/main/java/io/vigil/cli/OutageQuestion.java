package io.vigil.cli;

import io.vigil.admin.client.RedisConnection;
import io.vigil.core.relay.Failures;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.util.List;

/** Asks a node or proxy why it has closed a connection, which it does without a word. */
final class OutageQuestion {
  static final int TIMEOUT_MS = 2_000;

  private OutageQuestion() {}

  /**
   * The error of a server that has no primary; null for any other.
   *
   * @param login null without a password. A node needs it, and a proxy could not check it.
   */
  static String ask(RedisConnection connection, List<byte[]> login) throws IOException {
    Reply reply = connection.call(Failures.WHY);
    if (!reply.isError("MASTERDOWN") && login != null) {
      connection.call(login);
      reply = connection.call(Failures.WHY);
    }
    return reply instanceof Reply.Failure failure && reply.isError("MASTERDOWN")
        ? failure.utf8()
        : null;
  }
}
