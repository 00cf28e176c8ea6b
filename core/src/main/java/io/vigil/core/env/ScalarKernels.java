package io.vigil.core.env;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Defines the order of summation: eight lanes, added pairwise. There is no fused multiply-add,
 * which some CPUs lack.
 */
final class ScalarKernels implements Kernels {
  private static final VarHandle FLOAT =
      MethodHandles.byteArrayViewVarHandle(float[].class, ByteOrder.LITTLE_ENDIAN);

  @Override
  public float dot(byte[] a, int aAt, byte[] b, int bAt, int bytes) {
    return sum(false, a, aAt, b, bAt, bytes);
  }

  @Override
  public float squaredDistance(byte[] a, int aAt, byte[] b, int bAt, int bytes) {
    return sum(true, a, aAt, b, bAt, bytes);
  }

  private static float sum(boolean l2, byte[] a, int aAt, byte[] b, int bAt, int bytes) {
    int whole = bytes & -STRIDE_BYTES;
    float rest = 0;
    for (int i = whole; i < bytes; i += Float.BYTES) {
      rest += term(l2, a, aAt + i, b, bAt + i);
    }
    return fourLanes(l2, a, aAt, b, bAt, whole)
        + fourLanes(l2, a, aAt + 16, b, bAt + 16, whole)
        + rest;
  }

  private static float fourLanes(boolean l2, byte[] a, int aAt, byte[] b, int bAt, int bytes) {
    float s0 = 0;
    float s1 = 0;
    float s2 = 0;
    float s3 = 0;
    for (int i = 0; i < bytes; i += STRIDE_BYTES) {
      s0 += term(l2, a, aAt + i, b, bAt + i);
      s1 += term(l2, a, aAt + i + 4, b, bAt + i + 4);
      s2 += term(l2, a, aAt + i + 8, b, bAt + i + 8);
      s3 += term(l2, a, aAt + i + 12, b, bAt + i + 12);
    }
    return (s0 + s1) + (s2 + s3);
  }

  private static float term(boolean l2, byte[] a, int aAt, byte[] b, int bAt) {
    float x = (float) FLOAT.get(a, aAt);
    float y = (float) FLOAT.get(b, bAt);
    return l2 ? (x - y) * (x - y) : x * y;
  }

  @Override
  public int dotBytes(byte[] a, int aAt, byte[] b, int bAt, int bytes) {
    int sum = 0;
    for (int i = 0; i < bytes; i++) {
      sum += a[aAt + i] * b[bAt + i];
    }
    return sum;
  }
}
