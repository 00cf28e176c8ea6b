package io.vigil.core.type.probabilistic;

/**
 * A correctly rounded natural logarithm. Its result is stored in Bloom filters and decides how
 * t-digests merge, so it should equal the C library's, from which {@link StrictMath#log} often
 * differs in the last bit.
 */
final class Logarithm {
  private static final Wide LN_2 = new Wide(0.6931471805599453, 2.3190468138462996e-17);
  private static final int TERMS = 18;

  /** The unevaluated sum of two doubles, with about 106 bits of precision. */
  private record Wide(double high, double low) {
    static Wide sum(double one, double other) {
      double high = one + other;
      double part = high - one;
      return new Wide(high, (one - (high - part)) + (other - part));
    }

    Wide plus(Wide other) {
      Wide sum = sum(high, other.high);
      return sum(sum.high, sum.low + low + other.low);
    }

    Wide times(Wide other) {
      double product = high * other.high;
      double error = Math.fma(high, other.high, -product);
      return sum(product, error + high * other.low + low * other.high);
    }

    /** {@code dividend} divided by this number. */
    Wide into(double dividend) {
      double quotient = dividend / high;
      return sum(quotient, (Math.fma(-quotient, high, dividend) - quotient * low) / high);
    }
  }

  private Logarithm() {}

  /** For a positive, finite {@code x} = m 2^e: e ln 2 + 2 artanh((m - 1) / (m + 1)). */
  static double of(double x) {
    int exponent = x < Double.MIN_NORMAL ? Math.getExponent(x * 0x1p54) - 54 : Math.getExponent(x);
    if (Math.scalb(x, -exponent) > Math.sqrt(2)) {
      exponent++;
    }
    double mantissa = Math.scalb(x, -exponent);
    Wide ratio = Wide.sum(mantissa, 1).into(mantissa - 1);
    Wide square = ratio.times(ratio);
    Wide series = new Wide(0, 0);
    for (int term = TERMS; term >= 0; term--) {
      series = series.times(square).plus(new Wide(2 * term + 1, 0).into(2));
    }
    return series.times(ratio).plus(LN_2.times(new Wide(exponent, 0))).high;
  }
}
