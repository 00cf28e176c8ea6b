package io.vigil.backup.importer;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.client.Replies;
import io.vigil.admin.discovery.Connector;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.util.Set;

/** A connection that reads and changes the {@link WriteLimits} of one node of the source. */
final class FenceLink implements AutoCloseable {
  final RedisConnection connection;
  private final String name;
  private final InfoFields server;
  private final Reply clientId;
  private final Set<Unanswered> unanswered;

  /** A connection whose CONFIG SET got no reply, and may yet arrive. */
  record Unanswered(String runId, String clientId) {}

  /**
   * With a short timeout, since the application may be waiting. All links share {@code unanswered}.
   */
  FenceLink(Side source, Address node, Set<Unanswered> unanswered) throws IOException {
    this.unanswered = unanswered;
    name = source.describe(node);
    connection = source.connector.access().get().open(node, false);
    try {
      server = InfoFields.parse(require("INFO server").utf8());
      clientId = connection.call("CLIENT", "ID");
      for (Unanswered each : Set.copyOf(unanswered)) {
        if (server.is("run_id", each.runId)) {
          connection.call("CLIENT", "KILL", "ID", each.clientId); // A service may deny it.
          unanswered.remove(each);
        }
      }
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  WriteLimits read() throws IOException {
    return new WriteLimits(value(WriteLimits.REPLICAS), value(WriteLimits.LAG));
  }

  private long value(String directive) throws IOException {
    InfoFields values = Replies.fields(require("CONFIG GET " + directive));
    if (!values.has(directive)) {
      throw new Refused(name + " does not show " + directive);
    }
    return values.number(directive);
  }

  /** Throws if CONFIG SET is denied. It sets a value that the node has already. */
  void tryWrite(WriteLimits present) throws IOException {
    require("CONFIG SET " + WriteLimits.LAG + " " + present.lag());
  }

  /** Sets the limits and reads them back. Returns the reply to CONFIG REWRITE. */
  Reply write(WriteLimits present, WriteLimits next) throws IOException {
    Unanswered own = new Unanswered(server.text("run_id"), clientId.asText());
    if (clientId instanceof Reply.Int) {
      unanswered.add(own);
    }
    for (String command : present.commandsFor(next)) {
      require(command);
    }
    unanswered.remove(own);
    if (!read().equals(next)) {
      throw new Refused(name + " has ignored CONFIG SET " + WriteLimits.REPLICAS);
    }
    return connection.call("CONFIG", "REWRITE");
  }

  boolean hasConfigFile() {
    return !server.text("config_file").isEmpty();
  }

  Reply require(String command) throws IOException {
    return Refused.ifError(name + " refuses " + command, connection.call(command.split(" ")));
  }

  @Override
  public void close() {
    Connector.closeQuietly(connection);
  }
}
