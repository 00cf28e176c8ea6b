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

  /** {@code lines} is null for silence. */
  GuestLog(int port, Consumer<String> lines) {
    this.port = port;
    this.lines = lines;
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
    return lines != null && level.ordinal() >= least;
  }

  @Override
  public void log(Level level, String message) {
    if (level == Level.WARNING) {
      keep(message);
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
