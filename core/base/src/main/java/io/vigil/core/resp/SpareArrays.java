package io.vigil.core.resp;

/**
 * Arrays for input that has to outlast a burst for a moment, shared by the parsers of a node. A
 * client that sends hundreds of commands at once would otherwise leave an array of garbage behind
 * with every read. Made on first use; used by one thread at a time.
 */
public final class SpareArrays {
  /** Size of each, in bytes: what a loop reads at once, behind a command in part. */
  static final int ARRAY_BYTES = 80 * 1024;

  /** Fewer bytes are not worth one. */
  static final int LEAST_BYTES = 4 * 1024;

  private final byte[][] free;
  private int count;

  /** Keeps at most {@code maxArrays}; more are left to the collector. */
  public SpareArrays(int maxArrays) {
    free = new byte[maxArrays][];
  }

  byte[] take() {
    if (count == 0) {
      return new byte[ARRAY_BYTES];
    }
    byte[] array = free[--count];
    free[count] = null;
    return array;
  }

  void give(byte[] array) {
    if (count < free.length) {
      free[count++] = array;
    }
  }

  int freeArrays() {
    return count;
  }
}
