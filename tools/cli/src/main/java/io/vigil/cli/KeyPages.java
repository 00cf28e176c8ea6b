package io.vigil.cli;

import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.tool.CliExit;
import io.vigil.core.base.Ascii;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The keys of the database that match the pattern, a page at a time, by SCAN. */
final class KeyPages {
  private final CliOptions options;
  private final RedisConnection connection;
  private String cursor = "0";

  KeyPages(CliOptions options, RedisConnection connection) {
    this.options = options;
    this.connection = connection;
  }

  /** The next page, which may be empty with others to follow. */
  List<byte[]> next() throws IOException {
    List<Reply> answer = scan();
    cursor = answer.getFirst().utf8();
    List<byte[]> keys = new ArrayList<>();
    for (Reply key : answer.get(1).elements()) {
      if (!(key instanceof Reply.Bulk bulk)) {
        throw new CliExit(1, "SCAN returned a non-string key");
      }
      keys.add(bulk.bytes());
    }
    return keys;
  }

  /** Whether the page that {@link #next()} gave is the last one. */
  boolean wasLast() {
    return cursor.equals("0");
  }

  private List<Reply> scan() throws IOException {
    List<byte[]> command = new ArrayList<>(4);
    command.add(Ascii.bytes("SCAN"));
    command.add(Ascii.bytes(cursor));
    if (options.pattern != null) {
      command.add(Ascii.bytes("MATCH"));
      command.add(options.pattern);
    }
    if (options.scanCount != null) {
      command.add(Ascii.bytes("COUNT"));
      command.add(options.scanCount);
    }
    return switch (connection.call(command)) {
      case Reply.Failure failure -> throw new CliExit(1, "SCAN error: " + failure.utf8());
      case Reply.Array array when array.elements().size() == 2 -> array.elements();
      case Reply.Array ignored -> throw new CliExit(1, "Invalid element count from SCAN!");
      default -> throw new CliExit(1, "Non ARRAY response from SCAN!");
    };
  }
}
