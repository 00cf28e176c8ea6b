package io.vigil.core.type.array;

import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.type.CollectionBuilder;

/**
 * Puts together an array as it stands in a file: where insertions go, and elements in any order.
 */
public final class ArrayBuilder extends CollectionBuilder {
  private final SparseArray array;
  private long index;

  ArrayBuilder(Database database) {
    super(database, ArrayValues.TYPE);
    this.array = new SparseArray(database.contents());
  }

  @Override
  public void part(Part part) {
    array.setNext(((ArrayReader.InsertIndex) part).next());
  }

  @Override
  public void integer(long nextIndex) {
    index = nextIndex;
  }

  @Override
  public boolean add(byte[] value, int offset, int length) {
    array.set(index, value, offset, length);
    return true;
  }

  @Override
  public long count() {
    return array.count();
  }

  @Override
  public void attach(byte[] key, int offset, int length, long deadlineMs) {
    byte[] small = array.smallBytes();
    if (small == null) {
      attachStructure(array, Encoding.SLICED_ARRAY, key, offset, length, deadlineMs);
      return;
    }
    array.reclaim(Long.MAX_VALUE);
    attachSmall(Encoding.SLICED_ARRAY, small, small.length, key, offset, length, deadlineMs);
  }

  @Override
  public void abandon() {
    abandonStructure(array);
  }
}
