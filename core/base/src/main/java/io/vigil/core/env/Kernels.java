package io.vigil.core.env;

/**
 * The inner loops of vector distances, over {@code bytes} bytes of two arrays. Floats are
 * little-endian. Replicas build their own graphs, so every implementation must return the same bits
 * as {@link #SCALAR}.
 */
public interface Kernels {
  Kernels SCALAR = new ScalarKernels(0);

  /** Floats are summed in lanes over whole strides. The sum of the rest is added last. */
  int LANES = 8;

  int STRIDE_BYTES = LANES * Float.BYTES;
  int BATCH = 4;

  /** As {@link #SCALAR} for one thread, which lets it reuse its buffers. */
  static Kernels newScalar() {
    return new ScalarKernels(1024);
  }

  float dot(byte[] a, int aAt, byte[] b, int bAt, int bytes);

  float squaredDistance(byte[] a, int aAt, byte[] b, int bAt, int bytes);

  /**
   * The dot products or squared distances between one vector and {@link #BATCH} others. Memory
   * delivers several vectors side by side faster than one after the other.
   *
   * @param sums {@code BATCH * LANES} floats of working space, which begin with the results
   */
  default void batch(
      boolean squared, byte[] a, int aAt, byte[][] b, int[] bAt, int bytes, float[] sums) {
    for (int i = 0; i < BATCH; i++) {
      sums[i] =
          squared ? squaredDistance(a, aAt, b[i], bAt[i], bytes) : dot(a, aAt, b[i], bAt[i], bytes);
    }
  }

  /** The dot product of signed bytes. */
  int dotBytes(byte[] a, int aAt, byte[] b, int bAt, int bytes);
}
