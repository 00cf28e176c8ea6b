package io.vigil.core.vector;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.HalfFloat;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;

/** How a vector is stored. Numbers are little-endian. Q8 and BINARY measure the cosine. */
public enum Encoding {
  FLOAT32(Float.BYTES),
  FLOAT64(Double.BYTES),
  BFLOAT16(Short.BYTES),
  FLOAT16(Short.BYTES),
  INT8(1),
  UINT8(1),
  /** A signed byte per component, then the float that 127 stands for. */
  Q8(1),
  /** A bit per component, set if it is positive, in whole longs. */
  BINARY(0);

  /** The types of an index's vector field, in the order of their numbers in Redis's files. */
  public static final List<Encoding> FIELD_TYPES =
      List.of(FLOAT32, FLOAT64, BFLOAT16, FLOAT16, INT8, UINT8);

  private final int width;

  Encoding(int width) {
    this.width = width;
  }

  public int componentBytes(int dimension) {
    return this == BINARY
        ? Arithmetic.ceilDiv(dimension, Long.SIZE) * Long.BYTES
        : dimension * width;
  }

  public int bytes(int dimension) {
    return componentBytes(dimension) + (this == Q8 ? Float.BYTES : keepsNorm() ? Double.BYTES : 0);
  }

  /** Too coarse to be normalized, so the squared norm follows the components, as a double. */
  boolean keepsNorm() {
    return this == BFLOAT16 || this == FLOAT16 || this == INT8 || this == UINT8;
  }

  /** Sets a component of a field's vector. False if an integer type cannot hold the value. */
  public boolean put(byte[] components, int index, double value) {
    ByteBuffer out = ByteBuffer.wrap(components).order(ByteOrder.LITTLE_ENDIAN);
    int at = index * width;
    switch (this) {
      case FLOAT32 -> out.putFloat(at, (float) value);
      case FLOAT64 -> out.putDouble(at, value);
      case FLOAT16 -> out.putShort(at, HalfFloat.of((float) value));
      case BFLOAT16 -> {
        int bits = Float.floatToRawIntBits((float) value);
        out.putShort(at, (short) ((bits + 0x7fff + (bits >> 16 & 1)) >> 16)); // Ties go to even.
      }
      default -> {
        components[at] = (byte) value;
        return value == (this == UINT8 ? components[at] & 0xff : components[at]);
      }
    }
    return true;
  }

  /** False if a component of a field's vector is infinite or NaN. */
  public boolean isFinite(byte[] components) {
    int exponent = this == FLOAT64 ? 0x7ff0 : this == FLOAT16 ? 0x7c00 : 0x7f80;
    for (int end = width; width > 1 && end <= components.length; end += width) {
      if (((components[end - 1] << 8 | components[end - 2] & 0xff) & exponent) == exponent) {
        return false;
      }
    }
    return true;
  }
}
