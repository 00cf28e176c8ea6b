package io.vigil.core.base;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.HexFormat;

/**
 * The 64-bit hash XXH3 of Yann Collet with its default secret and seed 0: what DIGEST answers, so
 * that clients may compute it themselves. Source: the specification of xxHash, version 0.8.
 *
 * <pre>
 *   up to 16 bytes    one multiplication of what there is, mixed with the secret
 *   up to 240         a sum of products of 16 bytes each
 *   more              eight sums over stripes of 64 bytes, scrambled after every 16 of them
 * </pre>
 */
public final class Xxh3 {
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

  private static final byte[] SECRET =
      HexFormat.of()
          .parseHex(
              "b8fe6c3923a44bbe7c01812cf721ad1cded46de9839097db7240a4a4b7b3671f"
                  + "cb79e64eccc0e578825ad07dccff7221b8084674f743248ee03590e6813a264c"
                  + "3c2852bb91c300cb88d0658b1b532ea371644897a20df94e3819ef46a9deacd8"
                  + "a8fa763fe39c343ff9dcbbc7c70b4f1d8a51e04bcdb45931c89f7ec9d9787364"
                  + "eac5ac8334d3ebc3c581a0fffa1363eb170ddd51b7f0da49d316552629d4689e"
                  + "2b16be587d47a1fc8ff8b8d17ad031ce45cb3a8f95160428afd7fbcabb4b407e");

  private static final long PRIME32_1 = 0x9E3779B1L;
  private static final long PRIME32_2 = 0x85EBCA77L;
  private static final long PRIME32_3 = 0xC2B2AE3DL;
  private static final long PRIME64_1 = 0x9E3779B185EBCA87L;
  private static final long PRIME64_2 = 0xC2B2AE3D27D4EB4FL;
  private static final long PRIME64_3 = 0x165667B19E3779F9L;
  private static final long PRIME64_4 = 0x85EBCA77C2B2AE63L;
  private static final long PRIME64_5 = 0x27D4EB2F165667C5L;

  private static final int MID_BYTES = 240;
  private static final int STRIPE_BYTES = 64;
  private static final int STRIPES_PER_BLOCK = 16;
  private static final int BLOCK_BYTES = STRIPE_BYTES * STRIPES_PER_BLOCK;

  private Xxh3() {}

  /** Gives the bytes to be hashed, in any order and more than once. */
  @FunctionalInterface
  public interface Source {
    /** Writes {@code length} bytes from {@code position} on into the target, from its start. */
    void read(long position, byte[] target, int length);
  }

  /** The hash of {@code length} bytes, of which no more than a block is held at a time. */
  public static long hash(long length, Source source) {
    if (length > MID_BYTES) {
      return hashLong(length, source);
    }
    byte[] text = new byte[(int) length];
    source.read(0, text, text.length);
    if (length > 128) {
      return hashUpTo240(text);
    }
    return length > 16 ? hashUpTo128(text) : hashUpTo16(text);
  }

  public static long hash(byte[] array, int offset, int length) {
    return hash(
        length,
        (from, target, size) -> System.arraycopy(array, offset + (int) from, target, 0, size));
  }

  private static long longAt(byte[] array, int at) {
    return (long) LONGS.get(array, at);
  }

  private static long secret(int at) {
    return longAt(SECRET, at);
  }

  private static long intAt(byte[] array, int at) {
    return (int) INTS.get(array, at) & 0xFFFFFFFFL;
  }

  /** Both halves of a product of 128 bits, folded into one. */
  private static long fold(long one, long other) {
    return one * other ^ Arithmetic.unsignedMultiplyHigh(one, other);
  }

  private static long avalanche(long hash) {
    long mixed = (hash ^ hash >>> 37) * 0x165667919E3779F9L;
    return mixed ^ mixed >>> 32;
  }

  private static long strongAvalanche(long hash) {
    long mixed = (hash ^ hash >>> 33) * PRIME64_2;
    mixed = (mixed ^ mixed >>> 29) * PRIME64_3;
    return mixed ^ mixed >>> 32;
  }

  private static long hashUpTo16(byte[] text) {
    int length = text.length;
    if (length > 8) {
      long low = longAt(text, 0) ^ secret(24) ^ secret(32);
      long high = longAt(text, length - 8) ^ secret(40) ^ secret(48);
      return avalanche(length + Long.reverseBytes(low) + high + fold(low, high));
    }
    if (length >= 4) {
      long both = intAt(text, length - 4) + (intAt(text, 0) << 32);
      long hash = both ^ secret(8) ^ secret(16);
      hash ^= Long.rotateLeft(hash, 49) ^ Long.rotateLeft(hash, 24);
      hash *= 0x9FB21C651E98DF25L;
      hash ^= (hash >>> 35) + length;
      hash *= 0x9FB21C651E98DF25L;
      return hash ^ hash >>> 28;
    }
    if (length == 0) {
      return strongAvalanche(secret(56) ^ secret(64));
    }
    long first = text[0] & 0xFF;
    long middle = text[length >> 1] & 0xFF;
    long last = text[length - 1] & 0xFF;
    long all = first << 16 | middle << 24 | last | (long) length << 8;
    return strongAvalanche(all ^ intAt(SECRET, 0) ^ intAt(SECRET, 4));
  }

  private static long mix16(byte[] text, int at, int secretAt) {
    return fold(longAt(text, at) ^ secret(secretAt), longAt(text, at + 8) ^ secret(secretAt + 8));
  }

  private static long hashUpTo128(byte[] text) {
    int length = text.length;
    long sum = length * PRIME64_1;
    for (int i = (length - 1) / 32; i >= 0; i--) {
      sum += mix16(text, 16 * i, 32 * i);
      sum += mix16(text, length - 16 * (i + 1), 32 * i + 16);
    }
    return avalanche(sum);
  }

  private static long hashUpTo240(byte[] text) {
    int length = text.length;
    long sum = length * PRIME64_1;
    for (int i = 0; i < 8; i++) {
      sum += mix16(text, 16 * i, 16 * i);
    }
    sum = avalanche(sum);
    for (int i = 8; i < length / 16; i++) {
      sum += mix16(text, 16 * i, 16 * (i - 8) + 3);
    }
    return avalanche(sum + mix16(text, length - 16, 136 - 17));
  }

  private static long hashLong(long length, Source source) {
    long[] sums = {
      PRIME32_3, PRIME64_1, PRIME64_2, PRIME64_3, PRIME64_4, PRIME32_2, PRIME64_5, PRIME32_1
    };
    byte[] block = new byte[BLOCK_BYTES];
    long at = 0;
    for (; length - 1 - at >= BLOCK_BYTES; at += BLOCK_BYTES) {
      source.read(at, block, BLOCK_BYTES);
      for (int stripe = 0; stripe < STRIPES_PER_BLOCK; stripe++) {
        accumulate(sums, block, stripe * STRIPE_BYTES, stripe * 8);
      }
      scramble(sums);
    }
    int left = (int) (length - at);
    source.read(at, block, left);
    for (int stripe = 0; stripe < (left - 1) / STRIPE_BYTES; stripe++) {
      accumulate(sums, block, stripe * STRIPE_BYTES, stripe * 8);
    }
    source.read(length - STRIPE_BYTES, block, STRIPE_BYTES);
    accumulate(sums, block, 0, SECRET.length - STRIPE_BYTES - 7);
    long hash = length * PRIME64_1;
    for (int i = 0; i < 4; i++) {
      int key = 11 + 16 * i;
      hash += fold(sums[2 * i] ^ secret(key), sums[2 * i + 1] ^ secret(key + 8));
    }
    return avalanche(hash);
  }

  private static void accumulate(long[] sums, byte[] block, int from, int secretFrom) {
    for (int i = 0; i < 8; i++) {
      long value = longAt(block, from + 8 * i);
      long keyed = value ^ secret(secretFrom + 8 * i);
      sums[i ^ 1] += value;
      sums[i] += (keyed & 0xFFFFFFFFL) * (keyed >>> 32);
    }
  }

  private static void scramble(long[] sums) {
    for (int i = 0; i < 8; i++) {
      long mixed = sums[i] ^ sums[i] >>> 47 ^ secret(SECRET.length - STRIPE_BYTES + 8 * i);
      sums[i] = mixed * PRIME32_1;
    }
  }
}
