package io.vigil.core.type.vectorset;

import io.vigil.core.vector.Encoding;

/**
 * What is fixed when a set is created.
 *
 * @param inputDimension the dimension before REDUCE, or 0 without it
 */
record Shape(int dimension, int inputDimension, Encoding encoding, int m) {
  static final int MAX_DIMENSION = 1 << 16;
  static final int DEFAULT_M = 16;
  static final int MIN_M = 4;
  static final int MAX_M = 4096;

  boolean isReduced() {
    return inputDimension > 0;
  }

  long matrixBytes() {
    return (long) dimension * inputDimension * Float.BYTES;
  }

  int componentBytes() {
    return encoding.componentBytes(dimension);
  }

  String encodingName() {
    return switch (encoding) {
      case FLOAT32 -> "f32";
      case Q8 -> "int8";
      case BINARY -> "bin";
      default -> throw new IllegalStateException("no vector set is " + encoding);
    };
  }
}
