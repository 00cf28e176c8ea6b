package io.vigil.sim;

import io.vigil.core.base.Rng;
import java.util.List;
import java.util.function.LongFunction;

/**
 * Commands whose replies one connection can predict exactly: they show its own state, or use a
 * counter that no other client touches. The counter has the same name in each database, so a
 * repeated, lost, reordered or misdirected command gets a wrong reply.
 */
final class PrivateKeys {
  static final int DATABASES = 2;
  static final String USER = "app";
  static final String PASSWORD = "secret";

  /** The line that defines {@link #USER}. */
  static final String USER_CONFIG = "user app on >secret ~{b}* ~own:* &* +@all";

  /** More than a primary records of one reply. */
  private static final int OVERSIZED_BYTES = 1_100_000;

  private static final int LARGE_BYTES = 40_000;
  private static final String PADDED_REPLY =
      "return {redis.call('INCR', KEYS[1]), string.rep('x', ARGV[1])}";
  private static final String PADDED_REQUEST = "return {redis.call('INCR', KEYS[1]), #ARGV[1]}";
  private static final String WRITE_THEN_FAIL =
      "return redis.error_reply('FAILED ' .. redis.call('INCR', KEYS[1]))";

  /**
   * One command.
   *
   * @param expected its reply, given the counter's value afterwards
   */
  record Command(
      boolean increments, int database, LongFunction<String> expected, List<String> words) {
    @Override
    public String toString() {
      return abbreviate(String.join(" ", words));
    }
  }

  final String key;
  private final Rng rng;
  private final long[] answered = new long[DATABASES];
  private final long[] unknown = new long[DATABASES];

  // As of the last command that was drawn.
  private int database;
  private boolean resp3;
  private boolean restricted;
  private String name = "nil";
  private int names;
  private boolean askedForOversized;

  PrivateKeys(String connection, Rng rng) {
    this.key = "own:" + connection;
    this.rng = rng;
  }

  boolean hasAskedForOversized() {
    return askedForOversized;
  }

  int database() {
    return database;
  }

  /** A command that changes the connection's state. */
  Command drawSetting() {
    return switch (rng.nextInt(5)) {
      case 0 -> {
        resp3 = !resp3;
        yield fixed(resp3 ? "%[server" : "[server", "HELLO", resp3 ? "3" : "2");
      }
      case 1 -> {
        restricted = !restricted;
        yield fixed("OK", "AUTH", user(), PASSWORD);
      }
      case 2 -> {
        name = "name" + ++names;
        yield fixed("OK", "CLIENT", "SETNAME", name);
      }
      default -> select(database == 0 && rng.nextInt(2) == 0 ? 1 : 0);
    };
  }

  private Command select(int index) {
    database = index;
    return fixed("OK", "SELECT", Integer.toString(index));
  }

  Command drawRead() {
    return switch (rng.nextInt(6)) {
      case 0 -> fixed(user(), "ACL", "WHOAMI");
      case 1 -> fixed(name, "CLIENT", "GETNAME");
      case 2 -> fixed(resp3 ? "%[]" : "[]", "HGETALL", key + ":missing");
      case 3 -> fixed(restricted ? "-NOPERM" : "nil", "GET", "forbidden");
      default -> command(false, n -> n == 0 ? "nil" : Long.toString(n), "GET", key);
    };
  }

  Command drawWrite() {
    return switch (rng.nextInt(24)) {
      case 0 -> padded(rng.nextInt(30) == 0 ? OVERSIZED_BYTES : rng.nextInt(LARGE_BYTES));
      case 1 -> {
        int bytes = rng.nextInt(LARGE_BYTES);
        yield command(
            true,
            n -> "[" + n + ", " + bytes + "]",
            "EVAL",
            PADDED_REQUEST,
            "1",
            key,
            "x".repeat(bytes));
      }
      case 2, 3 -> command(true, n -> "-FAILED " + n, "EVAL", WRITE_THEN_FAIL, "1", key);
      default -> command(true, Long::toString, "INCR", key);
    };
  }

  private Command padded(int bytes) {
    askedForOversized |= bytes == OVERSIZED_BYTES;
    return command(
        true,
        n -> "[" + n + ", " + "x".repeat(bytes) + "]",
        "EVAL",
        PADDED_REPLY,
        "1",
        key,
        Integer.toString(bytes));
  }

  Command subscribe(String channel) {
    return fixed("[subscribe, " + channel + ", 1]", "SUBSCRIBE", channel);
  }

  /** Its count leaves out a subscriber that is on its way to the primary. */
  Command publish(String channel, long number) {
    return fixed("", "PUBLISH", channel, Long.toString(number));
  }

  Command push(String queue, String element) {
    return fixed("1", "RPUSH", queue, element);
  }

  /** Blocks until {@code element} is pushed to {@link #queue}. */
  Command await(String element) {
    return fixed("[" + queue() + ", " + element + "]", "BLPOP", queue(), "0");
  }

  String queue() {
    return key + ":queue";
  }

  private String user() {
    return restricted ? USER : "default";
  }

  private Command fixed(String reply, String... words) {
    return command(false, _ -> reply, words);
  }

  private Command command(boolean increments, LongFunction<String> expected, String... words) {
    return new Command(increments, database, expected, List.of(words));
  }

  /** Checks a reply that is no refusal. */
  void answered(Command command, String reply) {
    answered[command.database] += command.increments ? 1 : 0;
    settleUnknown(command, reply);
    String expected = command.expected.apply(answered[command.database]);
    boolean isPrefix =
        expected.isEmpty() || expected.equals("-NOPERM") || expected.endsWith("[server");
    if (isPrefix ? !reply.startsWith(expected) : !reply.equals(expected)) {
      throw new Violation(
          "%s: %s on %s returned %s instead of %s"
              .formatted(
                  SteadyWorkload.WRONG_REPLY,
                  command,
                  key,
                  abbreviate(reply),
                  abbreviate(expected)));
    }
  }

  /**
   * A connection that outlives an INDOUBT error learns the outcome from its next increment or GET.
   */
  private void settleUnknown(Command command, String reply) {
    int index = command.database;
    boolean showsCounter = command.words.contains(key);
    for (long applied = 0;
        showsCounter && unknown[index] > 0 && applied <= unknown[index];
        applied++) {
      if (reply.equals(command.expected.apply(answered[index] + applied))) {
        answered[index] += applied;
        unknown[index] = 0;
      }
    }
  }

  void unknown(Command command) {
    unknown[command.database] += command.increments ? 1 : 0;
  }

  /** Checks what another client reads at the end. */
  void checkFinal(int index, String value) {
    long count = value.equals("nil") ? 0 : Long.parseLong(value);
    Violation.check(
        count >= answered[index] && count <= answered[index] + unknown[index],
        "%s: %s in database %d is %d after %d answered increments and %d unknown ones"
            .formatted(
                SteadyWorkload.WRONG_REPLY, key, index, count, answered[index], unknown[index]));
  }

  static String abbreviate(String text) {
    return text.length() <= 120 ? text : text.substring(0, 120) + "... (" + text.length() + ")";
  }
}
