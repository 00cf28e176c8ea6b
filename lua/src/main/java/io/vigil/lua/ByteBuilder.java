package io.vigil.lua;

import io.vigil.lua.value.LuaError;
import io.vigil.lua.value.LuaString;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Bytes that grow; the growth counts into the memory account of the engine. */
public final class ByteBuilder {
  private static final int LONGEST = Integer.MAX_VALUE - 64;

  /** Above this size it grows slowly, because unused capacity counts against the limit too. */
  private static final int DOUBLED_BYTES = 1 << 20;

  private final Call call;
  private byte[] bytes;
  private int size;

  /** An empty builder for a result of the given call. */
  public ByteBuilder(Call call, int capacity) {
    this.call = call;
    call.reserveMemory(capacity);
    this.bytes = new byte[capacity];
  }

  private void ensure(int more) {
    if (more > bytes.length - size) {
      long needed = (long) size + more;
      if (needed > LONGEST) {
        throw new LuaError("not enough memory");
      }
      long spare = bytes.length < DOUBLED_BYTES ? bytes.length : bytes.length / 4;
      int capacity = (int) Math.min(LONGEST, Math.max(needed, bytes.length + spare));
      call.reserveMemory(capacity - bytes.length);
      bytes = Arrays.copyOf(bytes, capacity);
    }
  }

  /** Appends a byte. */
  public void add(int value) {
    if (size == bytes.length) {
      ensure(1);
    }
    bytes[size++] = (byte) value;
  }

  /** Appends a range of bytes. */
  public void add(byte[] source, int offset, int length) {
    ensure(length);
    System.arraycopy(source, offset, bytes, size, length);
    size += length;
  }

  /** Appends a string. */
  public void add(LuaString text) {
    add(text.sharedBytes(), 0, text.length());
  }

  /** Appends a text of ASCII characters. */
  public void add(String text) {
    int length = text.length();
    ensure(length);
    for (int i = 0; i < length; i++) {
      bytes[size + i] = (byte) text.charAt(i);
    }
    size += length;
  }

  /** Appends a value of some bytes, the least significant first or last. */
  public void add(long value, int width, boolean littleEndian) {
    ensure(width);
    for (int i = 0; i < width; i++) {
      int shift = 8 * (littleEndian ? i : width - 1 - i);
      bytes[size++] = (byte) (shift < 64 ? value >>> shift : 0);
    }
  }

  /** How many bytes there are. */
  public int size() {
    return size;
  }

  /** How many bytes it occupies. */
  public long capacity() {
    return bytes.length;
  }

  /** What was built, as a new string of Lua, which replaces the builder in the account. */
  public LuaString toLuaString() {
    call.engine.release(bytes.length);
    return call.newString(Arrays.copyOf(bytes, size));
  }

  @Override
  public String toString() {
    return new String(bytes, 0, size, StandardCharsets.ISO_8859_1);
  }
}
