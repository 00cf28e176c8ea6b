package io.vigil.core.base;

/** Who we are, and the Redis whose behaviour, formats and texts we answer with. */
public final class Version {
  /** Our own version: {@code vigil_version} of INFO. */
  public static final String VIGIL = "0.11.0";

  /** The release that files and tools name, and that {@link RedisVersion#V7} reports. */
  public static final String REDIS = "7.2.4";

  private Version() {}

  /** A version as one number, a byte for each part: 0x070204 for 7.2.4. */
  public static int number(String version) {
    int number = 0;
    for (String part : version.split("\\.")) {
      number = number << 8 | Integer.parseInt(part);
    }
    return number;
  }

  /** The line that {@code --version} prints. */
  public static String line() {
    return "vigil " + VIGIL + " (answers as Redis " + RedisVersion.V8.text() + ")";
  }
}
