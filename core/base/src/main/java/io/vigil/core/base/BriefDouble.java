package io.vigil.core.base;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;

/**
 * A double as Redis prints it since 7.2: with few digits, which read back give the same double. The
 * method is Grisu2 (Florian Loitsch, "Printing Floating-Point Numbers Quickly and Accurately with
 * Integers", 2010). In one of some hundred cases it finds a digit more than needed, or not the
 * nearest last digit; so does this, since what is stored as a double must come out as it went in.
 *
 * <pre>
 *   lower   value   upper     each times a power of ten, so that the exponent lies between -60 and -32
 *     |-------|-------|       digits of upper are taken until what is left leads between both ends,
 *         &lt;---delta---&gt;       then the last digit is lowered towards the value
 * </pre>
 */
public final class BriefDouble {
  private static final int MAX_DIGITS = 18;
  private static final int FRACTION_BITS = 52;
  private static final long HIDDEN_BIT = 1L << FRACTION_BITS;
  private static final int EXPONENT_BIAS = 1023 + FRACTION_BITS;

  private static final int FIRST_POWER = -348;
  private static final int POWER_STEP = 8;
  private static final int POWERS = 87;
  private static final int LEAST_EXPONENT = -60;
  private static final int GREATEST_EXPONENT = -32;
  private static final double LOG_OF_2 = 0.30102999566398114;

  /** Powers of ten: 64 bits each, of which the highest is set, and a binary exponent. */
  private static final long[] POWER_BITS = new long[POWERS];

  private static final int[] POWER_EXPONENTS = new int[POWERS];

  static {
    for (int i = 0; i < POWERS; i++) {
      setPower(i, FIRST_POWER + i * POWER_STEP);
    }
  }

  private final byte[] digits = new byte[MAX_DIGITS];
  private int count;

  /** The value is the digits times ten to this. */
  private int scale;

  private BriefDouble() {}

  private static void setPower(int index, int power) {
    BigInteger ten = BigInteger.TEN.pow(Math.abs(power));
    int shift = 0;
    BigInteger bits = ten;
    if (power < 0) {
      shift = ten.bitLength() + 70;
      bits = BigInteger.ONE.shiftLeft(shift).divide(ten);
    }
    int surplus = bits.bitLength() - Long.SIZE;
    if (surplus > 0) {
      bits = bits.add(BigInteger.ONE.shiftLeft(surplus - 1)).shiftRight(surplus);
    } else {
      bits = bits.shiftLeft(-surplus);
    }
    POWER_BITS[index] = bits.longValue();
    POWER_EXPONENTS[index] = surplus - shift;
  }

  /** The text of a double. */
  public static String text(double value) {
    if (Double.isNaN(value)) {
      return "nan";
    }
    String sign = Double.doubleToRawLongBits(value) < 0 ? "-" : "";
    if (Double.isInfinite(value)) {
      return sign + "inf";
    }
    if (value == 0) {
      return sign + "0";
    }
    BriefDouble brief = new BriefDouble();
    brief.take(Math.abs(value));
    return sign + brief.spell();
  }

  // ---- Digits ----

  private void take(double value) {
    long raw = Double.doubleToRawLongBits(value);
    int biased = (int) (raw >>> FRACTION_BITS);
    long fraction = raw & HIDDEN_BIT - 1;
    long bits = biased == 0 ? fraction : fraction | HIDDEN_BIT;
    int exponent = (biased == 0 ? 1 : biased) - EXPONENT_BIAS;

    long upper = 2 * bits + 1;
    int shift = Long.numberOfLeadingZeros(upper);
    int common = exponent - 1 - shift;
    upper <<= shift;
    int closer = bits == HIDDEN_BIT ? 2 : 1;
    long lower = (bits << closer) - 1 << exponent - closer - common;
    long middle = bits << exponent - common;

    int power = powerFor(common);
    int one = -(common + POWER_EXPONENTS[power] + Long.SIZE);
    scale = -(FIRST_POWER + power * POWER_STEP);
    // Each product may be off by one in its last place: the ends are drawn in by that.
    long top = times(upper, power) - 1;
    long bottom = times(lower, power) + 1;
    generate(top, top - bottom, top - times(middle, power), one);
  }

  /** The power of ten that brings a binary exponent into the range. */
  private static int powerFor(int exponent) {
    int guess = (int) (-(exponent + POWERS) * LOG_OF_2);
    int index = (guess - FIRST_POWER) / POWER_STEP;
    while (true) {
      int product = exponent + POWER_EXPONENTS[index] + Long.SIZE;
      if (product < LEAST_EXPONENT) {
        index++;
      } else if (product > GREATEST_EXPONENT) {
        index--;
      } else {
        return index;
      }
    }
  }

  /** The upper half of the product, rounded. */
  private static long times(long bits, int power) {
    long factor = POWER_BITS[power];
    return Arithmetic.unsignedMultiplyHigh(bits, factor) + (bits * factor >>> 63);
  }

  /**
   * @param top where digits are taken from, in units of 2^-{@code one}
   * @param delta how far below it the lower end is
   * @param toValue how far below it the value is
   */
  private void generate(long top, long delta, long toValue, int one) {
    long whole = top >>> one;
    long rest = top & (1L << one) - 1;
    long unit = 1_000_000_000;
    for (int left = 9; left >= 0; left--) {
      addDigit((int) (whole / unit));
      whole %= unit;
      long remainder = (whole << one) + rest;
      if (Long.compareUnsigned(remainder, delta) <= 0) {
        scale += left;
        lowerLast(delta, remainder, unit << one, toValue);
        return;
      }
      unit /= 10;
    }
    long widened = delta;
    long distance = toValue;
    do {
      rest *= 10;
      widened *= 10;
      distance *= 10;
      scale--;
      addDigit((int) (rest >>> one));
      rest &= (1L << one) - 1;
    } while (Long.compareUnsigned(rest, widened) >= 0);
    lowerLast(widened, rest, 1L << one, distance);
  }

  private void addDigit(int digit) {
    if (digit != 0 || count > 0) {
      digits[count++] = (byte) ('0' + digit);
    }
  }

  /** Brings the last digit nearer to the value, as long as it stays above the lower end. */
  private void lowerLast(long delta, long remainder, long unit, long toValue) {
    long at = remainder;
    while (Long.compareUnsigned(at, toValue) < 0
        && Long.compareUnsigned(delta - at, unit) >= 0
        && (Long.compareUnsigned(at + unit, toValue) < 0
            || Long.compareUnsigned(toValue - at, at + unit - toValue) > 0)) {
      digits[count - 1]--;
      at += unit;
    }
  }

  // ---- Text ----

  private String spell() {
    String text = new String(digits, 0, count, StandardCharsets.ISO_8859_1);
    int exponent = scale + count - 1;
    if (scale >= 0 && exponent < count + 7) {
      return text + "0".repeat(scale);
    }
    if (scale < 0 && (scale > -7 || Math.abs(exponent) < 4)) {
      int point = count + scale;
      return point > 0
          ? text.substring(0, point) + "." + text.substring(point)
          : "0." + "0".repeat(-point) + text;
    }
    String tail = count > 1 ? "." + text.substring(1) : "";
    return text.charAt(0) + tail + "e" + (exponent < 0 ? "-" : "+") + Math.abs(exponent);
  }
}
