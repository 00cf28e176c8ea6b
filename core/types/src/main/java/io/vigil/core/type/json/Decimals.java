package io.vigil.core.type.json;

import io.vigil.core.base.Numbers;
import io.vigil.core.base.ShortestDecimal;
import java.math.BigDecimal;
import java.math.MathContext;

/** Prints floating-point numbers with the fewest digits that identify them, as RedisJSON does. */
final class Decimals {
  /** The largest power of ten that a double holds exactly. */
  static final int LARGEST_EXACT_POWER = 22;

  private static final double[] POWERS = {
    1e0, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16,
    1e17, 1e18, 1e19, 1e20, 1e21, 1e22
  };

  private Decimals() {}

  static double powerOfTen(int exponent) {
    return POWERS[exponent];
  }

  static void print(double value, Buffer out) {
    if (value == 0) {
      out.ascii(1 / value < 0 ? "-0.0" : "0.0");
      return;
    }
    BigDecimal decimal = new BigDecimal(ShortestDecimal.ofDouble(value));
    if (Math.abs(value) < Double.MIN_NORMAL) {
      // Java prints at least two digits, even where one is enough.
      BigDecimal oneDigit = decimal.round(new MathContext(1));
      decimal = oneDigit.doubleValue() == value ? oneDigit : decimal;
    }
    print(decimal.scaleByPowerOfTen(decimal.scale()).longValue(), decimal.scale(), out);
  }

  /** Prints {@code digits / 10^scale}: plain from 1e-5 to below 1e16, else with an exponent. */
  static void print(long digits, int scale, Buffer out) {
    if (digits == 0) {
      out.ascii("0.0");
      return;
    }
    if (digits < 0) {
      out.put('-');
    }
    long significant = Math.abs(digits);
    int point = Numbers.longLength(significant) - scale;
    while (significant % 10 == 0) {
      significant /= 10;
    }
    byte[] text = Numbers.longBytes(significant);
    if (point > 16 || point < -4) {
      out.put(text[0]);
      if (text.length > 1) {
        out.put('.');
        out.put(text, 1, text.length - 1);
      }
      out.put('e');
      out.decimal(point - 1);
    } else if (point <= 0) {
      out.ascii("0.");
      zeros(-point, out);
      out.put(text);
    } else if (point >= text.length) {
      out.put(text);
      zeros(point - text.length, out);
      out.ascii(".0");
    } else {
      out.put(text, 0, point);
      out.put('.');
      out.put(text, point, text.length - point);
    }
  }

  private static void zeros(int count, Buffer out) {
    for (int i = 0; i < count; i++) {
      out.put('0');
    }
  }
}
