package io.vigil.core.vector;

/** How a vector is stored. Numbers are little-endian. The quantized forms measure the cosine. */
public enum Encoding {
  FLOAT32,
  /** A signed byte per component, then the float that 127 stands for. */
  Q8,
  /** A bit per component, set if it is positive, in whole longs. */
  BINARY;

  public int componentBytes(int dimension) {
    return switch (this) {
      case FLOAT32 -> dimension * Float.BYTES;
      case Q8 -> dimension;
      case BINARY -> Math.ceilDiv(dimension, Long.SIZE) * Long.BYTES;
    };
  }

  public int bytes(int dimension) {
    return componentBytes(dimension) + (this == Q8 ? Float.BYTES : 0);
  }
}
