package io.vigil.core.sentinel.config;

import java.util.Locale;

/** Parses the values of {@code sentinel} statements. */
public final class ConfigValues {
  private ConfigValues() {}

  /** A whole number. Redis reads only the leading digits, so that "5s" becomes 5. */
  public static long number(String text) throws SentinelException {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException malformed) {
      throw new SentinelException("Invalid number.");
    }
  }

  /** The same for a port or a count. */
  public static int smallNumber(String text) throws SentinelException {
    long number = number(text);
    if (number != (int) number) {
      throw new SentinelException("'" + text + "' is too large.");
    }
    return (int) number;
  }

  static boolean yes(String value, String error) throws SentinelException {
    return switch (value.toLowerCase(Locale.ROOT)) {
      case "yes" -> true;
      case "no" -> false;
      default -> throw new SentinelException(error);
    };
  }
}
