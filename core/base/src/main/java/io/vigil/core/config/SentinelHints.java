package io.vigil.core.config;

import io.vigil.core.base.SplitArguments;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Explains lines that Redis's Sentinel accepts, but that do not do what they say. */
final class SentinelHints {
  private static final Pattern DATA_NODE_DIRECTIVE =
      Pattern.compile(
          "save|dbfilename|databases|maxmemory(?!-clients).*|master(auth|user)|notify-keyspace-events"
              + "|stop-writes-on-bgsave-error|no-appendfsync-on-rewrite|preload-file|import-mode"
              + "|(rdb|aof-|auto-aof-|append|backup|repl|min-replicas-|cluster-|slot-|active|lazyfree-"
              + "|lfu-|list-|hash-|set-max-|zset-|stream-|hll-|array-).*"
              + "|vigil-(consistency|min-|hand-over|rdb-|tail-|backlog-|snapshot-|script-|always-sync).*");

  private static final Pattern TIME_OPTION =
      Pattern.compile(".*-(milliseconds|timeout|down-after-period)");

  private SentinelHints() {}

  /** A warning if only data nodes use the directive, or null. */
  static String ofDirective(Directive directive) {
    if (!DATA_NODE_DIRECTIVE.matcher(directive.name()).matches()) {
      return null;
    }
    String counterpart =
        switch (directive.name()) {
          case "masterauth" -> "auth-pass";
          case "masteruser" -> "auth-user";
          case "replicaof" -> "monitor";
          case "replica-announce-ip" -> "announce-ip";
          case "replica-announce-port" -> "announce-port";
          default -> null;
        };
    return "'"
        + directive.name()
        + "' is a directive of data nodes and has no effect on a Sentinel; "
        + (counterpart == null
            ? "put it in their configuration."
            : "use 'sentinel " + counterpart + "'.");
  }

  /** A sentence about a malformed number in a {@code sentinel} line, or null. */
  static String ofNumbers(String line) {
    List<String> words = SplitArguments.of(line);
    if (words == null || words.size() < 3 || !words.get(0).equalsIgnoreCase("sentinel")) {
      return null;
    }
    String option = words.get(1).toLowerCase(Locale.ROOT);
    if (TIME_OPTION.matcher(option).matches() && words.size() > 3) {
      return ofTime(option, String.join(" ", words.subList(3, words.size())));
    }
    List<Integer> positions =
        switch (option) {
          case "announce-port" -> List.of(2);
          case "parallel-syncs" -> List.of(3);
          case "known-replica", "known-slave", "known-sentinel" -> List.of(4);
          case "monitor" -> List.of(4, 5);
          default -> List.of();
        };
    for (int at : positions) {
      if (at < words.size() && !isInteger(words.get(at))) {
        return "'" + words.get(at) + "' in " + option + " is not an integer.";
      }
    }
    return null;
  }

  private static String ofTime(String option, String value) {
    String converted = DurationUnit.MILLISECONDS.convert(value.toLowerCase(Locale.ROOT));
    boolean oneArgument = !value.contains(" ");
    if (converted == null && (!oneArgument || isInteger(value))) {
      return null;
    }
    return option
        + " takes whole milliseconds without a unit or separator, not '"
        + value
        + "'."
        + (converted == null ? "" : " Write " + converted + ".");
  }

  private static boolean isInteger(String text) {
    return text.matches("[+-]?\\d+");
  }
}
