package io.vigil.core.group.health;

/**
 * The outcome of an {@link EchoProbe} from one node to another.
 *
 * @param echoMs how long the last echo took; during an alarm, the current wait if that is longer
 */
public record Path(Result result, long echoMs) {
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

  boolean works() {
    return result == Result.PASSED || result == Result.CONFIRMED;
  }

  boolean fails() {
    return !works() && result != Result.UNTESTED;
  }

  /** A lower bound of the bandwidth, in bytes per second. */
  long rate() {
    return EchoProbe.ECHO_BYTES * 1000L / Math.max(1, echoMs);
  }
}
