package io.vigil.core.group.health;

/**
 * The outcome of an echo over a new connection from one node to another.
 *
 * @param echoMs how long the last echo took; during an alarm, the current wait if that is longer
 */
public record Path(Result result, long echoMs) {
  /** More than a jumbo frame, and less than a server takes from a client whose login has failed. */
  public static final int ECHO_BYTES = 16_000;

  public static final Path UNTESTED = new Path(Result.UNTESTED, 0);

  /** How far the test came. */
  public enum Result {
    UNTESTED("u"),
    PASSED("p"),
    /** Passed again since the latest {@linkplain Vitals#alarms alarm}. */
    CONFIRMED("c"),
    NO_CONNECTION("n"),
    /** The login was refused, or another node has that address now. */
    REFUSED("r"),
    NO_ECHO("e");

    final String code;

    Result(String code) {
      this.code = code;
    }

    static Result of(String code) {
      for (Result each : values()) {
        if (each.code.equals(code)) {
          return each;
        }
      }
      return UNTESTED;
    }
  }

  public boolean works() {
    return result == Result.PASSED || result == Result.CONFIRMED;
  }

  public boolean fails() {
    return !works() && result != Result.UNTESTED;
  }

  /** A lower bound of the bandwidth, in bytes per second. */
  long rate() {
    return ECHO_BYTES * 1000L / Math.max(1, echoMs);
  }
}
