package io.vigil.core.base;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.List;
import java.util.function.Predicate;

/**
 * The digits of {@link Double#toString} and {@link Float#toString} as of Java 19, on any JVM. Older
 * ones sometimes print too many digits, or not the nearest. The notation may differ between JVMs,
 * except that a fraction between 1 and 10^7 has no exponent.
 */
public final class ShortestDecimal {
  private static final boolean JDK_IS_SHORTEST = Double.toString(2e23).equals("2.0E23");

  private ShortestDecimal() {}

  public static String ofDouble(double value) {
    return JDK_IS_SHORTEST || value == 0 || !Double.isFinite(value)
        ? Double.toString(value)
        : searchDouble(value);
  }

  public static String ofFloat(float value) {
    return JDK_IS_SHORTEST || value == 0 || !Float.isFinite(value)
        ? Float.toString(value)
        : searchFloat(value);
  }

  /** A normal double preserves 15 digits, so rounding to those also finds any shorter decimal. */
  static String searchDouble(double value) {
    int digits = Math.abs(value) < Double.MIN_NORMAL ? 2 : 15;
    return search(value, digits, text -> Double.parseDouble(text) == value);
  }

  static String searchFloat(float value) {
    int digits = Math.abs(value) < Float.MIN_NORMAL ? 2 : 6;
    return search(value, digits, text -> Float.parseFloat(text) == value);
  }

  private static String search(double value, int minDigits, Predicate<String> readsBack) {
    BigDecimal exact = new BigDecimal(value);
    for (int digits = minDigits; ; digits++) {
      // A power of two has twice as much room above it as below.
      for (RoundingMode mode : List.of(RoundingMode.HALF_EVEN, RoundingMode.UP)) {
        String text = exact.round(new MathContext(digits, mode)).stripTrailingZeros().toString();
        if (readsBack.test(text)) {
          return text;
        }
      }
    }
  }
}
