package io.vigil.backup.capture;

import io.vigil.backup.archive.Units;
import java.io.PrintStream;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The log of a run. Retries would flood it, so a warning is repeated once a minute at most. */
final class RunLog {
  private static final long REPEAT_MS = 60_000;

  private final PrintStream out;
  private final Map<String, Long> warnedMs = new HashMap<>();
  private final Set<String> problems = new HashSet<>();
  private String lastWarning = "no error was seen";

  RunLog(PrintStream out) {
    this.out = out;
  }

  void notice(String message) {
    out.println(Units.time(System.currentTimeMillis()) + " " + message);
  }

  /** A warning about something that lasts until {@link #recovered} names the same topic. */
  synchronized void problem(String topic, String message) {
    warning(message, () -> problems.add(topic));
  }

  synchronized void recovered(String topic, String message) {
    if (problems.remove(topic)) {
      notice(message);
    }
  }

  void warning(String message) {
    warning(message, () -> {});
  }

  private synchronized void warning(String message, Runnable ifLogged) {
    long nowMs = System.currentTimeMillis();
    warnedMs.values().removeIf(ms -> nowMs - ms > REPEAT_MS);
    lastWarning = message;
    if (warnedMs.putIfAbsent(message, nowMs) == null) {
      notice("Warning: " + message);
      ifLogged.run();
    }
  }

  synchronized String lastWarning() {
    return lastWarning;
  }
}
