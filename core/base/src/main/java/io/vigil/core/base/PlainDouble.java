package io.vigil.core.base;

/**
 * Converts everyday doubles to and from text without an exponent, exactly and without allocating.
 * {@link Numbers} handles the others with big integers.
 */
public final class PlainDouble {
  /** The most that {@link #write} touches. */
  public static final int MAX_CHARS = 24;

  private static final int DIGITS = 17;
  private static final int LEAST_EXPONENT = -4;
  private static final int FRACTION_BITS = 52;
  private static final long HIDDEN_BIT = 1L << FRACTION_BITS;
  private static final int MAX_DECIMALS = 22;

  /** From the least exponent on. The fractions are rounded up, and the others are exact. */
  private static final double[] POWERS_OF_TEN = {
    1e-4, 1e-3, 1e-2, 1e-1, 1e0, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12,
    1e13, 1e14, 1e15, 1e16, 1e17, 1e18, 1e19, 1e20, 1e21, 1e22
  };

  private static final long[] POWERS_OF_FIVE = Numbers.powers(5, MAX_DECIMALS);

  private PlainDouble() {}

  /** True if C's {@code %.17g} prints the value without an exponent, and it is not -0. */
  public static boolean isPlain(double value) {
    double size = Math.abs(value);
    return (size >= 1e-4 && size < 1e17) || Double.doubleToRawLongBits(value) == 0;
  }

  /** Writes {@code %.17g} of a {@linkplain #isPlain plain} value; returns the index after it. */
  public static int write(double value, byte[] target, int from) {
    long whole = (long) value;
    if (whole == value) {
      return Numbers.writeLong(whole, target, from);
    }
    double size = Math.abs(value);
    int exponent = (Math.getExponent(size) * 1233) >> 12; // times log10(2)
    exponent += size >= POWERS_OF_TEN[exponent + 1 - LEAST_EXPONENT] ? 1 : 0;
    int decimals = DIGITS - 1 - exponent;
    target[from] = '-';
    int point = Numbers.writeLong(Math.abs(whole), target, value < 0 ? from + 1 : from);
    target[point] = '.';
    int end = point + 1 + decimals;
    long fraction =
        scaled(size, decimals) - Math.abs(whole) * (POWERS_OF_FIVE[decimals] << decimals);
    Numbers.writeDigits(fraction, target, point + 1, end);
    // Seventeen digits identify a double, so some decimal is not zero.
    while (target[end - 1] == '0') {
      end--;
    }
    return end;
  }

  /**
   * The value times ten to the {@code decimals}, rounded half to even. At most 62 bits may be
   * dropped.
   */
  static long scaled(double size, int decimals) {
    long mantissa = mantissa(size);
    long low = mantissa * POWERS_OF_FIVE[decimals];
    int shift = FRACTION_BITS - Math.getExponent(size) - decimals;
    if (shift == 0) {
      return low;
    }
    long floor =
        (Math.multiplyHigh(mantissa, POWERS_OF_FIVE[decimals]) << -shift) | (low >>> shift);
    long rest = low & ((1L << shift) - 1);
    return floor + ((rest + (1L << (shift - 1)) - 1 + (floor & 1)) >>> shift);
  }

  private static long mantissa(double size) {
    return (Double.doubleToRawLongBits(size) & (HIDDEN_BIT - 1)) | HIDDEN_BIT;
  }

  /** Parses up to 18 digits with at most one point. NaN means that another parser must decide. */
  public static double parse(byte[] array, int offset, int length) {
    int end = offset + length;
    boolean negative = length > 0 && array[offset] == '-';
    int first = negative ? offset + 1 : offset;
    long digits = 0;
    int point = -1;
    for (int at = first; at < end; at++) {
      int digit = array[at] - '0';
      if (digit >= 0 && digit <= 9 && digits < 100_000_000_000_000_000L) {
        digits = digits * 10 + digit;
      } else if (array[at] == '.' && point < 0) {
        point = at;
      } else {
        return Double.NaN;
      }
    }
    int decimals = point < 0 ? 0 : end - point - 1;
    boolean anyDigit = end - first > (point < 0 ? 0 : 1);
    if (!anyDigit || decimals > MAX_DECIMALS) {
      return Double.NaN;
    }
    double value = decimals == 0 ? (double) digits : quotient(digits, decimals);
    return negative ? -value : value;
  }

  /**
   * Two exact doubles give the nearest quotient (W. D. Clinger, How to read floating point numbers
   * accurately, 1990). With more digits it may be off by one, which the remainder shows.
   */
  private static double quotient(long digits, int decimals) {
    double guess = (double) digits / POWERS_OF_TEN[decimals - LEAST_EXPONENT];
    if (digits < 2 * HIDDEN_BIT) {
      return guess;
    }
    long mantissa = mantissa(guess);
    int shift = FRACTION_BITS - Math.getExponent(guess) - decimals;
    if (shift < 0 || mantissa <= HIDDEN_BIT + 1) {
      return Double.NaN;
    }
    long divisor = POWERS_OF_FIVE[decimals];
    // Both terms may overflow, but their difference is small. An odd divisor leaves no tie.
    long twice = 2 * ((digits << shift) - mantissa * divisor);
    long step = ((divisor - twice) >>> 63) - ((divisor + twice) >>> 63);
    return Double.longBitsToDouble(Double.doubleToRawLongBits(guess) + step);
  }
}
