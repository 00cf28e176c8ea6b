package io.vigil.core.sentinel.config;

import io.vigil.core.base.Numbers;
import java.util.Locale;

/** Parses the values of {@code sentinel} statements. */
public final class ConfigValues {
  private ConfigValues() {}

  /** A whole number as C's atoi reads it: digits as far as they go, else zero. */
  public static long number(String text) {
    int end = 0;
    while (end < text.length()
        && (Character.isDigit(text.charAt(end)) || end == 0 && "+-".indexOf(text.charAt(0)) >= 0)) {
      end++;
    }
    return Numbers.longOr(text.substring(0, end), 0);
  }

  static boolean yes(String value, String error) throws SentinelException {
    return switch (value.toLowerCase(Locale.ROOT)) {
      case "yes" -> true;
      case "no" -> false;
      default -> throw new SentinelException(error);
    };
  }
}
