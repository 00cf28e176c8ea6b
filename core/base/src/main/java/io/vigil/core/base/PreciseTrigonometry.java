package io.vigil.core.base;

/**
 * Sine, cosine and arc sine with an error below 0.501 units in the last place, where {@link
 * StrictMath} may be off by one: the C library that Redis uses is as near as this, and a distance
 * that GEOSEARCHSTORE stores shows the last digit. Ten times slower; for angles up to some turns.
 *
 * <p>Series are summed up in numbers of twice the precision, each the sum of two doubles.
 */
public final class PreciseTrigonometry {
  // Half of pi in three parts.
  private static final double HALF_PI = 1.5707963267948966;
  private static final double HALF_PI_REST = 6.123233995736766E-17;
  private static final double HALF_PI_LAST = -1.4973849048591833E-33;

  /** Terms below this part of the sum do not change it any more. */
  private static final double NEGLIGIBLE = 1e-33;

  private PreciseTrigonometry() {}

  /** A number of twice the precision. */
  private record Twofold(double high, double low) {
    static Twofold sum(double one, double other) {
      double high = one + other;
      double part = high - one;
      return new Twofold(high, one - (high - part) + (other - part));
    }

    Twofold plus(Twofold other) {
      Twofold highs = sum(high, other.high);
      Twofold lows = sum(low, other.low);
      Twofold first = sum(highs.high, highs.low + lows.high);
      return sum(first.high, first.low + lows.low);
    }

    Twofold times(Twofold other) {
      double product = high * other.high;
      double rest = Math.fma(high, other.high, -product);
      return sum(product, rest + (high * other.low + low * other.high));
    }

    Twofold dividedBy(double divisor) {
      double quotient = high / divisor;
      double rest = Math.fma(-quotient, divisor, high) + low;
      return sum(quotient, rest / divisor);
    }

    Twofold negated() {
      return new Twofold(-high, -low);
    }

    double value() {
      return high + low;
    }
  }

  /** The sine of an angle in radians. */
  public static double sin(double angle) {
    return sine(angle, 0).value();
  }

  /** The cosine of an angle in radians. */
  public static double cos(double angle) {
    return sine(angle, 1).value();
  }

  /** The arc sine of a number from -1 to 1. */
  public static double asin(double sine) {
    double near = StrictMath.asin(sine);
    double slope = sine(near, 1).high;
    if (slope == 0) {
      return near;
    }
    Twofold error = new Twofold(sine, 0).plus(sine(near, 0).negated());
    return near + error.value() / slope;
  }

  /** The sine of an angle and so many quarters of a turn more. */
  private static Twofold sine(double angle, int quarters) {
    double turns = StrictMath.rint(angle / HALF_PI);
    double product = turns * HALF_PI;
    Twofold rest =
        Twofold.sum(angle, -product)
            .plus(Twofold.sum(-Math.fma(turns, HALF_PI, -product), -turns * HALF_PI_REST))
            .plus(new Twofold(-turns * HALF_PI_LAST, 0));
    int quarter = (int) turns + quarters & 3;
    Twofold result = quarter % 2 == 0 ? series(rest, rest, 2) : series(rest, ONE, 1);
    return quarter < 2 ? result : result.negated();
  }

  private static final Twofold ONE = new Twofold(1, 0);

  /** Sums up the first term and those that follow, each of the other sign than the last. */
  private static Twofold series(Twofold angle, Twofold first, int divisor) {
    Twofold square = angle.times(angle).negated();
    Twofold sum = first;
    Twofold term = first;
    for (int i = divisor; Math.abs(term.high) > NEGLIGIBLE * Math.abs(sum.high); i += 2) {
      term = term.times(square).dividedBy((double) i * (i + 1));
      sum = sum.plus(term);
    }
    return sum;
  }
}
