package io.vigil.core.base;

/** The 32-bit xxHash with seed 0, over bytes that come in pieces. LZ4 frames use it as checksum. */
public final class Xxh32 {
  private static final int PRIME_1 = 0x9E3779B1;
  private static final int PRIME_2 = 0x85EBCA77;
  private static final int PRIME_3 = 0xC2B2AE3D;
  private static final int PRIME_4 = 0x27D4EB2F;
  private static final int PRIME_5 = 0x165667B1;
  private static final int STRIPE_BYTES = 16;

  private final int[] lanes = {(int) ((long) PRIME_1 + PRIME_2), PRIME_2, 0, -PRIME_1};

  /** The bytes of the last, incomplete stripe. */
  private final byte[] rest = new byte[STRIPE_BYTES];

  private long totalBytes;

  public static int of(byte[] array, int offset, int length) {
    Xxh32 hash = new Xxh32();
    hash.update(array, offset, length);
    return hash.value();
  }

  public void update(byte[] array, int offset, int length) {
    int end = offset + length;
    int at = offset;
    while (at < end) {
      int held = (int) (totalBytes % STRIPE_BYTES);
      int taken = Math.min(STRIPE_BYTES - held, end - at);
      if (taken == STRIPE_BYTES) {
        stripe(array, at);
      } else {
        System.arraycopy(array, at, rest, held, taken);
        if (held + taken == STRIPE_BYTES) {
          stripe(rest, 0);
        }
      }
      at += taken;
      totalBytes += taken;
    }
  }

  private void stripe(byte[] array, int at) {
    for (int i = 0; i < lanes.length; i++) {
      lanes[i] = Integer.rotateLeft(lanes[i] + word(array, at + 4 * i) * PRIME_2, 13) * PRIME_1;
    }
  }

  /** The hash of all bytes so far. */
  public int value() {
    int hash =
        totalBytes < STRIPE_BYTES
            ? PRIME_5
            : Integer.rotateLeft(lanes[0], 1)
                + Integer.rotateLeft(lanes[1], 7)
                + Integer.rotateLeft(lanes[2], 12)
                + Integer.rotateLeft(lanes[3], 18);
    hash += (int) totalBytes;
    int held = (int) (totalBytes % STRIPE_BYTES);
    int at = 0;
    for (; at + 4 <= held; at += 4) {
      hash = Integer.rotateLeft(hash + word(rest, at) * PRIME_3, 17) * PRIME_4;
    }
    for (; at < held; at++) {
      hash = Integer.rotateLeft(hash + (rest[at] & 0xFF) * PRIME_5, 11) * PRIME_1;
    }
    hash = (hash ^ hash >>> 15) * PRIME_2;
    hash = (hash ^ hash >>> 13) * PRIME_3;
    return hash ^ hash >>> 16;
  }

  private static int word(byte[] array, int at) {
    return array[at] & 0xFF
        | (array[at + 1] & 0xFF) << 8
        | (array[at + 2] & 0xFF) << 16
        | array[at + 3] << 24;
  }
}
