package io.vigil.core.type.array;

import io.vigil.core.structure.Listpack;

/**
 * A stretch of a sparse array: a {@link Listpack} of pairs, each the place of an element, counted
 * from a base, and the element. Places ascend, as numbers without a sign; where there is no pair,
 * there is no element.
 *
 * <pre>
 *   ... [place][element] [place][element] ... [0xFF]
 * </pre>
 *
 * <p>Positions are indices of the array of bytes, as in {@link Listpack}. A position may be that of
 * the end mark, where a pair may be added.
 */
public final class ArrayNode {
  private ArrayNode() {}

  /** The position behind the last pair. */
  public static int end(byte[] array, int at) {
    return at + Listpack.bytes(array, at) - 1;
  }

  /**
   * The position of the first pair whose place is no less than one, or the end. Walks from the end
   * that is likely to be nearer.
   *
   * @param first position of the first pair
   */
  public static int seek(byte[] array, int at, int first, long place) {
    int end = end(array, at);
    if (first == end) {
      return end;
    }
    long last = lastPlace(array, at);
    if (Long.compareUnsigned(last, place) < 0) {
      return end;
    }
    if (Long.compareUnsigned(last - place, place - Listpack.integer(array, first)) < 0) {
      return seekBackwards(array, at, first, place);
    }
    int pair = first;
    while (Long.compareUnsigned(Listpack.integer(array, pair), place) < 0) {
      pair = next(array, pair);
    }
    return pair;
  }

  private static int seekBackwards(byte[] array, int at, int first, long place) {
    int pair = end(array, at);
    while (pair > first) {
      int before = previous(array, at, pair);
      if (Long.compareUnsigned(Listpack.integer(array, before), place) < 0) {
        break;
      }
      pair = before;
    }
    return pair;
  }

  /** The place of the last pair, of which there must be one. */
  public static long lastPlace(byte[] array, int at) {
    return Listpack.integer(array, previous(array, at, end(array, at)));
  }

  /** True when a pair begins at a position, and its place is this one. */
  public static boolean isAt(byte[] array, int at, int pair, long place) {
    return pair < end(array, at) && Listpack.integer(array, pair) == place;
  }

  /** The position behind a pair. */
  public static int next(byte[] array, int pair) {
    return Listpack.end(array, Listpack.end(array, pair));
  }

  /** The position of the pair that ends at a position; there must be one. */
  public static int previous(byte[] array, int at, int position) {
    return Listpack.previous(array, at, Listpack.previous(array, at, position));
  }

  /** Number of pairs between two positions. */
  public static int count(byte[] array, int from, int to) {
    int pairs = 0;
    for (int pair = from; pair < to; pair = next(array, pair)) {
      pairs++;
    }
    return pairs;
  }

  /** The entry of the element of a pair. */
  public static int element(byte[] array, int pair) {
    return Listpack.end(array, pair);
  }

  /** Bytes of a pair. */
  public static int pairBytes(long place, byte[] element, int offset, int length) {
    return Listpack.entryBytes(place) + Listpack.entryBytes(element, offset, length);
  }

  /** Writes a pair into the gap that was made for it. */
  public static void writePair(
      byte[] array, int position, long place, byte[] element, int offset, int length) {
    Listpack.writeEntry(
        array, Listpack.writeEntry(array, position, place), element, offset, length);
  }

  /**
   * A listpack of the pairs from a position on, their places counted from another base.
   *
   * @param shift what is taken from each place
   */
  public static byte[] moved(byte[] array, int at, int from, long shift) {
    int end = end(array, at);
    int bytes = Listpack.EMPTY_BYTES;
    int pairs = 0;
    for (int pair = from; pair < end; pair = next(array, pair)) {
      int element = element(array, pair);
      bytes += Listpack.entryBytes(Listpack.integer(array, pair) - shift);
      bytes += Listpack.end(array, element) - element;
      pairs++;
    }
    byte[] moved = new byte[bytes];
    Listpack.writeEmpty(moved, 0);
    Listpack.splice(moved, 0, Listpack.HEADER_BYTES, 0, bytes - Listpack.EMPTY_BYTES, 2 * pairs);
    int target = Listpack.HEADER_BYTES;
    for (int pair = from; pair < end; pair = next(array, pair)) {
      int element = element(array, pair);
      int length = Listpack.end(array, element) - element;
      target = Listpack.writeEntry(moved, target, Listpack.integer(array, pair) - shift);
      System.arraycopy(array, element, moved, target, length);
      target += length;
    }
    return moved;
  }
}
