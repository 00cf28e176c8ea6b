package io.vigil.cli;

import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.tool.CliExit;
import io.vigil.core.base.Numbers;
import io.vigil.core.resp.Reply;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A walk over all keys that names each record as it is broken, and sums up at the end. Ctrl-C ends
 * the walk, not the summary.
 */
abstract class KeySurvey {
  private static final int PAGES_BETWEEN_PAUSES = 100;
  private static final int KEYS_BETWEEN_SIGNS_OF_LIFE = 1_000_000;

  private interface Exchange<T> {
    T run() throws IOException;
  }

  final CliOptions options;
  private final RedisConnection connection;
  private final OutputStream out;
  private final PrintStream err;
  private final Interrupts interrupts;
  private String progress;
  private long sampled;

  KeySurvey(
      CliOptions options,
      RedisConnection connection,
      OutputStream out,
      PrintStream err,
      Interrupts interrupts) {
    this.options = options;
    this.connection = connection;
    this.out = out;
    this.err = err;
    this.interrupts = interrupts;
  }

  /** What is looked for, as the introduction calls it. */
  abstract String aim();

  /** Takes the keys of a page into account. */
  abstract void look(List<byte[]> keys) throws IOException;

  /** Prints what has been found. */
  abstract void sumUp() throws IOException;

  int run() throws IOException {
    long total = countKeys();
    introduce();
    walk(total);
    print("\n-------- summary -------\n\n");
    print(interrupts.hasCome() ? progress : "");
    print("Sampled " + sampled + " keys in the keyspace!\n");
    sumUp();
    return 0;
  }

  private long countKeys() {
    return switch (fromServer(() -> connection.call("DBSIZE"))) {
      case Reply.Int count -> count.value();
      case Reply.Failure failure ->
          throw new CliExit(1, "Couldn't determine DBSIZE: " + failure.utf8());
      default -> throw new CliExit(1, "Non INTEGER response from DBSIZE!");
    };
  }

  private void introduce() throws IOException {
    print("\n# Scanning the entire keyspace to find " + aim() + " keys as well as\n");
    print("# average sizes per key type.  You can use -i 0.1 to sleep 0.1 sec\n");
    print("# per 100 SCAN commands (not usually needed).\n\n");
    out.flush();
  }

  private void walk(long total) throws IOException {
    KeyPages pages = new KeyPages(options, connection);
    int count = 0;
    do {
      progress = "[" + percentage(sampled, total) + "%] ";
      look(fromServer(pages::next));
      out.flush();
      count++;
      if (options.intervalMs > 0 && count % PAGES_BETWEEN_PAUSES == 0) {
        interrupts.pause(options.intervalMs);
      }
    } while (!interrupts.hasCome() && !pages.wasLast());
  }

  /** Counts a key that has been looked at. */
  final void countSampled() throws IOException {
    sampled++;
    if (sampled % KEYS_BETWEEN_SIGNS_OF_LIFE == 0) {
      printProgress("Sampled " + sampled + " keys so far\n");
    }
  }

  final long sampled() {
    return sampled;
  }

  final void print(String text) throws IOException {
    out.write(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Prints a line behind the part of the keys that had been seen before this page. */
  final void printProgress(String text) throws IOException {
    print(progress + text);
  }

  /** Says that something about a key could not be learnt, which is no reason to stop. */
  final void warn(String before, byte[] key, String after) {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    ReplyFormat.text(line, before);
    line.writeBytes(key);
    ReplyFormat.text(line, after);
    err.writeBytes(line.toByteArray());
  }

  /** Sends a command for each of the keys, all at once. */
  final void send(List<List<byte[]>> commands) {
    fromServer(
        () -> {
          connection.sendAll(commands);
          return null;
        });
  }

  /** Keeps a lost connection apart from an output that nobody reads any more. */
  private static <T> T fromServer(Exchange<T> exchange) {
    try {
      return exchange.run();
    } catch (IOException e) {
      throw new CliExit(1, CliSession.ioError(e));
    }
  }

  /** Waits for what the server says of a key; without a connection it ends the program. */
  final Reply answer(String what, String key) {
    try {
      return connection.read();
    } catch (IOException e) {
      int kind = e instanceof EOFException ? 3 : 1; // hiredis tells an end from an error
      throw new CliExit(
          1,
          "Error getting "
              + what
              + " for key '"
              + key
              + "' ("
              + kind
              + ": "
              + CliSession.reason(e)
              + ")");
    }
  }

  static String quoted(byte[] key) {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    Quoting.quote(text, key);
    return text.toString(StandardCharsets.US_ASCII);
  }

  /**
   * A part of a whole as C's {@code %05.2f} prints it, which also has words for a whole of nothing:
   * keys may have come since they were counted.
   */
  static String percentage(long part, long whole) {
    if (whole == 0) {
      return part == 0 ? " -nan" : "  inf";
    }
    String text = Numbers.fixed(100.0 * part / whole, 2);
    return text.length() < 5 ? "0" + text : text;
  }
}
