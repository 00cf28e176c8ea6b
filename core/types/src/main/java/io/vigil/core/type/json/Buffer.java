package io.vigil.core.type.json;

import io.vigil.core.base.Numbers;
import io.vigil.core.spec.CommandError;
import java.util.Arrays;

/** A growing array of bytes, whose memory counts against a command's {@link Budget}. */
class Buffer {
  private static final int LARGEST = Integer.MAX_VALUE - 64;

  final Budget budget;
  byte[] array;
  int size;

  Buffer(Budget budget, int capacity) {
    this.budget = budget;
    budget.reserve(capacity);
    array = new byte[capacity];
  }

  final void ensure(int bytes) {
    if (array.length - size < bytes) {
      grow(bytes);
    }
  }

  /** Makes room for {@code bytes} more. */
  void grow(int bytes) {
    long needed = (long) size + bytes;
    if (needed > LARGEST) {
      throw new CommandError("ERR JSON value is too large");
    }
    int capacity = (int) Math.min(LARGEST, Math.max(needed, size + size / 2L + 64));
    budget.reserve(capacity);
    budget.release(array.length);
    array = Arrays.copyOf(array, capacity);
  }

  final void put(int octet) {
    ensure(1);
    array[size++] = (byte) octet;
  }

  final void put(byte[] source) {
    put(source, 0, source.length);
  }

  final void put(byte[] source, int offset, int length) {
    ensure(length);
    System.arraycopy(source, offset, array, size, length);
    size += length;
  }

  final void littleEndian(long value, int width) {
    ensure(width);
    Packed.write(array, size, value, width);
    size += width;
  }

  final void ascii(String text) {
    for (int i = 0; i < text.length(); i++) {
      put(text.charAt(i));
    }
  }

  final void decimal(long value) {
    ensure(Numbers.MAX_LONG_CHARS);
    size = Numbers.writeLong(value, array, size);
  }
}
