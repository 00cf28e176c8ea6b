package io.vigil.core.type.array;

import io.vigil.core.base.Arguments;
import io.vigil.core.keyspace.CollectionValues;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Digest;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.ItemSink;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.structure.Listpack;

/**
 * Arrays of one database: elements at indices from 0 to {@link #GREATEST}, which are numbers
 * without a sign, and the index at which the next insertion goes.
 *
 * <pre>
 *   small   [next][index][element] [index][element] ...     one listpack in the record
 *   big     a {@link SparseArray}
 * </pre>
 */
public final class ArrayValues extends CollectionValues {
  public static final ValueType TYPE = ValueType.collection(7, "array", null, 2, ArrayValues::new);

  /** The greatest index there is: 2^64 - 2. */
  public static final long GREATEST = -2;

  /** The {@link #next} of an array into which nothing can be inserted any more. */
  public static final long EXHAUSTED = -1;

  /** DEBUG DIGEST collapses longer gaps, unlike in Redis. */
  private static final long LONGEST_DIGESTED_GAP = 1000;

  private ArrayValues(Database database) {
    super(database, TYPE);
  }

  public static ArrayValues of(Database database) {
    return (ArrayValues) database.collections(TYPE);
  }

  /** Is shown elements one by one; must not change the database. */
  @FunctionalInterface
  public interface Visitor {
    /**
     * @param element good until the visitor returns
     * @return false when no more are wanted
     */
    boolean element(long index, Item element);
  }

  private SparseArray big(long record) {
    return (SparseArray) structure(record);
  }

  private static int firstPair(byte[] array, int start) {
    return Listpack.end(array, start + Listpack.HEADER_BYTES);
  }

  // ---- Reading ----

  /** The element at an index, or null. Good until the next call. */
  public Item get(long record, long index) {
    if (isBig(record)) {
      return big(record).get(index, item);
    }
    byte[] array = array(record);
    int start = start(record);
    int pair = ArrayNode.seek(array, start, firstPair(array, start), index);
    return ArrayNode.isAt(array, start, pair, index)
        ? item.entry(array, ArrayNode.element(array, pair))
        : null;
  }

  /** One more than the greatest index that has an element, as a number without a sign. */
  public long length(long record) {
    return isBig(record)
        ? big(record).length()
        : ArrayNode.lastPlace(array(record), start(record)) + 1;
  }

  /**
   * The index at which the next insertion goes: 0 as long as there was none, {@link #EXHAUSTED}
   * after the greatest.
   */
  public long next(long record) {
    return isBig(record)
        ? big(record).next()
        : Listpack.integer(array(record), start(record) + Listpack.HEADER_BYTES);
  }

  /** Shows the elements of a range; false when the visitor had enough. */
  public boolean visit(long record, IndexRange range, Visitor visitor) {
    if (isBig(record)) {
      return big(record).visit(range, visitor);
    }
    byte[] array = array(record);
    int start = start(record);
    return visitPairs(array, start, firstPair(array, start), 0, range, item, visitor);
  }

  /** Shows those pairs of a node that lie in a range; the node must not begin behind it. */
  static boolean visitPairs(
      byte[] array, int start, int first, long base, IndexRange range, Item item, Visitor visitor) {
    int low =
        range.beginsBy(base) ? first : ArrayNode.seek(array, start, first, range.least() - base);
    int high = ArrayNode.seek(array, start, first, range.greatest() - base + 1);
    int position = range.backwards() ? high : low;
    while (range.backwards() ? position > low : position < high) {
      int pair = range.backwards() ? ArrayNode.previous(array, start, position) : position;
      item.entry(array, ArrayNode.element(array, pair));
      if (!visitor.element(base + Listpack.integer(array, pair), item)) {
        return false;
      }
      position = range.backwards() ? pair : ArrayNode.next(array, pair);
    }
    return true;
  }

  /** In how many nodes an array lies, of which a small one is one. */
  public long nodeCount(long record) {
    return isBig(record) ? big(record).nodeCount() : 1;
  }

  // ---- Whole, for those who write it down ----

  @Override
  public void tell(long record, ItemSink parts) {
    tellNext(next(record), parts);
    visit(record, IndexRange.ALL, (index, element) -> tellElement(index, element, parts));
  }

  /** Shows a small array, copied out of its record, as an RDB has it. */
  public static void tellSmall(byte[] array, int start, ItemSink parts) {
    parts.length(Listpack.count(array, start) / 2);
    tellNext(Listpack.integer(array, start + Listpack.HEADER_BYTES), parts);
    visitPairs(
        array,
        start,
        firstPair(array, start),
        0,
        IndexRange.ALL,
        new Item(),
        (index, element) -> tellElement(index, element, parts));
  }

  /** Shows whether anything was inserted and, if so, the index at which that was last. */
  static void tellNext(long next, ItemSink parts) {
    parts.length(next == 0 ? 0 : 1);
    if (next != 0) {
      parts.length(next - 1);
    }
  }

  static boolean tellElement(long index, Item element, ItemSink parts) {
    parts.length(index);
    parts.string(element);
    return true;
  }

  // ---- Writing ----

  /**
   * A new array for a key that a lookup for writing has just not found; it must be given an element
   * at once.
   */
  public long create(Arguments words, int key) {
    long created = createSmall(words, key, Encoding.SLICED_ARRAY);
    long begun = splice(created, Listpack.HEADER_BYTES, 0, Listpack.entryBytes(0), 1);
    Listpack.writeEntry(array(begun), start(begun) + Listpack.HEADER_BYTES, 0);
    return begun;
  }

  /**
   * Puts an element at an index; {@link #record} says where the record is now.
   *
   * @return true when there was none
   */
  public boolean set(long record, long index, byte[] value, int offset, int length) {
    at(record);
    if (!isBig(record)) {
      byte[] array = array(record);
      int start = start(record);
      int pair = ArrayNode.seek(array, start, firstPair(array, start), index);
      boolean found = ArrayNode.isAt(array, start, pair, index);
      int oldBytes = found ? ArrayNode.next(array, pair) - pair : 0;
      int newBytes =
          length < SparseArray.NODE_BYTES
              ? ArrayNode.pairBytes(index, value, offset, length)
              : SparseArray.NODE_BYTES;
      if (Listpack.bytes(array, start) - oldBytes + newBytes <= SparseArray.NODE_BYTES) {
        int from = pair - start;
        long changed = splice(record, from, oldBytes, newBytes, found ? 0 : 2);
        ArrayNode.writePair(array(changed), start(changed) + from, index, value, offset, length);
        return !found;
      }
      grow(record);
    }
    return big(record()).set(index, value, offset, length);
  }

  private void grow(long record) {
    byte[] small = smallBytes(record);
    SparseArray grown = new SparseArray(database.contents());
    grown.addAll(small, firstPair(small, 0));
    grown.setNext(next(record));
    moveToStructure(record, Encoding.SLICED_ARRAY, grown);
  }

  /** Says where the next insertion goes; {@link #record} says where the record is now. */
  public void setNext(long record, long next) {
    at(record);
    if (isBig(record)) {
      big(record).setNext(next);
      return;
    }
    int oldBytes = firstPair(array(record), start(record)) - start(record) - Listpack.HEADER_BYTES;
    long changed = splice(record, Listpack.HEADER_BYTES, oldBytes, Listpack.entryBytes(next), 0);
    Listpack.writeEntry(array(changed), start(changed) + Listpack.HEADER_BYTES, next);
  }

  /**
   * Removes the elements of a range. The last one takes the key with it; {@link #record} says where
   * the record is now, or 0.
   *
   * @return how many there were
   */
  public long remove(long record, IndexRange range) {
    at(record);
    if (range.least() == 0 && !range.endsBefore(length(record) - 1)) {
      long all = count(record);
      database.store().remove(record);
      at(0);
      return all;
    }
    long removed = isBig(record) ? big(record).remove(range) : removeSmall(record, range);
    if (count(record()) == 0) {
      deleteEmpty(record());
    }
    return removed;
  }

  /**
   * Leaves only a run of elements: the one at an index and those before it, up to the first place
   * without an element; the last place counts as the one before the first. The run is moved to the
   * beginning. {@link #record} says where the record is now; if nothing is left, it must be given
   * an element at once.
   *
   * @param most how many elements are left at most
   * @return how many there are
   */
  public long keepRun(long record, long last, long most) {
    long length = length(record);
    long run = runLength(record, new IndexRange(0, last, true), most);
    long older =
        run == last + 1 && last + 1 != length
            ? runLength(record, new IndexRange(last + 1, length - 1, true), most - run)
            : 0;
    SparseArray kept = new SparseArray(database.contents());
    if (older > 0) {
      append(kept, record, new IndexRange(length - older, length - 1, false));
    }
    if (run > 0) {
      append(kept, record, new IndexRange(last - run + 1, last, false));
    }
    replace(record, kept);
    return older + run;
  }

  /** How many elements there are without a gap from the end of a range on, backwards. */
  private long runLength(long record, IndexRange range, long most) {
    long[] run = {0};
    visit(
        record,
        range,
        (index, element) -> {
          boolean belongs = run[0] < most && index == range.greatest() - run[0];
          run[0] += belongs ? 1 : 0;
          return belongs;
        });
    return run[0];
  }

  private void append(SparseArray target, long record, IndexRange range) {
    visit(
        record,
        range,
        (index, element) -> {
          byte[] bytes = element.bytes();
          target.set(target.count(), bytes, 0, bytes.length);
          return true;
        });
  }

  private void replace(long record, SparseArray other) {
    byte[] small = other.smallBytes();
    if (small != null) {
      other.reclaim(Long.MAX_VALUE);
      replaceSmall(record, Encoding.SLICED_ARRAY, small, small.length);
      return;
    }
    moveToStructure(record, Encoding.SLICED_ARRAY, other);
  }

  private long removeSmall(long record, IndexRange range) {
    byte[] array = array(record);
    int start = start(record);
    int first = ArrayNode.seek(array, start, firstPair(array, start), range.least());
    int end = ArrayNode.seek(array, start, first, range.greatest() + 1);
    int pairs = ArrayNode.count(array, first, end);
    if (pairs > 0) {
      splice(record, first - start, end - first, 0, -2 * pairs);
    }
    return pairs;
  }

  @Override
  protected void digest(long record, Digest digest) {
    long[] expected = {0};
    visit(
        record,
        IndexRange.ALL,
        (index, element) -> {
          digestGap(digest, index - expected[0]);
          digest.mix(element);
          expected[0] = index + 1;
          return true;
        });
  }

  /** As Redis 8.8, except that a long gap is mixed as its length: Redis would never finish. */
  private static void digestGap(Digest digest, long gap) {
    if (Long.compareUnsigned(gap, LONGEST_DIGESTED_GAP) > 0) {
      digest.mix(Long.toUnsignedString(gap));
      return;
    }
    for (long i = 0; i < gap; i++) {
      digest.mix("(null)");
    }
  }
}
