package io.vigil.core.type.json;

/**
 * The in-memory encoding of JSON values. It never reaches a disk or the network.
 *
 * <pre>
 *   00-3f  string of that many UTF-8 bytes     80-ff  integer from 0 to 127
 *   40-42  null, false, true                   43     unsigned 64-bit integer
 *   44-47  double, float, half, bfloat16       48-4f  signed integer of 1 to 8 bytes
 *   50-55  [scale][1 to 6 bytes]: digits / 10^scale
 *   56     [id 4]: reference to a {@link Branch}
 *   60-65  [length 2][content]: string, object, array (one tag per {@link Precision})
 *   68-6d  the same with [length 4]; only on the heap
 * </pre>
 *
 * <p>An object's content is each member's name followed by its value. Any value is skipped in
 * constant time. Numbers are little-endian.
 */
final class Packed {
  static final int LONGEST_SHORT_STRING = 0x3f;
  static final int NULL = 0x40;
  static final int FALSE = 0x41;
  static final int TRUE = 0x42;
  static final int UNSIGNED = 0x43;
  static final int DOUBLE = 0x44;
  static final int FLOAT = 0x45;
  static final int HALF = 0x46;
  static final int BFLOAT = 0x47;
  static final int INTEGER = 0x48;
  static final int DECIMAL = 0x50;
  static final int REFERENCE = 0x56;
  static final int STRING = 0x60;
  static final int OBJECT = 0x61;
  static final int ARRAY = 0x62;
  static final int WIDE = 0x08;
  static final int SMALL_INTEGER = 0x80;

  static final int HEADER_BYTES = 3;
  static final int WIDE_HEADER_BYTES = 5;

  /** The size of each tag's values from 0x40 on, or 0 if a length follows. */
  private static final byte[] SIZES = {
    1, 1, 1, 9, 9, 5, 3, 3, 2, 3, 4, 5, 6, 7, 8, 9, 3, 4, 5, 6, 7, 8, 5
  };

  private Packed() {}

  /** The position after the value at {@code at}. */
  static int end(byte[] array, int at) {
    int tag = array[at];
    if (tag < NULL) {
      return at + 1 + Math.max(tag, 0);
    }
    if (tag < STRING) {
      return at + SIZES[tag - NULL];
    }
    int length = array[at + 1] & 0xff | (array[at + 2] & 0xff) << 8;
    return (tag & WIDE) == 0
        ? at + HEADER_BYTES + length
        : at + WIDE_HEADER_BYTES + (int) read(array, at + 1, 4);
  }

  /** Where the content of a string, object or array starts. */
  static int content(byte[] array, int at) {
    int tag = array[at];
    return at + (tag < STRING ? 1 : (tag & WIDE) == 0 ? HEADER_BYTES : WIDE_HEADER_BYTES);
  }

  /** The tag of a string, object or array, whatever the width of its length. */
  static int baseTag(int tag) {
    return tag < STRING ? STRING : tag & ~WIDE;
  }

  /** The kind of any tag except {@link #REFERENCE}. */
  static Kind kind(int tag) {
    if (tag < NULL) {
      return tag < 0 ? Kind.INTEGER : Kind.STRING;
    }
    if (tag >= STRING) {
      int base = tag & ~WIDE;
      return base == STRING ? Kind.STRING : base == OBJECT ? Kind.OBJECT : Kind.ARRAY;
    }
    if (tag <= TRUE) {
      return tag == NULL ? Kind.NULL : Kind.BOOLEAN;
    }
    return tag == UNSIGNED || tag >= INTEGER && tag < DECIMAL ? Kind.INTEGER : Kind.NUMBER;
  }

  /** The value of an integer; its bits if it is {@link #UNSIGNED}. */
  static long integer(byte[] array, int at) {
    int tag = array[at];
    return tag < 0 ? tag & 0x7f : read(array, at + 1, SIZES[tag - NULL] - 1);
  }

  /** The value of any number. */
  static double real(byte[] array, int at) {
    int tag = array[at];
    if (tag >= DECIMAL) {
      return digits(array, at) / Decimals.powerOfTen(array[at + 1]);
    }
    long bits = integer(array, at);
    return switch (tag) {
      case DOUBLE -> Precision.F64.fromBits(bits);
      case FLOAT -> Precision.F32.fromBits(bits);
      case HALF -> Precision.F16.fromBits(bits);
      case BFLOAT -> Precision.BF16.fromBits(bits);
      case UNSIGNED -> 2.0 * (double) (bits >>> 1 | bits & 1);
      default -> (double) bits;
    };
  }

  /** The digits of a {@link #DECIMAL}. */
  static long digits(byte[] array, int at) {
    return read(array, at + 2, array[at] - DECIMAL + 1);
  }

  static int referenceId(byte[] array, int at) {
    return (int) read(array, at + 1, 4);
  }

  /** The position after {@code count} values. */
  static int skip(byte[] array, int from, int count) {
    int at = from;
    for (int i = 0; i < count; i++) {
      at = end(array, at);
    }
    return at;
  }

  /** The position of the first reference at any depth in a run of values, or {@code to}. */
  static int nextReference(byte[] array, int from, int to) {
    int at = from;
    while (at < to && array[at] != REFERENCE) {
      boolean container = array[at] > STRING && array[at] != (STRING | WIDE);
      at = container ? content(array, at) : end(array, at);
    }
    return at;
  }

  /** A signed number of {@code width} bytes. */
  static long read(byte[] array, int at, int width) {
    long value = array[at + width - 1];
    for (int i = width - 2; i >= 0; i--) {
      value = value << 8 | array[at + i] & 0xff;
    }
    return value;
  }

  static void write(byte[] array, int at, long value, int width) {
    for (int i = 0; i < width; i++) {
      array[at + i] = (byte) (value >>> 8 * i);
    }
  }
}
