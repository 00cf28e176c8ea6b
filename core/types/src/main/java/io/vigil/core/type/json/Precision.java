package io.vigil.core.type.json;

import io.vigil.core.base.HalfFloat;
import io.vigil.core.base.ShortestDecimal;

/**
 * The floating-point formats of number arrays ({@code FPHA}).
 *
 * <p>An array of a narrow precision prints the fewest digits that identify each element in that
 * format, and rounds increments to it. An array keeps such a precision only while that changes the
 * printed form of an element. Its behavior then follows from its RDB form alone, which is what a
 * replica gets.
 */
enum Precision {
  F64(8, 86),
  F16(2, 84),
  BF16(2, 65536),
  F32(4, 85);

  private static final Precision[] ALL = values();

  final int bytes;

  /** The tag of a typed array in CBOR. */
  final int cborTag;

  Precision(int bytes, int cborTag) {
    this.bytes = bytes;
    this.cborTag = cborTag;
  }

  static Precision ofArrayTag(int tag) {
    return ALL[tag - Packed.ARRAY];
  }

  int arrayTag() {
    return Packed.ARRAY + ordinal();
  }

  long toBits(double value) {
    return switch (this) {
      case F64 -> Double.doubleToRawLongBits(value);
      case F32 -> Float.floatToRawIntBits((float) value);
      case F16 -> HalfFloat.of((float) value);
      case BF16 -> {
        int bits = Float.floatToRawIntBits((float) value);
        yield (bits + 0x7fff + (bits >>> 16 & 1)) >>> 16;
      }
    };
  }

  double fromBits(long bits) {
    return switch (this) {
      case F64 -> Double.longBitsToDouble(bits);
      case F32 -> Float.intBitsToFloat((int) bits);
      case F16 -> HalfFloat.toFloat((short) bits);
      case BF16 -> Float.intBitsToFloat((int) bits << 16);
    };
  }

  /** The nearest number of this format; infinite if the value is out of range. */
  double round(double value) {
    return fromBits(toBits(value));
  }

  boolean holds(double value) {
    return round(value) == value;
  }

  /** The number with the fewest digits that rounds to {@code value}, which this format holds. */
  double shorten(double value) {
    if (this == F32) {
      return Double.parseDouble(ShortestDecimal.ofFloat((float) value));
    }
    if (this == F64 || value == Math.rint(value)) {
      return value;
    }
    for (int scale = 1; scale <= Decimals.LARGEST_EXACT_POWER; scale++) {
      double power = Decimals.powerOfTen(scale);
      double candidate = Math.rint(value * power) / power;
      if (round(candidate) == value) {
        return candidate;
      }
    }
    return value;
  }

  /** True if an element of the array prints differently with this precision than without. */
  boolean shortensAny(Value array) {
    return findShortened(array, 0) >= 0;
  }

  /** The position of such an element, or -1. The search starts at {@code hint} and wraps around. */
  int findShortened(Value array, int hint) {
    for (Value element = array.entry(hint); element != null; element = element.next()) {
      if (shorten(element.real()) != element.real()) {
        return element.position;
      }
    }
    return hint == 0 ? -1 : findShortened(array, 0);
  }
}
