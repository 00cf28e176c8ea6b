package io.vigil.core.env;

/**
 * The inner loops of vector distances, over {@code bytes} bytes of two arrays. Floats are
 * little-endian. Replicas build their own graphs, so every implementation must return the same bits
 * as {@link #SCALAR}.
 */
public interface Kernels {
  Kernels SCALAR = new ScalarKernels();

  /** Floats are summed in lanes over whole strides. The sum of the rest is added last. */
  int STRIDE_BYTES = 128;

  float dot(byte[] a, int aAt, byte[] b, int bAt, int bytes);

  float squaredDistance(byte[] a, int aAt, byte[] b, int bAt, int bytes);

  /** The dot product of signed bytes. */
  int dotBytes(byte[] a, int aAt, byte[] b, int bAt, int bytes);
}
