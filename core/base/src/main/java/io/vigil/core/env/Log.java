package io.vigil.core.env;

import java.util.Locale;

/** Where log lines go. The prefix (pid, role, time, mark) is the receiver's work. */
public interface Log {
  /**
   * Logged where Redis gives the pid of a forked child. Log watchers match those lines, but a
   * number would invite killing the wrong process.
   */
  String NO_CHILD_PID = "none (no fork)";

  /** Stands in for hidden user data. */
  String REDACTED = "*redacted*";

  /** Severity, in Redis's words. */
  enum Level {
    DEBUG,
    VERBOSE,
    NOTICE,
    WARNING
  }

  /** True when a line of {@code level} would be written: ask before building a costly message. */
  default boolean isEnabled(Level level) {
    return true;
  }

  void log(Level level, String message);

  default void notice(String message) {
    log(Level.NOTICE, message);
  }

  default void notice(String format, Object... values) {
    notice(String.format(Locale.ROOT, format, values));
  }

  default void warning(String message) {
    log(Level.WARNING, message);
  }

  default void warning(String format, Object... values) {
    warning(String.format(Locale.ROOT, format, values));
  }

  default void verbose(String message) {
    log(Level.VERBOSE, message);
  }

  default void debug(String message) {
    log(Level.DEBUG, message);
  }

  /**
   * For a supervisor: a step of the failover timeline of {@code primary}, or of a node's recovery.
   */
  default void failoverStep(String primary, String label, String detail) {}

  /** How many lines a destination has not taken. */
  default long droppedLines() {
    return 0;
  }

  /** Whether {@code hide-user-data-from-log} is on. */
  default boolean hidesUserData() {
    return false;
  }

  /** Wraps every key, value or name from a client that goes into a message. */
  default String userData(String text) {
    return hidesUserData() ? REDACTED : text;
  }

  /** An unexpected exception. Those of parsers, such as NumberFormatException, quote the input. */
  default String describe(Throwable failure) {
    return failure instanceof IllegalArgumentException && failure.getMessage() != null
        ? failure.getClass().getName() + ": " + userData(failure.getMessage())
        : failure.toString();
  }
}
