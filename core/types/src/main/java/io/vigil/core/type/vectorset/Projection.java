package io.vigil.core.type.vectorset;

import io.vigil.core.keyspace.Item;
import io.vigil.core.spec.CommandError;
import java.nio.ByteBuffer;

/** REDUCE: a matrix of floats with a row for each stored dimension. */
final class Projection {
  /** Bounds the work of projecting one vector. */
  static final long MAX_MATRIX_BYTES = 32 << 20;

  private Projection() {}

  /**
   * A corner of the Walsh-Hadamard matrix, as in Redis 8.8; empty without REDUCE. It is stored all
   * the same, because a file may bring any other.
   */
  static byte[] newMatrix(Shape shape) {
    byte[] bytes = new byte[Math.toIntExact(shape.matrixBytes())];
    ByteBuffer matrix = Embedding.littleEndian(bytes);
    float scale = 1 / (float) Math.sqrt(shape.inputDimension());
    for (int row = 0; matrix.hasRemaining(); row++) {
      for (int column = 0; column < shape.inputDimension(); column++) {
        matrix.putFloat(Integer.bitCount(row & column) % 2 == 0 ? scale : -scale);
      }
    }
    return bytes;
  }

  static float[] apply(VectorSet set, float[] input) {
    if (input.length != set.shape.inputDimension()) {
      throw new CommandError(
          "ERR Input dimension mismatch for projection - got "
              + input.length
              + " but projection expects "
              + set.shape.inputDimension());
    }
    byte[] vector = new byte[input.length * Float.BYTES];
    Embedding.littleEndian(vector).asFloatBuffer().put(input);
    Item matrix = set.elements.item(set.elements.matrix());
    byte[] row = new byte[vector.length];
    float[] output = new float[set.shape.dimension()];
    for (int i = 0; i < output.length; i++) {
      matrix.copy((long) i * row.length, row, 0, row.length);
      output[i] = set.kernels().dot(vector, 0, row, 0, row.length);
    }
    return output;
  }
}
