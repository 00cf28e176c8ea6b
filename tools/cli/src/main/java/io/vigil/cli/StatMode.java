package io.vigil.cli;

import io.vigil.admin.discovery.NodeView;
import io.vigil.admin.tool.CliExit;
import io.vigil.core.base.Numbers;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.resp.Reply;
import java.io.IOException;

/** {@code --stat}: a line of figures of the server for each interval, from INFO. */
final class StatMode {
  private static final long INTERVAL_MS = 1000;
  private static final int LINES_PER_HEADER = 20;

  /** redis-cli counts the keys of no more. */
  private static final int DATABASES = 20;

  private static final String HEADER =
      "------- data ------ --------------------- load -------------------- - child -\n"
          + "keys       mem      clients blocked requests            connections          \n";

  private static final String SHARDS_NOTE =
      "The data are those of all shards, and the load is this node's.\n";

  private final CliSession session;
  private final Timing timing;
  private final LastingCalls calls;
  private final long intervalMs;
  private long requestsBefore;

  StatMode(CliOptions options, CliSession session, Timing timing) {
    this.session = session;
    this.timing = timing;
    this.calls = new LastingCalls(session, timing);
    this.intervalMs = options.intervalMs != 0 ? options.intervalMs : INTERVAL_MS;
  }

  /** Never returns: it ends by Ctrl-C or an error of the server. */
  int run() throws IOException {
    for (int lines = 0; true; lines++) {
      Reply reply = calls.call("INFO");
      if (reply instanceof Reply.Failure failure) {
        throw new CliExit(1, "ERROR: " + failure.utf8());
      }
      NodeView node = NodeView.of(reply);
      String line = line(node);
      String header = node.isOneOfSeveralShards() ? SHARDS_NOTE + HEADER : HEADER;
      session.print(lines % LINES_PER_HEADER == 0 ? header + line : line);
      timing.pause(intervalMs);
    }
  }

  private String line(NodeView node) {
    InfoFields info = node.info();
    long requests = number(info, "total_commands_processed");
    long more = requestsBefore == 0 ? 0 : requests - requestsBefore;
    requestsBefore = requests;
    StringBuilder line = new StringBuilder(80);
    if (node.isOneOfSeveralShards()) {
      boolean known = info.has("vigil_shards_keys");
      column(line, 11, known ? info.text("vigil_shards_keys") : "?");
      column(line, 8, known ? size(info.number("vigil_shards_used_memory")) : "?");
    } else {
      column(line, 11, Long.toString(keys(info)));
      column(line, 8, size(number(info, "used_memory")));
    }
    line.append(' ');
    column(line, 8, Long.toString(number(info, "connected_clients")));
    column(line, 8, Long.toString(number(info, "blocked_clients")));
    column(line, 19, requests + " (+" + more + ")");
    line.append(' ');
    column(line, 12, Long.toString(number(info, "total_connections_received")));
    return line.append(children(info)).append('\n').toString();
  }

  private static void column(StringBuilder line, int width, String text) {
    line.append(text).repeat(' ', Math.max(0, width - text.length()));
  }

  private static long keys(InfoFields info) {
    long keys = 0;
    for (int i = 0; i < DATABASES; i++) {
      keys += info.parts("db" + i).number("keys");
    }
    return keys;
  }

  /** What is done beside the service; redis-cli names no other combination. */
  private static String children(InfoFields info) {
    boolean saves = number(info, "rdb_bgsave_in_progress") == 1;
    boolean rewrites = number(info, "aof_rewrite_in_progress") == 1;
    if (number(info, "loading") == 1) {
      return saves || rewrites ? "" : "LOAD";
    }
    if (saves) {
      return rewrites ? "SAVE+AOF" : "SAVE";
    }
    return rewrites ? "AOF" : "";
  }

  /** A missing field is the least number there is, as in redis-cli. */
  private static long number(InfoFields info, String name) {
    return info.has(name) ? info.number(name) : Long.MIN_VALUE;
  }

  /** No unit is greater than G here. */
  private static String size(long bytes) {
    return bytes < 1L << 40
        ? Numbers.humanBytes(bytes)
        : Numbers.fixed((double) bytes / (1 << 30), 2) + "G";
  }
}
