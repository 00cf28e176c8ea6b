package io.vigil.core.type.array;

import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.type.CollectionBuilder;

/**
 * Puts together an array as it stands in a file: where insertions go, and elements in any order.
 */
public final class ArrayBuilder extends CollectionBuilder {
  private final SparseArray array;

  public ArrayBuilder(Database database) {
    super(database);
    this.array = new SparseArray(database.contents());
  }

  /** Where the next insertion goes; see {@link ArrayValues#next}. */
  public void next(long value) {
    array.setNext(value);
  }

  /**
   * Puts an element at an index, which is no greater than {@link ArrayValues#GREATEST}; one that is
   * there already is replaced.
   */
  public void set(long index, byte[] value, int offset, int length) {
    array.set(index, value, offset, length);
  }

  @Override
  public boolean add(byte[] value, int offset, int length) {
    throw new UnsupportedOperationException("an array is not a row of items");
  }

  @Override
  public long count() {
    return array.count();
  }

  @Override
  public void attach(byte[] key, int offset, int length, long deadlineMs) {
    byte[] small = array.smallBytes();
    if (small == null) {
      attachStructure(
          ValueType.ARRAY, array, Encoding.SLICED_ARRAY, key, offset, length, deadlineMs);
      return;
    }
    array.reclaim(Long.MAX_VALUE);
    attachSmall(
        ValueType.ARRAY,
        Encoding.SLICED_ARRAY,
        small,
        small.length,
        key,
        offset,
        length,
        deadlineMs);
  }

  @Override
  public void abandon() {
    abandonStructure(array);
  }
}
