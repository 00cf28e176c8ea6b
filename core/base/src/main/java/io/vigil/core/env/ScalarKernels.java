package io.vigil.core.env;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Defines the order of summation: eight lanes, added pairwise. There is no fused multiply-add,
 * which some CPUs lack.
 */
final class ScalarKernels implements Kernels {
  private static final VarHandle FLOAT =
      MethodHandles.byteArrayViewVarHandle(float[].class, ByteOrder.LITTLE_ENDIAN);

  private final float[] left;
  private final float[] right;

  /** Without buffers, it has no state. */
  ScalarKernels(int bufferFloats) {
    left = new float[bufferFloats];
    right = new float[bufferFloats];
  }

  @Override
  public float dot(byte[] a, int aAt, byte[] b, int bAt, int bytes) {
    return sum(false, a, aAt, b, bAt, bytes);
  }

  @Override
  public float squaredDistance(byte[] a, int aAt, byte[] b, int bAt, int bytes) {
    return sum(true, a, aAt, b, bAt, bytes);
  }

  private float sum(boolean squared, byte[] a, int aAt, byte[] b, int bAt, int bytes) {
    int whole = bytes & -STRIDE_BYTES;
    float rest = 0;
    for (int i = whole; i < bytes; i += Float.BYTES) {
      float x = (float) FLOAT.get(a, aAt + i);
      float y = (float) FLOAT.get(b, bAt + i);
      rest += squared ? (x - y) * (x - y) : x * y;
    }
    if (whole == 0) {
      return rest;
    }
    int count = whole / Float.BYTES;
    float[] x = floats(a, aAt, count, left);
    float[] y = floats(b, bAt, count, right);
    if (squared) {
      for (int i = 0; i < count; i++) {
        x[i] -= y[i];
      }
      y = x;
    }
    return fourLanes(x, y, 0, count) + fourLanes(x, y, 4, count) + rest;
  }

  /** Until the code is optimized, one bulk copy is ten times faster than reading in place. */
  private static float[] floats(byte[] bytes, int at, int count, float[] buffer) {
    float[] floats = count <= buffer.length ? buffer : new float[count];
    ByteBuffer.wrap(bytes, at, count * Float.BYTES)
        .order(ByteOrder.LITTLE_ENDIAN)
        .asFloatBuffer()
        .get(0, floats, 0, count);
    return floats;
  }

  private static float fourLanes(float[] x, float[] y, int first, int count) {
    float s0 = 0;
    float s1 = 0;
    float s2 = 0;
    float s3 = 0;
    for (int i = first; i < count; i += LANES) {
      s0 += x[i] * y[i];
      s1 += x[i + 1] * y[i + 1];
      s2 += x[i + 2] * y[i + 2];
      s3 += x[i + 3] * y[i + 3];
    }
    return (s0 + s1) + (s2 + s3);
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
