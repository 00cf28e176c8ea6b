package io.vigil.core.search.index;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * A view of what an index holds of one document, valid until the next change. Queries are evaluated
 * on it, and an update finds the old postings in it.
 *
 * <pre>
 *   entry  := term-count number-count length term* number* position*
 *   term   := id end-of-its-positions          ascending by id
 *   number := field value(8)
 * </pre>
 *
 * <p>Positions run on through all text fields, as in Redis. A text field's number is its last one.
 */
public final class Entry {
  /** The field whose number is the earliest expiry time of the key and its fields. */
  public static final int EXPIRY = -1;

  static final int HEADER_BYTES = 12;
  static final int TERM_BYTES = 8;
  static final int NUMBER_BYTES = 12;

  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  static final Entry EMPTY = new Entry(new byte[HEADER_BYTES], 0);

  private final byte[] array;
  private final int start;
  private final int numbersAt;
  private final int positionsAt;

  Entry(byte[] array, int start) {
    this.array = array;
    this.start = start;
    numbersAt = HEADER_BYTES + termCount() * TERM_BYTES;
    positionsAt = numbersAt + numberCount() * NUMBER_BYTES;
  }

  private int intAt(int offset) {
    return (int) INT.get(array, start + offset);
  }

  public int termCount() {
    return intAt(0);
  }

  public int numberCount() {
    return intAt(4);
  }

  /** The words of all text fields, each counted by its field's weight. */
  public int length() {
    return intAt(8);
  }

  public int bytes() {
    return positionsAt + firstOccurrence(termCount()) * Integer.BYTES;
  }

  public int term(int slot) {
    return intAt(HEADER_BYTES + slot * TERM_BYTES);
  }

  /** -1 if the document lacks the term. */
  public int slotOf(int term) {
    int low = 0;
    for (int high = termCount(); low < high; ) {
      int middle = (low + high) >>> 1;
      if (term(middle) < term) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low < termCount() && term(low) == term ? low : -1;
  }

  /** A slot's occurrences end where those of the next begin. */
  public int firstOccurrence(int slot) {
    return slot == 0 ? 0 : intAt(HEADER_BYTES + slot * TERM_BYTES - Integer.BYTES);
  }

  public int position(int occurrence) {
    return intAt(positionsAt + occurrence * Integer.BYTES);
  }

  /** The text field that holds a position. Text fields come first among the numbers. */
  public int fieldAt(int position) {
    int index = 0;
    while (number(index) < position) {
      index++;
    }
    return numberField(index);
  }

  public int numberField(int index) {
    return intAt(numbersAt + index * NUMBER_BYTES);
  }

  public long number(int index) {
    return (long) LONG.get(array, start + numbersAt + index * NUMBER_BYTES + Integer.BYTES);
  }

  boolean hasNumberOf(Entry other, int index) {
    return index < numberCount()
        && numberField(index) == other.numberField(index)
        && number(index) == other.number(index);
  }

  /** The earliest expiry time of the key or a field; {@link Long#MAX_VALUE} without a TTL. */
  long expiryMs() {
    int last = numberCount() - 1;
    return last >= 0 && numberField(last) == EXPIRY ? number(last) : Long.MAX_VALUE;
  }
}
