package io.vigil.core.type.stream;

import io.vigil.core.base.Numbers;
import io.vigil.core.base.UnsignedText;
import java.nio.charset.StandardCharsets;

/**
 * The ID of a stream's entry: a time in milliseconds and a number within it, both unsigned.
 *
 * @param ms the time
 * @param seq tells entries of the same millisecond apart
 */
public record StreamId(long ms, long seq) implements Comparable<StreamId> {
  /** The least ID, which no entry has. */
  public static final StreamId MIN = new StreamId(0, 0);

  public static final StreamId MAX = new StreamId(-1, -1);

  /** Most characters of an ID as text. */
  public static final int MAX_CHARS = 41;

  /** Most characters that Redis looks at in an ID. */
  private static final int LONGEST_TEXT = 127;

  @Override
  public int compareTo(StreamId other) {
    return compare(ms, seq, other.ms, other.seq);
  }

  /** Compares two IDs. */
  public static int compare(long ms, long seq, long otherMs, long otherSeq) {
    return ms != otherMs ? Long.compareUnsigned(ms, otherMs) : Long.compareUnsigned(seq, otherSeq);
  }

  public boolean isZero() {
    return ms == 0 && seq == 0;
  }

  public boolean isMax() {
    return ms == -1 && seq == -1;
  }

  /** The ID after this one; the least one after the greatest. */
  public StreamId next() {
    return seq == -1 ? new StreamId(ms + 1, 0) : new StreamId(ms, seq + 1);
  }

  /** The ID that the server gives an entry which follows this one at a time. */
  StreamId nextAt(long nowMs) {
    return Long.compareUnsigned(nowMs, ms) > 0 ? new StreamId(nowMs, 0) : next();
  }

  /** The ID before this one; the greatest one before the least. */
  public StreamId previous() {
    return seq == 0 ? new StreamId(ms - 1, -1) : new StreamId(ms, seq - 1);
  }

  // ---- Text ----

  /** Writes it as text; returns where that ends. */
  public int write(byte[] target, int at) {
    int dash = writeUnsigned(ms, target, at);
    target[dash] = '-';
    return writeUnsigned(seq, target, dash + 1);
  }

  private static int writeUnsigned(long value, byte[] target, int at) {
    if (value >= 0) {
      return Numbers.writeLong(value, target, at);
    }
    byte[] digits = Long.toUnsignedString(value).getBytes(StandardCharsets.ISO_8859_1);
    System.arraycopy(digits, 0, target, at, digits.length);
    return at + digits.length;
  }

  /** Its text. */
  public byte[] bytes() {
    byte[] text = new byte[MAX_CHARS];
    return java.util.Arrays.copyOf(text, write(text, 0));
  }

  @Override
  public String toString() {
    return Long.toUnsignedString(ms) + "-" + Long.toUnsignedString(seq);
  }

  // ---- From text ----

  /**
   * What a text says.
   *
   * @param id the ID; its number is 0 where the text leaves it to the server
   * @param hasSeq false for {@code <ms>-*}
   */
  public record Parsed(StreamId id, boolean hasSeq) {}

  /** Reads {@code <ms>} or {@code <ms>-<seq>}; null if the text is neither. */
  public static StreamId parse(byte[] text, int offset, int length, long missingSeq) {
    Parsed parsed = parse(text, offset, length, missingSeq, false);
    return parsed == null ? null : parsed.id;
  }

  /** Reads {@code <ms>}, {@code <ms>-<seq>} or {@code <ms>-*}; null if the text is none of them. */
  public static Parsed parseWithOpenSeq(byte[] text, int offset, int length) {
    return parse(text, offset, length, 0, true);
  }

  private static Parsed parse(
      byte[] text, int offset, int length, long missingSeq, boolean allowsOpen) {
    if (length > LONGEST_TEXT) {
      return null;
    }
    // A zero byte ends the text, as it does in C.
    int end = indexOf(text, offset, offset + length, 0);
    int dash = indexOf(text, offset, end, '-');
    UnsignedText first = UnsignedText.of(text, offset, dash);
    if (first == null) {
      return null;
    }
    if (dash == end) {
      return new Parsed(new StreamId(first.value(), missingSeq), true);
    }
    if (allowsOpen && end == dash + 2 && text[dash + 1] == '*') {
      return new Parsed(new StreamId(first.value(), 0), false);
    }
    UnsignedText second = UnsignedText.of(text, dash + 1, end);
    return second == null ? null : new Parsed(new StreamId(first.value(), second.value()), true);
  }

  private static int indexOf(byte[] text, int from, int to, int wanted) {
    int at = from;
    while (at < to && text[at] != wanted) {
      at++;
    }
    return at;
  }
}
