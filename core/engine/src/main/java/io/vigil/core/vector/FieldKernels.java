package io.vigil.core.vector;

import io.vigil.core.base.HalfFloat;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Dot products and squared distances for the field types other than FLOAT32. The order of summation
 * decides a graph's links, so it must stay the same in all releases.
 */
final class FieldKernels {
  private static final VarHandle SHORT =
      MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle DOUBLE =
      MethodHandles.byteArrayViewVarHandle(double[].class, ByteOrder.LITTLE_ENDIAN);

  private FieldKernels() {}

  static double sum(
      Encoding type, boolean squared, byte[] a, int aAt, byte[] b, int bAt, int bytes) {
    if (type == Encoding.INT8 || type == Encoding.UINT8) {
      return integers(type == Encoding.INT8 ? -1 : 0xff, squared, a, aAt, b, bAt, bytes);
    }
    // Two sums, so that an addition need not wait for the one before it.
    double even = 0;
    double odd = 0;
    int width = type.componentBytes(1);
    for (int i = 0; i < bytes; i += width) {
      double x = real(type, a, aAt + i);
      double y = real(type, b, bAt + i);
      double next = even + (squared ? (x - y) * (x - y) : x * y);
      even = odd;
      odd = next;
    }
    return even + odd;
  }

  private static double real(Encoding type, byte[] bytes, int at) {
    if (type == Encoding.FLOAT64) {
      return (double) DOUBLE.get(bytes, at);
    }
    short half = (short) SHORT.get(bytes, at);
    return type == Encoding.FLOAT16 ? HalfFloat.toFloat(half) : Float.intBitsToFloat(half << 16);
  }

  /** 32,768 squares of 255 still fit. */
  private static int integers(
      int mask, boolean squared, byte[] a, int aAt, byte[] b, int bAt, int bytes) {
    int sum = 0;
    for (int i = 0; i < bytes; i++) {
      int x = a[aAt + i] & mask;
      int y = b[bAt + i] & mask;
      sum += squared ? (x - y) * (x - y) : x * y;
    }
    return sum;
  }
}
