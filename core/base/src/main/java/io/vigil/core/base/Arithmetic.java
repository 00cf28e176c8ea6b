package io.vigil.core.base;

/** The functions of {@link Math} that Java 17 lacks, with the same results. */
public final class Arithmetic {
  private Arithmetic() {}

  public static int clamp(long value, int min, int max) {
    return (int) clamp(value, (long) min, (long) max);
  }

  public static long clamp(long value, long min, long max) {
    requireRange(min <= max);
    return Math.max(min, Math.min(value, max));
  }

  public static double clamp(double value, double min, double max) {
    requireRange(min <= max);
    return Math.max(min, Math.min(value, max));
  }

  private static void requireRange(boolean ordered) {
    if (!ordered) {
      throw new IllegalArgumentException("The minimum exceeds the maximum");
    }
  }

  public static int ceilDiv(int dividend, int divisor) {
    return Math.floorDiv(dividend, divisor) + (dividend % divisor == 0 ? 0 : 1);
  }

  public static long ceilDiv(long dividend, long divisor) {
    return Math.floorDiv(dividend, divisor) + (dividend % divisor == 0 ? 0 : 1);
  }

  public static long unsignedMultiplyHigh(long a, long b) {
    // A negative factor stands for itself plus 2^64, which adds the other factor to the high half.
    return Math.multiplyHigh(a, b) + (((a >> 63) & b) + ((b >> 63) & a));
  }
}
