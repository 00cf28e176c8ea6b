package io.vigil.core.base;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;

/**
 * Numbers in the texts that clients send and see, digit for digit as Redis reads and prints them.
 */
public final class Numbers {
  /** Longest text of a 64-bit integer, sign included. */
  public static final int MAX_LONG_CHARS = 20;

  private static final byte[] DIGIT_PAIRS = digitPairs();
  private static final byte[] MIN_LONG = "-9223372036854775808".getBytes(StandardCharsets.US_ASCII);

  private static final long[] POWERS_OF_TEN = powers(10, 18);

  private static final MathContext SEVENTEEN_DIGITS = new MathContext(17, RoundingMode.HALF_EVEN);

  private Numbers() {}

  static long[] powers(int base, int highest) {
    long[] powers = new long[highest + 1];
    powers[0] = 1;
    for (int i = 1; i <= highest; i++) {
      powers[i] = powers[i - 1] * base;
    }
    return powers;
  }

  private static byte[] digitPairs() {
    byte[] pairs = new byte[200];
    for (int i = 0; i < 100; i++) {
      pairs[2 * i] = (byte) ('0' + i / 10);
      pairs[2 * i + 1] = (byte) ('0' + i % 10);
    }
    return pairs;
  }

  // ---- integers

  /**
   * The integer that the slice spells in the one form Redis accepts: no blanks, plus sign or
   * leading zeros; {@code ifInvalid} for everything else.
   */
  public static long parseLong(byte[] array, int offset, int length, long ifInvalid) {
    if (length == 0 || length > MAX_LONG_CHARS) {
      return ifInvalid;
    }
    int at = offset;
    int end = offset + length;
    boolean negative = array[at] == '-';
    if (negative) {
      at++;
    }
    if (at == end) {
      return ifInvalid;
    }
    int digit = array[at++] - '0';
    if (digit == 0 && length == 1) {
      return 0;
    }
    if (digit < 1 || digit > 9 || end - at > 18) {
      return ifInvalid;
    }
    // Kept negative, where the range is larger by one.
    long value = -digit;
    for (; at < end; at++) {
      digit = array[at] - '0';
      if (digit < 0 || digit > 9) {
        return ifInvalid;
      }
      // Nineteen digits do not overflow 64 bits unsigned, so a wrong sign shows the overflow.
      value = value * 10 - digit;
    }
    if (value >= 0) {
      return ifInvalid;
    }
    if (negative) {
      return value;
    }
    return value == Long.MIN_VALUE ? ifInvalid : -value;
  }

  /** True when {@link #parseLong} accepts the slice. */
  public static boolean isLong(byte[] array, int offset, int length) {
    return parseLong(array, offset, length, 0) != 0 || parseLong(array, offset, length, 1) == 0;
  }

  /** {@link #parseLong} for text; empty when it is not such an integer. */
  public static OptionalLong parseLong(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
    return isLong(bytes, 0, bytes.length)
        ? OptionalLong.of(parseLong(bytes, 0, bytes.length, 0))
        : OptionalLong.empty();
  }

  /** How many characters {@link #writeLong} writes. */
  public static int longLength(long value) {
    if (value < 0) {
      return value == Long.MIN_VALUE ? MIN_LONG.length : 1 + longLength(-value);
    }
    if (value < 10_000) {
      return value < 100 ? (value < 10 ? 1 : 2) : (value < 1000 ? 3 : 4);
    }
    int guess = ((Long.SIZE - Long.numberOfLeadingZeros(value)) * 1233) >>> 12; // times log10(2)
    return (value | 1) >= POWERS_OF_TEN[guess] ? guess + 1 : guess;
  }

  /** Writes the decimal text of {@code value} at {@code at}; returns the index after it. */
  public static int writeLong(long value, byte[] target, int at) {
    if (value >= 0 && value < 10) {
      target[at] = (byte) ('0' + value);
      return at + 1;
    }
    if (value == Long.MIN_VALUE) {
      System.arraycopy(MIN_LONG, 0, target, at, MIN_LONG.length);
      return at + MIN_LONG.length;
    }
    int end = at + longLength(value);
    target[at] = '-';
    writeDigits(value < 0 ? -value : value, target, value < 0 ? at + 1 : at, end);
    return end;
  }

  /** Fills a range with the digits of a number that is not negative, after leading zeros. */
  static void writeDigits(long value, byte[] target, int from, int end) {
    long left = value;
    int at = end;
    while (at - from >= 2) {
      long rest = left / 100;
      int pair = 2 * (int) (left - rest * 100);
      at -= 2;
      target[at] = DIGIT_PAIRS[pair];
      target[at + 1] = DIGIT_PAIRS[pair + 1];
      left = rest;
    }
    if (at > from) {
      target[from] = (byte) ('0' + left);
    }
  }

  public static byte[] longBytes(long value) {
    byte[] text = new byte[longLength(value)];
    writeLong(value, text, 0);
    return text;
  }

  // ---- double precision

  /**
   * The double that the whole slice spells, in any form of C's strtod without leading blanks; NaN
   * when it spells none, overflows, or is not zero but rounds to zero.
   */
  public static double parseDouble(byte[] array, int offset, int length) {
    double simple = PlainDouble.parse(array, offset, length);
    return Double.isNaN(simple) ? parseAnyDouble(array, offset, length) : simple;
  }

  private static double parseAnyDouble(byte[] array, int offset, int length) {
    FloatText text = FloatText.parse(array, offset, length);
    if (text == null) {
      return Double.NaN;
    }
    double sign = text.negative() ? -1.0 : 1.0;
    if (text.infinite()) {
      return sign * Double.POSITIVE_INFINITY;
    }
    if (text.significand().signum() == 0) {
      return sign * 0.0;
    }
    long magnitude = text.decimalMagnitude();
    if (magnitude > 400 || magnitude < -400) {
      return Double.NaN;
    }
    double value = text.toBigDecimal().doubleValue();
    return value == 0 || Double.isInfinite(value) ? Double.NaN : sign * value;
  }

  /**
   * The double that the whole slice spells for C's strtod alone: blanks may come first, what is too
   * large is infinite, what is too small zero, nothing at all zero, and a zero byte ends the text;
   * NaN when it spells none.
   */
  public static double scanDouble(byte[] array, int offset, int length) {
    return scanDouble(array, offset, length, true);
  }

  /**
   * As {@link #scanDouble(byte[], int, int)}, but NaN as well for what strtod reports with ERANGE:
   * what is too large, and what is so small that it loses digits.
   */
  public static double scanDoubleInRange(byte[] array, int offset, int length) {
    return scanDouble(array, offset, length, false);
  }

  private static double scanDouble(byte[] array, int offset, int length, boolean anyRange) {
    double plain = PlainDouble.parse(array, offset, length);
    if (!Double.isNaN(plain)) {
      return plain;
    }
    int from = offset;
    int end = offset;
    while (end < offset + length && array[end] != 0) {
      end++;
    }
    if (end == offset) {
      return 0;
    }
    while (from < end && (array[from] == ' ' || array[from] >= '\t' && array[from] <= '\r')) {
      from++;
    }
    FloatText text = FloatText.parse(array, from, end - from);
    if (text == null) {
      return Double.NaN;
    }
    double sign = text.negative() ? -1.0 : 1.0;
    if (text.infinite()) {
      return sign * Double.POSITIVE_INFINITY;
    }
    long magnitude = text.significand().signum() == 0 ? 0 : text.decimalMagnitude();
    if (magnitude > 400) {
      return anyRange ? sign * Double.POSITIVE_INFINITY : Double.NaN;
    }
    if (magnitude < -400) {
      return anyRange ? sign * 0.0 : Double.NaN;
    }
    BigDecimal exact = text.toBigDecimal();
    double value = exact.doubleValue();
    return anyRange || isRepresented(exact, value) ? sign * value : Double.NaN;
  }

  /** True for a normal number, and for a smaller one that has lost no digit. */
  private static boolean isRepresented(BigDecimal exact, double value) {
    return value >= Double.MIN_NORMAL
        ? !Double.isInfinite(value)
        : new BigDecimal(value).compareTo(exact) == 0;
  }

  /** C's {@code %.17g}: how replies of type double print. */
  public static String doubleText(double value) {
    if (Double.isNaN(value)) {
      return "nan";
    }
    if (Double.isInfinite(value)) {
      return value > 0 ? "inf" : "-inf";
    }
    if (value == 0) {
      return 1 / value < 0 ? "-0" : "0";
    }
    if (PlainDouble.isPlain(value)) {
      byte[] text = new byte[PlainDouble.MAX_CHARS];
      return new String(text, 0, PlainDouble.write(value, text, 0), StandardCharsets.ISO_8859_1);
    }
    return seventeenDigits(new BigDecimal(value));
  }

  /** C's {@code %.17g} of a number that is not zero. */
  static String seventeenDigits(BigDecimal value) {
    BigDecimal rounded = value.round(SEVENTEEN_DIGITS).stripTrailingZeros();
    int exponent = rounded.precision() - rounded.scale() - 1;
    if (exponent >= -4 && exponent < 17) {
      return rounded.toPlainString();
    }
    return scientific(rounded, exponent);
  }

  private static String scientific(BigDecimal value, int exponent) {
    String digits = value.unscaledValue().abs().toString();
    StringBuilder out = new StringBuilder(24);
    if (value.signum() < 0) {
      out.append('-');
    }
    out.append(digits.charAt(0));
    if (digits.length() > 1) {
      out.append('.').append(digits, 1, digits.length());
    }
    out.append('e').append(exponent < 0 ? '-' : '+');
    int magnitude = Math.abs(exponent);
    if (magnitude < 10) {
      out.append('0');
    }
    return out.append(magnitude).toString();
  }

  /**
   * How a stored double prints (scores): as {@link #doubleText}, but integers up to half the range
   * of 64 bits in full.
   */
  public static String storedDoubleText(double value) {
    double half = (double) (Long.MAX_VALUE / 2);
    if (value != 0 && value >= -half && value <= half && value == (long) value) {
      return Long.toString((long) value);
    }
    return doubleText(value);
  }

  /** C's {@code %.<decimals>f} of a finite number. */
  public static String fixed(double value, int decimals) {
    boolean negative = value < 0 || value == 0 && 1 / value < 0;
    double size = Math.abs(value);
    long whole = (long) size;
    double rest = size - (double) whole;
    if (size >= 0x1p52
        || decimals < 1
        || decimals > 18
        || (rest != 0 && Math.getExponent(rest) < -10 - decimals)) {
      return (negative ? "-" : "")
          + new BigDecimal(size).setScale(decimals, RoundingMode.HALF_EVEN).toPlainString();
    }
    long fraction = rest == 0 ? 0 : PlainDouble.scaled(rest, decimals);
    boolean carries = fraction == POWERS_OF_TEN[decimals];
    byte[] text = new byte[2 * MAX_LONG_CHARS];
    text[0] = '-';
    int point = writeLong(carries ? whole + 1 : whole, text, negative ? 1 : 0);
    text[point] = '.';
    writeDigits(carries ? 0 : fraction, text, point + 1, point + 1 + decimals);
    return new String(text, 0, point + 1 + decimals, StandardCharsets.ISO_8859_1);
  }

  // ---- sizes

  /**
   * Bytes of a size as configuration spells it: digits and a unit of {@code b k kb m mb g gb} in
   * any case, {@code k} being 1000 and {@code kb} 1024. The result is unsigned and wraps as in
   * Redis.
   */
  public static OptionalLong parseBytes(String text) {
    int digits = 0;
    while (digits < text.length() && text.charAt(digits) >= '0' && text.charAt(digits) <= '9') {
      digits++;
    }
    long unit =
        switch (text.substring(digits).toLowerCase(java.util.Locale.ROOT)) {
          case "", "b" -> 1;
          case "k" -> 1000;
          case "kb" -> 1024;
          case "m" -> 1000 * 1000;
          case "mb" -> 1024 * 1024;
          case "g" -> 1000L * 1000 * 1000;
          case "gb" -> 1024L * 1024 * 1024;
          default -> -1;
        };
    if (unit < 0 || digits > 127) {
      return OptionalLong.empty();
    }
    BigInteger number = digits == 0 ? BigInteger.ZERO : new BigInteger(text.substring(0, digits));
    long value = number.bitLength() > 64 ? -1 : number.longValue();
    return OptionalLong.of(value * unit);
  }

  /** A size for people: {@code 512B}, {@code 1.50K}, {@code 2.00M} ... */
  public static String humanBytes(long bytes) {
    if (bytes < 1024) {
      return bytes + "B";
    }
    double scaled = bytes;
    for (char unit : new char[] {'K', 'M', 'G', 'T', 'P'}) {
      scaled /= 1024;
      if (unit == 'P' || bytes < 1L << 10 * ("KMGTP".indexOf(unit) + 2)) {
        return bytes >= 1L << 60 ? bytes + "B" : fixed(scaled, 2) + unit;
      }
    }
    throw new AssertionError("the last unit returns");
  }

  /**
   * A number as C's atoi reads it: the digits at the start count, anything else is 0. What is too
   * large becomes the largest.
   */
  public static long leadingLong(String text) {
    int end = !text.isEmpty() && (text.charAt(0) == '-' || text.charAt(0) == '+') ? 1 : 0;
    int start = end;
    while (end < text.length() && text.charAt(end) >= '0' && text.charAt(end) <= '9') {
      end++;
    }
    long limit = text.startsWith("-") ? Long.MIN_VALUE : Long.MAX_VALUE;
    return end == start ? 0 : longOr(text.substring(0, end), limit);
  }

  /** Accepts what {@link Long#parseLong} does, which is more than a command's argument may be. */
  public static long longOr(String text, long otherwise) {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException malformed) {
      return otherwise;
    }
  }
}
