package io.vigil.core.type.vectorset;

import io.vigil.core.vector.Encoding;
import io.vigil.core.vector.Probe;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * A vector as a set stores it: normalized and quantized, with its former length. The arithmetic is
 * in single precision, so that VEMB gives the digits that Redis gives.
 */
record Embedding(Shape shape, Probe probe, float norm) {
  private static final int Q8_STEPS = 127;

  static Embedding of(Shape shape, float[] vector) {
    double norm = norm(vector);
    float[] unit = new float[vector.length];
    float range = 0;
    for (int i = 0; i < unit.length; i++) {
      // Only a Redis primary sends infinities. The bits of a computed NaN depend on the CPU.
      unit[i] = Float.isFinite(vector[i]) ? (float) (vector[i] / norm) : 0;
      range = Math.max(range, Math.abs(unit[i]));
    }
    byte[] bytes = new byte[shape.encoding().bytes(unit.length)];
    ByteBuffer out = littleEndian(bytes);
    switch (shape.encoding()) {
      case FLOAT32 -> out.asFloatBuffer().put(unit);
      case Q8 -> {
        float scale = range == 0 ? 0 : Q8_STEPS / range;
        for (float component : unit) {
          out.put((byte) (component * scale + Math.copySign(0.5, component)));
        }
        out.putFloat(range);
      }
      case BINARY -> {
        for (int i = 0; i < unit.length; i++) {
          bytes[i / 8] |= (byte) (unit[i] > 0 ? 1 << i % 8 : 0);
        }
      }
      default -> throw new IllegalStateException("no vector set is " + shape.encoding());
    }
    return new Embedding(shape, new Probe(bytes), (float) norm);
  }

  /** From the parts in an RDB file. */
  static Embedding of(Shape shape, byte[] components, float norm, float range) {
    byte[] bytes = Arrays.copyOf(components, shape.encoding().bytes(shape.dimension()));
    if (shape.encoding() == Encoding.Q8) {
      littleEndian(bytes).putFloat(components.length, range);
    }
    return new Embedding(shape, new Probe(bytes), norm);
  }

  /** 1 for a zero vector. Double precision serves only where single precision is out of range. */
  private static double norm(float[] vector) {
    float squares = 0;
    double exact = 0;
    for (float component : vector) {
      squares += component * component;
      exact += (double) component * component;
    }
    if (squares >= Float.MIN_NORMAL && Float.isFinite(squares)) {
      return (float) Math.sqrt(squares);
    }
    return exact > 0 ? Math.sqrt(exact) : 1;
  }

  static ByteBuffer littleEndian(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  /** The largest magnitude of a component with Q8, otherwise 0. */
  float range() {
    return shape.encoding() == Encoding.Q8
        ? littleEndian(probe.bytes()).getFloat(shape.dimension())
        : 0;
  }

  /** The original vector, as far as the quantization has kept it. */
  float[] decode() {
    ByteBuffer in = littleEndian(probe.bytes());
    float range = range();
    float length = Math.min(norm, Float.MAX_VALUE);
    float[] vector = new float[shape.dimension()];
    for (int i = 0; i < vector.length; i++) {
      vector[i] =
          switch (shape.encoding()) {
            case FLOAT32 -> in.getFloat() * length;
            case Q8 -> in.get() * range / Q8_STEPS * length;
            case BINARY -> (in.get(i / 8) >> i % 8 & 1) * 2 - 1;
            default -> throw new IllegalStateException("no vector set is " + shape.encoding());
          };
    }
    return vector;
  }
}
