package io.vigil.backup.capture;

import static io.vigil.admin.discovery.Connector.checked;

import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.discovery.Connector;
import io.vigil.core.replication.ReplicaFormats;
import io.vigil.core.replication.SyncOffer;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ProtocolException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The replica's side of PSYNC, for a tool. It announces no port, so nobody can promote it. */
public final class SyncLink {
  private static final Pattern ANSWER =
      Pattern.compile("\\+(?:CONTINUE (\\w{40})|FULLRESYNC (\\w{40}) (\\d{1,18}))");
  private static final Pattern PAYLOAD = Pattern.compile("\\$(EOF:.{40}|\\d{1,18})");

  private final RedisConnection connection;
  private final boolean needsOptions;

  /** Where the stream continues. With {@code hasPayload}, an RDB file comes first. */
  public record Start(String history, long offset, boolean hasPayload) {}

  public SyncLink(RedisConnection connection) {
    this(connection, true);
  }

  private SyncLink(RedisConnection connection, boolean needsOptions) {
    this.connection = connection;
    this.needsOptions = needsOptions;
  }

  /** Also for Redis 5 and 6, which send the RDB file or the stream that was not asked for too. */
  public static SyncLink toAnyVersion(RedisConnection connection) {
    return new SyncLink(connection, false);
  }

  private void option(String name, String value) throws IOException {
    Reply reply = connection.call("REPLCONF", name, value);
    if (needsOptions) {
      checked(reply);
    }
  }

  /** Asks for the stream alone. Where it cannot continue, it starts after an empty RDB file. */
  public Start stream(String history, long offset) throws IOException {
    announce();
    option("rdb-filter-only", "");
    Start start = psync(history, offset);
    if (start.hasPayload) {
      copyPayload(OutputStream.nullOutputStream());
    }
    acknowledge();
    return start;
  }

  /** Asks for an RDB file alone, in a version that leaves nothing out. */
  public Start snapshot() throws IOException {
    announce();
    option("rdb-only", "1");
    connection.call(
        "REPLCONF", "capa", ReplicaFormats.VIGIL, "capa", ReplicaFormats.VIGIL_DISKLESS);
    // Redis rejects this. The stream's link omits it, or Valkey's CLUSTER SETSLOT would wait for
    // it.
    connection.call("REPLCONF", "version", "9.0.0");
    return psync("?", -2);
  }

  private void announce() throws IOException {
    checked(
        connection.call(
            "REPLCONF", "capa", "eof", "capa", "psync2", "capa", SyncOffer.OBSERVER_CAPABILITY));
  }

  private Start psync(String history, long offset) throws IOException {
    connection.send(RedisConnection.words("PSYNC", history, Long.toString(offset + 1)));
    Matcher answer = expect(ANSWER);
    return answer.group(1) != null
        ? new Start(answer.group(1), offset, false)
        : new Start(answer.group(2), Long.parseLong(answer.group(3)), true);
  }

  public void copyPayload(OutputStream out) throws IOException {
    connection.copyPayload(expect(PAYLOAD).group(1), out);
  }

  /** A sign of life. Its offset is always 0, so that even Redis counts it in no WAIT. */
  public void acknowledge() throws IOException {
    connection.send(RedisConnection.words("REPLCONF", "ACK", "0"));
  }

  private Matcher expect(Pattern pattern) throws IOException {
    String line = connection.nextLine();
    Matcher matcher = pattern.matcher(line);
    if (line.startsWith("-")) {
      throw new Connector.Refusal(line.substring(1));
    }
    if (!matcher.matches()) {
      throw new ProtocolException("unexpected reply to PSYNC: " + line);
    }
    return matcher;
  }
}
