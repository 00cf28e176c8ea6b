package io.vigil.core.config;

/**
 * The configuration cannot be used. The message is the whole text for the standard error stream;
 * the process must not start.
 */
public final class ConfigError extends Exception {
  private static final long serialVersionUID = 1L;

  private final String problem;

  public ConfigError(String message) {
    this(message, null);
  }

  /** With what is wrong in one line, for those who show no more. */
  ConfigError(String message, String problem) {
    super(message);
    this.problem = problem;
  }

  /** The line that is wrong, if it is one, and why. */
  public String problem() {
    return isReport() ? problem : getMessage();
  }

  /** True if the message is a report of several lines, rather than a line for the log. */
  public boolean isReport() {
    return problem != null;
  }
}
