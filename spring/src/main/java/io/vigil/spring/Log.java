package io.vigil.spring;

/** The logger {@code io.vigil}, which the starter shares with its proxy. */
final class Log {
  static final System.Logger LOGGER = System.getLogger("io.vigil");

  private Log() {}

  static void warn(String message) {
    LOGGER.log(System.Logger.Level.WARNING, message);
  }
}
