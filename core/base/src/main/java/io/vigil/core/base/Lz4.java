package io.vigil.core.base;

/**
 * Decompresses an LZ4 block, which may be untrusted.
 *
 * <pre>
 *   block    := sequence* token [more] literals
 *   sequence := token [more] literals distance(2, little endian) [more]
 *   token    := number of literals (4 bits), length of the match minus 4 (4 bits)
 *   more     := after a length of 15: bytes to add to it, up to the first that is not 255
 * </pre>
 */
public final class Lz4 {
  /** How far back a match can begin. */
  public static final int WINDOW_BYTES = 64 << 10;

  private static final int SHORTEST_MATCH = 4;
  private static final int CONTINUED = 15;

  private final byte[] source;
  private final int end;
  private int at;

  private Lz4(byte[] source, int offset, int length) {
    this.source = source;
    this.at = offset;
    this.end = offset + length;
  }

  /**
   * Writes a block's content to {@code target[from, limit)}. Matches may reach into the bytes
   * before {@code from}, which are the content of earlier blocks.
   *
   * @return the end of the content in {@code target}, or -1 if the block is invalid or too long
   */
  public static int expand(
      byte[] source, int offset, int length, byte[] target, int from, int limit) {
    return new Lz4(source, offset, length).expand(target, from, limit);
  }

  private int expand(byte[] target, int from, int limit) {
    int out = from;
    while (at < end) {
      int token = source[at++] & 0xFF;
      long literals = length(token >>> 4);
      if (literals > end - at || literals > limit - out) {
        return -1;
      }
      System.arraycopy(source, at, target, out, (int) literals);
      at += (int) literals;
      out += (int) literals;
      if (end - at < 2) {
        return at == end ? out : -1;
      }
      int distance = source[at++] & 0xFF | (source[at++] & 0xFF) << 8;
      long match = length(token & CONTINUED) + SHORTEST_MATCH;
      if (distance == 0 || distance > out || match > limit - out) {
        return -1;
      }
      // A match may overlap its own output, so each copy takes only what is there already.
      int start = out - distance;
      for (int stop = out + (int) match; out < stop; ) {
        int piece = Math.min(out - start, stop - out);
        System.arraycopy(target, start, target, out, piece);
        out += piece;
      }
    }
    return -1;
  }

  /** A length that the block cuts off is returned as one that nothing can hold. */
  private long length(int inToken) {
    long length = inToken;
    for (boolean more = inToken == CONTINUED; more; ) {
      if (at == end) {
        return Integer.MAX_VALUE;
      }
      int next = source[at++] & 0xFF;
      length += next;
      more = next == 0xFF;
    }
    return length;
  }
}
