package io.vigil.embed;

import io.vigil.core.env.Log;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;

/**
 * Hands the lines of a node's log to the program around it, as {@code 7000:M * text}: port, role
 * (M, S, X for a Sentinel, C before it is known), level ({@code . - * #}) and text. The last
 * warnings are kept, to tell why a node did not start.
 */
final class GuestLog implements Log {
  private static final int KEPT_WARNINGS = 3;
  private static final char[] MARKS = {'.', '-', '*', '#'};

  /** The words of {@code loglevel}, in the order of {@link Log.Level}, and the one for none. */
  private static final List<String> WORDS =
      List.of("debug", "verbose", "notice", "warning", "nothing");

  /** Has the bugs; everything else goes to whom the program names. */
  static final String LOGGER = "io.vigil";

  static final String PROXY_LOGGER = "io.vigil.proxy";

  /** The letter of the role. */
  interface Role {
    char letter();
  }

  private final int port;
  private final ArrayDeque<String> warnings = new ArrayDeque<>();
  private volatile Consumer<String> lines;
  private volatile int least = WORDS.indexOf("notice");
  private volatile boolean hidesUserData;
  private volatile Role role = () -> 'C';

  /** A proxy's log; null for a node. */
  private final AsyncLogger logger;

  GuestLog(Blueprint blueprint) {
    this.port = blueprint.port();
    this.lines = blueprint.log();
    this.logger =
        blueprint.proxy() == null
            ? null
            : new AsyncLogger(System.getLogger(PROXY_LOGGER), "vigil-log-" + port);
  }

  void close() {
    if (logger != null) {
      logger.close();
    }
  }

  /** Reports a call or setting that does nothing. Released programs rule out an exception. */
  static void noEffect(String what, String why) {
    System.getLogger(LOGGER).log(System.Logger.Level.WARNING, what + " has no effect: " + why);
  }

  private static System.Logger.Level systemLevel(Level level) {
    return switch (level) {
      case DEBUG -> System.Logger.Level.TRACE;
      case VERBOSE -> System.Logger.Level.DEBUG;
      case NOTICE -> System.Logger.Level.INFO;
      case WARNING -> System.Logger.Level.WARNING;
    };
  }

  void role(Role source) {
    role = source;
  }

  /** Lines below the level that {@code loglevel} names are dropped from now on. */
  void level(String word) {
    least = WORDS.indexOf(word);
  }

  void hideUserData(boolean hide) {
    hidesUserData = hide;
  }

  @Override
  public boolean hidesUserData() {
    return hidesUserData;
  }

  @Override
  public boolean isEnabled(Level level) {
    return level == Level.WARNING || isTaken(level);
  }

  private boolean isTaken(Level level) {
    return logger != null
        ? logger.isLoggable(systemLevel(level))
        : lines != null && level.ordinal() >= least;
  }

  @Override
  public void log(Level level, String message) {
    if (level == Level.WARNING) {
      keep(message);
    }
    if (logger != null) {
      logger.log(systemLevel(level), message);
    }
    Consumer<String> taker = lines;
    if (taker == null || !isTaken(level)) {
      return;
    }
    try {
      taker.accept(port + ":" + role.letter() + " " + MARKS[level.ordinal()] + " " + message);
    } catch (RuntimeException e) {
      lines = null;
      System.getLogger(LOGGER)
          .log(System.Logger.Level.ERROR, "The log callback of node " + port + " failed", e);
    }
  }

  private synchronized void keep(String message) {
    warnings.add(message);
    if (warnings.size() > KEPT_WARNINGS) {
      warnings.remove();
    }
  }

  /** The last warnings, in their order. */
  synchronized String lastWarnings() {
    return String.join("; ", warnings);
  }
}
