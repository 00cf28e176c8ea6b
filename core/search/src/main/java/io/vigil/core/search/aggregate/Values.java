package io.vigil.core.search.aggregate;

import io.vigil.core.base.Numbers;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The values in rows: Double, String with one character per byte, List, {@link #NULL}, or null for
 * a missing one.
 */
public final class Values {
  /** Unlike a missing value, it appears in replies and is no error in expressions. */
  static final Object NULL = Null.NULL;

  static final int MAX_LIST_ELEMENTS = 100_000;

  private static final int DIGITS = 12;
  private static final MathContext ROUNDING = new MathContext(DIGITS, RoundingMode.HALF_EVEN);

  private enum Null {
    NULL
  }

  private Values() {}

  /** A number as RediSearch prints it: an integer in full, anything else as C's {@code %.12g}. */
  public static String text(double value) {
    if (value == (long) value && value < 0x1p63) {
      return Long.toString((long) value);
    }
    if (!Double.isFinite(value)) {
      return Double.isNaN(value) ? "nan" : value > 0 ? "inf" : "-inf";
    }
    BigDecimal rounded = new BigDecimal(value, ROUNDING).stripTrailingZeros();
    int exponent = rounded.precision() - rounded.scale() - 1;
    if (exponent >= -4 && exponent < DIGITS) {
      return rounded.toPlainString();
    }
    return rounded.scaleByPowerOfTen(-exponent).toPlainString()
        + (exponent < 0 ? "e-" : "e+")
        + (Math.abs(exponent) < 10 ? "0" : "")
        + Math.abs(exponent);
  }

  static String text(Object value) {
    return value instanceof Double number
        ? text(number.doubleValue())
        : value instanceof String string ? string : "";
  }

  static boolean isNull(Object value) {
    return value == null || value instanceof Null;
  }

  /** Null unless the value is a number or spells one. */
  static Double number(Object value) {
    if (value instanceof String string) {
      double parsed = Numbers.parseDouble(bytes(string), 0, string.length());
      return Double.isNaN(parsed) ? null : parsed;
    }
    return value instanceof Double number ? number : null;
  }

  static boolean isTrue(Object value) {
    return switch (value) {
      case Double number -> number != 0;
      case String string -> !string.isEmpty();
      case List<?> list -> !list.isEmpty();
      case null, default -> false;
    };
  }

  /** Null is the least. A string beside a number counts as the number that it spells, if any. */
  static int compare(Object left, Object right) {
    if (isNull(left) || isNull(right)) {
      return Boolean.compare(isNull(right), isNull(left));
    }
    if (left instanceof List<?> one && right instanceof List<?> other) {
      for (int i = 0; i < Math.min(one.size(), other.size()); i++) {
        int order = compare(one.get(i), other.get(i));
        if (order != 0) {
          return order;
        }
      }
      return Integer.compare(one.size(), other.size());
    }
    if (left instanceof Double || right instanceof Double) {
      Double one = number(left);
      Double other = number(right);
      if (one != null && other != null) {
        return Double.compare(one + 0.0, other + 0.0);
      }
    }
    return text(left).compareTo(text(right));
  }

  /** The work of reading a value once. */
  static long cost(Object value) {
    if (value instanceof List<?> list) {
      long units = 1;
      for (Object element : list) {
        units += cost(element);
      }
      return units;
    }
    return value instanceof String string ? 1 + string.length() / 32 : 1;
  }

  /** In text that is not UTF-8, only ASCII changes. */
  static String upper(String text) {
    String decoded = new String(bytes(text), StandardCharsets.UTF_8);
    StringBuilder changed = new StringBuilder();
    if (decoded.indexOf(0xfffd) >= 0 || decoded.length() == text.length()) {
      text.chars().forEach(c -> changed.append((char) (c < 128 ? Character.toUpperCase(c) : c)));
      return changed.toString();
    }
    decoded.codePoints().map(Character::toUpperCase).forEach(changed::appendCodePoint);
    return new String(
        changed.toString().getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }
}
