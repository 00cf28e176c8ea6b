package io.vigil.embed;

import io.vigil.core.base.Sequences;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Directives of a configuration file as a program names them, one after the other. */
final class Directives {
  /** What only a process of its own has, and what there is here in its place. */
  private static final Map<String, String> OF_A_PROCESS =
      Map.of(
          "daemonize", "a node is part of your process",
          "supervised", "a node is part of your process",
          "pidfile", "a node is part of your process",
          "logfile", "use log(...)");

  private static final String IGNORED =
      "vigil-http-.*|syslog-.*|log-(timestamp-)?format|oom-score-adj.*";

  private static final String STRONG = "vigil-consistency strong";

  private final List<String> lines = new ArrayList<>();

  /** Adds one; {@code others} are those that have a method of their own, and its name. */
  void add(String name, String[] values, Map<String, String> others) {
    String lower = name.toLowerCase(Locale.ROOT);
    String instead = others.getOrDefault(lower, OF_A_PROCESS.get(lower));
    String line = Blueprint.line(name, (Object[]) values);
    if (instead != null) {
      throw new IllegalArgumentException(line + ": " + instead);
    }
    if (lower.matches(IGNORED)) {
      GuestLog.noEffect(lower, "it applies only to a server in its own process");
    }
    lines.add(line);
  }

  /** True if the name of some directive matches {@code regex}. */
  boolean has(String regex) {
    return lines.stream().anyMatch(line -> nameIn(line).matches(regex));
  }

  static String nameIn(String line) {
    return line.strip().split("\\s", 2)[0].replaceAll("[\"']", "").toLowerCase(Locale.ROOT);
  }

  /** With the AOF, a node keeps its vote through {@code kill()} and {@code restart()}. */
  void addStrongConsistency() {
    lines.addAll(List.of(STRONG, "appendonly yes", "appendfsync always"));
  }

  /** True if the last {@code vigil-consistency} among the lines is {@code strong}. */
  boolean areStrong() {
    return Sequences.reversed(lines).stream()
        .map(line -> line.toLowerCase(Locale.ROOT))
        .filter(line -> line.startsWith("vigil-consistency "))
        .limit(1)
        .anyMatch(STRONG::equals);
  }

  List<String> lines() {
    return List.copyOf(lines);
  }
}
