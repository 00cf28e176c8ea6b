package io.vigil.core.base;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * The hash slot of a key, by which a cluster shares its keys out among its nodes: CRC-16 of what
 * stands in the key's first braces, if anything does, else of the whole key.
 *
 * <pre>
 *   {user:7}:name   {user:7}:mail   user:7      one slot
 *   {}:name   {user:7                           the whole key counts
 * </pre>
 */
public final class KeySlot {
  /** Number of slots; they are numbered from 0. */
  public static final int COUNT = 1 << 14;

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long EACH_BYTE = 0x0101010101010101L;

  private KeySlot() {}

  /** The slot of the key of {@code length} bytes that begins at {@code offset}. */
  public static int of(byte[] key, int offset, int length) {
    int end = offset + length;
    int open = indexOf(key, '{', offset, end);
    int close = open == end ? end : indexOf(key, '}', open + 1, end);
    boolean hasTag = close < end && close > open + 1;
    int first = hasTag ? open + 1 : offset;
    return Crc16.of(key, first, (hasTag ? close : end) - first) & COUNT - 1;
  }

  /** The slot of the key that stands at an index of a command. */
  public static int of(Arguments words, int index) {
    return of(words.array(index), words.offset(index), words.length(index));
  }

  /** The slot of all keys with this prefix, or -1 if the prefix has no complete hash tag. */
  public static int ofPrefix(byte[] prefix, int length) {
    int open = indexOf(prefix, '{', 0, length);
    int close = indexOf(prefix, '}', open + 1, length);
    return close < length && close > open + 1 ? of(prefix, 0, length) : -1;
  }

  /** The first place of a byte, {@code end} if there is none. */
  private static int indexOf(byte[] key, char wanted, int from, int end) {
    int at = from;
    for (; end - at >= Long.BYTES; at += Long.BYTES) {
      long word = (long) LONG.get(key, at) ^ (EACH_BYTE * wanted);
      if (((word - EACH_BYTE) & ~word & (EACH_BYTE << 7)) != 0) {
        break; // One of these bytes matches.
      }
    }
    while (at < end && key[at] != wanted) {
      at++;
    }
    return at;
  }
}
