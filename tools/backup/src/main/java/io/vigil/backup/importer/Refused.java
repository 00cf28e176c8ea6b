package io.vigil.backup.importer;

import io.vigil.admin.discovery.Connector;
import io.vigil.core.resp.Reply;
import java.io.IOException;

/** A failure that copying again would not fix. After any other, the import starts over. */
final class Refused extends IOException {
  private static final long serialVersionUID = 1L;

  Refused(String message) {
    super(message);
  }

  /** The failure for a server's error reply. */
  static IOException unlessPassing(String what, String error) {
    boolean passing =
        new Connector.Refusal(error).isPassing()
            || error.matches("(NOREPLICAS|NOMASTERLINK|NOQUORUM|UNBLOCKED) .*");
    String message = what + ": " + error;
    return passing ? new IOException(message) : new Refused(message);
  }

  /** Returns a reply that is not an error. */
  static Reply ifError(String what, Reply reply) throws IOException {
    if (reply instanceof Reply.Failure failure) {
      throw unlessPassing(what, failure.text());
    }
    return reply;
  }
}
