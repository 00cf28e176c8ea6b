package io.vigil.core.resp;

/**
 * The places of the keys of commands that have arrived but not run yet: a hint, so that what they
 * will touch can be fetched into the processor's cache for many of them at once. It takes the
 * second word of a multibulk command for its key, looks only at commands that have arrived whole,
 * and gives up at the first thing that is out of the ordinary.
 */
public final class UpcomingKeys {
  /** Keys looked for at a time. */
  public static final int MOST = 64;

  private final int[] offsets = new int[MOST];
  private final int[] lengths = new int[MOST];
  private byte[] buffer = {};
  private int count;

  void start(byte[] bytes) {
    buffer = bytes;
    count = 0;
  }

  void add(int offset, int length) {
    offsets[count] = offset;
    lengths[count++] = length;
  }

  /** Drops the reference to the query buffer, which may be large. */
  public void clear() {
    buffer = null;
    count = 0;
  }

  public int count() {
    return count;
  }

  /** The array that all keys lie in. */
  public byte[] array() {
    return buffer;
  }

  public int offset(int index) {
    return offsets[index];
  }

  public int length(int index) {
    return lengths[index];
  }
}
