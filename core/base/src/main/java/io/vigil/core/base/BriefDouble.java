package io.vigil.core.base;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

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
  public static final int MAX_CHARS = 32;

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

  /** The digits are written to {@code text} from {@code start} on, and spelled out in place. */
  private final byte[] text;

  private final int start;
  private int count;

  /** The value is the digits times ten to this. */
  private int scale;

  private BriefDouble(byte[] text, int start) {
    this.text = text;
    this.start = start;
  }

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
    if (Double.isInfinite(value)) {
      return value < 0 ? "-inf" : "inf";
    }
    byte[] text = new byte[MAX_CHARS];
    return new String(text, 0, write(value, text, 0), StandardCharsets.ISO_8859_1);
  }

  /** Writes a finite value where there is room for {@link #MAX_CHARS}, and returns the end. */
  public static int write(double value, byte[] text, int at) {
    int start = at;
    if (Double.doubleToRawLongBits(value) < 0) {
      text[start++] = '-';
    }
    if (value == 0) {
      text[start] = '0';
      return start + 1;
    }
    BriefDouble brief = new BriefDouble(text, start);
    brief.take(Math.abs(value));
    return brief.spell();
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
    int end = Numbers.writeLong(whole, text, start);
    count = end - start;
    if (Long.compareUnsigned(rest, delta) <= 0) {
      // The last digits of the whole part are not needed, as long as they are worth at most delta.
      long spare = delta - rest >>> one;
      long dropped = 0;
      long unit = 1;
      while (count > 1 && dropped + (text[start + count - 1] - '0') * unit <= spare) {
        dropped += (text[start + --count] - '0') * unit;
        unit *= 10;
        scale++;
      }
      lowerLast(delta, (dropped << one) + rest, unit << one, toValue);
      return;
    }
    long widened = delta;
    long distance = toValue;
    do {
      rest *= 10;
      widened *= 10;
      distance *= 10;
      text[end++] = (byte) ('0' + (rest >>> one));
      rest &= (1L << one) - 1;
    } while (Long.compareUnsigned(rest, widened) >= 0);
    scale -= end - start - count;
    count = end - start;
    lowerLast(widened, rest, 1L << one, distance);
  }

  /** Brings the last digit nearer to the value, as long as it stays above the lower end. */
  private void lowerLast(long delta, long remainder, long unit, long toValue) {
    long at = remainder;
    while (Long.compareUnsigned(at, toValue) < 0
        && Long.compareUnsigned(delta - at, unit) >= 0
        && (Long.compareUnsigned(at + unit, toValue) < 0
            || Long.compareUnsigned(toValue - at, at + unit - toValue) > 0)) {
      text[start + count - 1]--;
      at += unit;
    }
  }

  // ---- Text ----

  /** Returns the end of the text. */
  private int spell() {
    int exponent = scale + count - 1;
    if (scale >= 0 && exponent < count + 7) {
      insertZeros(count, scale);
      return start + count;
    }
    if (scale < 0 && (scale > -7 || Math.abs(exponent) < 4)) {
      insertZeros(0, Math.max(0, -exponent));
      insertPoint(count + scale);
      return start + count;
    }
    if (count > 1) {
      insertPoint(1);
    }
    text[start + count] = 'e';
    text[start + count + 1] = (byte) (exponent < 0 ? '-' : '+');
    return Numbers.writeLong(Math.abs(exponent), text, start + count + 2);
  }

  private void insertZeros(int index, int zeros) {
    if (zeros > 0) {
      System.arraycopy(text, start + index, text, start + index + zeros, count - index);
      Arrays.fill(text, start + index, start + index + zeros, (byte) '0');
      count += zeros;
    }
  }

  private void insertPoint(int index) {
    System.arraycopy(text, start + index, text, start + index + 1, count - index);
    text[start + index] = '.';
    count++;
  }
}
