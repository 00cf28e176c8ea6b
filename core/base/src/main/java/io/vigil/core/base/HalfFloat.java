package io.vigil.core.base;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;

/** Conversions of IEEE 754 half-precision numbers, which Java 17 lacks. */
public final class HalfFloat {
  private static final int SIGN = 0x8000;
  private static final int INFINITY = 0x7c00;
  private static final int QUIET_NAN = 0x7e00;
  private static final int MIN_NORMAL = 0x0400;

  /** How many more bits a float's fraction has. */
  private static final int SHIFT = 13;

  /** The difference of the exponents' biases, in a float's layout. */
  private static final int BIAS = (127 - 15) << 23;

  /** The JDK's conversion, which is one instruction; null before Java 20. */
  private static final MethodHandle INTRINSIC = findIntrinsic();

  private HalfFloat() {}

  private static MethodHandle findIntrinsic() {
    try {
      return MethodHandles.publicLookup()
          .findStatic(
              Float.class, "float16ToFloat", MethodType.methodType(float.class, short.class));
    } catch (NoSuchMethodException | IllegalAccessException olderJava) {
      return null;
    }
  }

  public static float toFloat(short half) {
    try {
      return INTRINSIC == null ? widen(half) : (float) INTRINSIC.invokeExact(half);
    } catch (Throwable impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  static float widen(short half) {
    int magnitude = half & (SIGN - 1);
    int bits = (magnitude << SHIFT) + BIAS;
    if (magnitude < MIN_NORMAL) {
      bits = Float.floatToRawIntBits(magnitude * 0x1p-24f);
    } else if (magnitude >= INFINITY) {
      bits += BIAS;
    }
    return Float.intBitsToFloat(((half & SIGN) << 16) | bits);
  }

  /** Rounds to the nearest half-precision number, and a tie to the even one. */
  public static short of(float value) {
    int sign = (Float.floatToRawIntBits(value) >>> 16) & SIGN;
    float magnitude = Math.abs(value);
    int bits = Float.floatToRawIntBits(magnitude);
    if (Float.isNaN(value)) {
      return (short) (sign | QUIET_NAN | ((bits >> SHIFT) & (MIN_NORMAL - 1)));
    }
    if (magnitude < 0x1p-14f) {
      return (short) (sign | (int) Math.rint(magnitude * 0x1p24));
    }
    int rounded = (int) Math.rint((bits - BIAS) / (double) (1 << SHIFT));
    return (short) (sign | Math.min(rounded, INFINITY));
  }
}
