package io.vigil.core.structure;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** MurmurHash2 (Austin Appleby, 2008, public domain), for HyperLogLogs, filters and sketches. */
public final class Murmur {
  private static final VarHandle WORD =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle HALF_WORD =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
  private static final int FACTOR_32 = 0x5bd1e995;
  private static final long FACTOR = 0xc6a4a7935bd1e995L;
  private static final int SHIFT = 47;

  private Murmur() {}

  public static int hash32(byte[] array, int offset, int length, int seed) {
    int hash = seed ^ length;
    int words = length & ~3;
    for (int at = 0; at < words; at += 4) {
      int word = (int) HALF_WORD.get(array, offset + at) * FACTOR_32;
      hash = hash * FACTOR_32 ^ (word ^ word >>> 24) * FACTOR_32;
    }
    if (words < length) {
      for (int at = words; at < length; at++) {
        hash ^= (array[offset + at] & 0xff) << 8 * (at - words);
      }
      hash *= FACTOR_32;
    }
    hash = (hash ^ hash >>> 13) * FACTOR_32;
    return hash ^ hash >>> 15;
  }

  public static long hash64A(byte[] array, int offset, int length, long seed) {
    long hash = seed ^ length * FACTOR;
    int words = length & ~7;
    for (int at = 0; at < words; at += 8) {
      long word = (long) WORD.get(array, offset + at) * FACTOR;
      hash = (hash ^ (word ^ word >>> SHIFT) * FACTOR) * FACTOR;
    }
    if (words < length) {
      long rest = 0;
      for (int at = length - 1; at >= words; at--) {
        rest = rest << 8 | array[offset + at] & 0xff;
      }
      hash = (hash ^ rest) * FACTOR;
    }
    hash = (hash ^ hash >>> SHIFT) * FACTOR;
    return hash ^ hash >>> SHIFT;
  }
}
