package io.vigil.core.config;

import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The unit of each directive that is a duration, for error messages. */
enum DurationUnit {
  MICROSECONDS(
      1, "us|microseconds?", "slowlog-log-slower-than", "rdb-key-save-delay", "key-load-delay"),
  MILLISECONDS(
      1_000,
      "ms|milliseconds?",
      "vigil-group-timeout",
      "vigil-group-client-timeout",
      "busy-reply-threshold",
      "cluster-node-timeout",
      "cluster-manual-failover-timeout",
      "latency-monitor-threshold",
      "ts-retention-policy",
      "ts-ignore-max-time-diff",
      "watchdog-period"),
  SECONDS(
      1_000_000,
      "s|secs?|seconds?",
      "backup-sealed-ttl",
      "cluster-blacklist-ttl",
      "min-replicas-max-lag",
      "repl-backlog-ttl",
      "repl-diskless-sync-delay",
      "repl-ping-replica-period",
      "repl-timeout",
      "shutdown-timeout",
      "stream-idmp-duration",
      "tcp-keepalive",
      "timeout",
      "tls-auto-reload-interval",
      "tls-session-cache-timeout"),
  MINUTES(60_000_000, "m|mins?|minutes?", "lfu-decay-time"),
  HOURS(3_600_000_000L, "h|hours?");

  private static final Pattern WITH_UNIT = Pattern.compile("(\\d{1,9}(?:\\.\\d{1,3})?) ?([a-z]+)");

  private final long micros;
  private final String suffixes;
  private final String directives;

  DurationUnit(long micros, String suffixes, String... directives) {
    this.micros = micros;
    this.suffixes = suffixes;
    this.directives = String.join(" ", directives);
  }

  /** Null for a directive that is no duration. */
  static DurationUnit of(String directive) {
    return Stream.of(values())
        .filter(unit -> List.of(unit.directives.split(" ", -1)).contains(directive))
        .findFirst()
        .orElse(null);
  }

  /** Adds the unit to the error about a directive's value, if the directive has one. */
  static String explain(String error, String directive, String value) {
    DurationUnit unit = of(directive);
    if (unit == null) {
      return error;
    }
    String converted = unit.convert(value.toLowerCase(Locale.ROOT));
    return error
        + ". "
        + directive
        + " is a number of "
        + unit.name().toLowerCase(Locale.ROOT)
        + (converted == null ? "." : ": write " + converted + ".");
  }

  /** Null unless {@code text} is a duration with a unit, and a whole number in this one. */
  String convert(String text) {
    Matcher parts = WITH_UNIT.matcher(text);
    for (DurationUnit given : values()) {
      if (parts.matches() && parts.group(2).matches(given.suffixes)) {
        long total =
            new BigDecimal(parts.group(1)).multiply(BigDecimal.valueOf(given.micros)).longValue();
        return total % micros == 0 ? Long.toString(total / micros) : null;
      }
    }
    return null;
  }
}
