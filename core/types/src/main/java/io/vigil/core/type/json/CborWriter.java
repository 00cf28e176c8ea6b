package io.vigil.core.type.json;

/**
 * Encodes a document as CBOR (RFC 8949), a piece at a time. As in RedisJSON, an array of only
 * integers or only floats becomes a typed array (RFC 8746) of the narrowest type.
 */
final class CborWriter {
  static final int UNSIGNED = 0;
  static final int NEGATIVE = 1;
  static final int BYTES = 2;
  static final int TEXT = 3;
  static final int ARRAY = 4;
  static final int MAP = 5;
  static final int TAG = 6;

  static final int FALSE = 0xf4;
  static final int TRUE = 0xf5;
  static final int NULL = 0xf6;
  static final int HALF = 0xf9;
  static final int FLOAT = 0xfa;
  static final int DOUBLE = 0xfb;

  /** The next value to write, or null at the end. */
  private Value current;

  /** The next run of {@link #current}, if it is a string that has been started; else 0. */
  private int run;

  /** The type of the array whose elements are being written, if it has one. */
  private TypedArray typed;

  CborWriter(Value root) {
    current = root;
  }

  /** Writes until {@code out} has about {@code bytes}. Returns false once the end is written. */
  boolean write(Buffer out, int bytes) {
    while (current != null && out.size < bytes) {
      if (typed != null) {
        out.littleEndian(typed.toBits(current), typed.bytes);
        advance();
        continue;
      }
      if (run == 0 && current.parent != null && current.parent.kind() == Kind.OBJECT) {
        byte[] name = current.name().text();
        head(TEXT, name.length, out);
        out.put(name);
      }
      switch (current.kind()) {
        case STRING -> string(out);
        case OBJECT, ARRAY -> container(out);
        default -> {
          scalar(current, out);
          advance();
        }
      }
    }
    return current != null;
  }

  private void advance() {
    while (current.parent != null) {
      Value next = current.next();
      if (next != null) {
        current = next;
        return;
      }
      current = current.parent;
      typed = null;
    }
    current = null;
  }

  private void string(Buffer out) {
    if (run == 0) {
      head(TEXT, current.length(), out);
    }
    if (run < current.runs()) {
      int start = current.runStart(run);
      out.put(current.runArray(run), start, current.runEnd(run) - start);
    }
    if (++run >= current.runs()) {
      run = 0;
      advance();
    }
  }

  private void container(Buffer out) {
    int length = current.length();
    typed = current.kind() == Kind.ARRAY ? TypedArray.choose(current, length) : null;
    if (typed == null) {
      head(current.kind() == Kind.ARRAY ? ARRAY : MAP, length, out);
    } else {
      head(TAG, typed.tag, out);
      head(BYTES, (long) length * typed.bytes, out);
    }
    if (length == 0) {
      advance();
    } else {
      current = current.first();
    }
  }

  private static void scalar(Value value, Buffer out) {
    switch (value.kind()) {
      case NULL -> out.put(NULL);
      case BOOLEAN -> out.put(value.isTrue() ? TRUE : FALSE);
      case INTEGER -> {
        boolean negative = value.isLong() && value.integer() < 0;
        head(negative ? NEGATIVE : UNSIGNED, negative ? ~value.integer() : value.integer(), out);
      }
      default -> {
        double real = value.real();
        Precision precision =
            Precision.F16.holds(real)
                ? Precision.F16
                : Precision.F32.holds(real) ? Precision.F32 : Precision.F64;
        out.put(HALF + Integer.numberOfTrailingZeros(precision.bytes) - 1);
        bigEndian(precision.toBits(real), precision.bytes, out);
      }
    }
  }

  private static void head(int major, long unsigned, Buffer out) {
    if (unsigned >= 0 && unsigned < 24) {
      out.put(major << 5 | (int) unsigned);
      return;
    }
    int log = unsigned >>> 32 != 0 ? 3 : unsigned > 0xffff ? 2 : unsigned > 0xff ? 1 : 0;
    out.put(major << 5 | 24 + log);
    bigEndian(unsigned, 1 << log, out);
  }

  private static void bigEndian(long value, int bytes, Buffer out) {
    out.littleEndian(Long.reverseBytes(value << Long.SIZE - Byte.SIZE * bytes), bytes);
  }
}
