package io.vigil.core.search.aggregate;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Turns values into bytes that sort as the values do: numbers, then strings, then lists, then
 * nulls. No encoding is a prefix of another. A string is its bytes, with 1 after each 0, and two
 * 0s.
 */
final class Encoder {
  private static final byte END = 0;
  private static final byte NUMBER = 1;
  private static final byte STRING = 2;
  private static final byte LIST = 3;
  private static final byte NULL = 4;
  private static final byte MISSING = 5;

  private final Meter meter;
  private ByteBuffer buffer = ByteBuffer.allocate(64);

  Encoder(Meter meter) {
    this.meter = meter;
  }

  byte[] array() {
    return buffer.array();
  }

  int length() {
    return buffer.position();
  }

  Encoder clear() {
    buffer.clear();
    return this;
  }

  private ByteBuffer room(int bytes) {
    if (buffer.remaining() < bytes) {
      int capacity = 2 * (length() + bytes);
      meter.memory(capacity - buffer.capacity());
      buffer = ByteBuffer.allocate(capacity).put(buffer.flip());
    }
    return buffer;
  }

  Encoder integer(int value) {
    room(Integer.BYTES).putInt(value);
    return this;
  }

  Encoder value(Object value) {
    meter.work(value instanceof String ? Values.cost(value) : 1);
    switch (value) {
      case Double number -> {
        long bits = Double.doubleToLongBits(number + 0.0);
        room(1 + Long.BYTES).put(NUMBER).putLong(bits < 0 ? ~bits : bits ^ Long.MIN_VALUE);
      }
      case String string ->
          string(Values.bytes(string.indexOf(0) < 0 ? string : string.replace("\0", "\0\1")));
      case List<?> list -> {
        room(1).put(LIST);
        list.forEach(this::value);
        room(1).put(END);
      }
      case null -> room(1).put(MISSING);
      default -> room(1).put(NULL);
    }
    return this;
  }

  private void string(byte[] escaped) {
    room(escaped.length + 3).put(STRING).put(escaped).put(END).put(END);
  }

  /** A value that is only compared. Nulls come last in both directions. */
  Encoder sortKey(Object value, boolean descending) {
    if (Values.isNull(value)) {
      room(1).put((byte) 0xff);
      return this;
    }
    int from = length();
    value(value);
    for (int i = from; descending && i < length(); i++) {
      array()[i] ^= (byte) 0xff;
    }
    return this;
  }

  /** Reads the next value. */
  static Object decode(ByteBuffer source) {
    return switch (source.get()) {
      case NUMBER -> {
        long bits = source.getLong();
        yield Double.longBitsToDouble(bits < 0 ? bits ^ Long.MIN_VALUE : ~bits);
      }
      case STRING -> decodeString(source);
      case LIST -> {
        List<Object> list = new ArrayList<>();
        while (source.get(source.position()) != END) {
          list.add(decode(source));
        }
        source.get();
        yield list;
      }
      case NULL -> Values.NULL;
      default -> null;
    };
  }

  @SuppressWarnings("ByteBufferBackingArray") // It wraps a whole array.
  private static String decodeString(ByteBuffer source) {
    byte[] bytes = source.array();
    int from = source.position();
    int end = from;
    while (bytes[end] != END || bytes[end + 1] != END) {
      end++;
    }
    source.position(end + 2);
    return new String(bytes, from, end - from, StandardCharsets.ISO_8859_1).replace("\0\1", "\0");
  }
}
