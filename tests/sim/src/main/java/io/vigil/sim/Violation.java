package io.vigil.sim;

import java.io.IOException;

/** Something that must never happen has happened; the message says what. */
final class Violation extends RuntimeException {
  private static final long serialVersionUID = 1L;

  Violation(String message) {
    super(message);
  }

  Violation(String message, Throwable cause) {
    super(message, cause);
  }

  static void check(boolean condition, String otherwise) {
    if (!condition) {
      throw new Violation(otherwise);
    }
  }

  /** A simulation, from its first event to its last check. */
  interface Run {
    void run() throws IOException;
  }

  /** What ended a run before its time, with where that was; null when everything held. */
  static String foundBy(Run run) {
    try {
      run.run();
      return null;
    } catch (Violation found) {
      return describe(found);
    } catch (RuntimeException | IOException unexpected) {
      return "unexpected " + describe(unexpected);
    }
  }

  private static String describe(Exception failure) {
    StringBuilder text = new StringBuilder(failure.toString());
    StackTraceElement[] frames = failure.getStackTrace();
    for (int i = 0; i < Math.min(frames.length, 12); i++) {
      text.append("\n    at ").append(frames[i]);
    }
    return text.toString();
  }
}
