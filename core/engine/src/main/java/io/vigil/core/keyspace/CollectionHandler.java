package io.vigil.core.keyspace;

import io.vigil.core.memory.Pages;
import io.vigil.core.structure.Intset;
import io.vigil.core.structure.Listpack;

/**
 * All collections: a small one is a listpack or an intset in the record's value area, a big one a
 * {@link Structure}, of which the area holds the handle.
 */
public final class CollectionHandler implements TypeHandler {
  private final int headBytes;
  private final int entries;

  /**
   * @param headBytes what stands before the listpack of a small one
   * @param entries listpack entries per element
   */
  public CollectionHandler(int headBytes, int entries) {
    this.entries = entries;
    this.headBytes = headBytes;
  }

  @Override
  public int valueBytes(Records records, long record) {
    if (records.hasLongValue(record)) {
      return 8;
    }
    long value = records.value(record) + headBytes;
    byte[] array = records.pages.array(value);
    int at = Pages.index(value);
    return isIntset(records, record)
        ? Intset.bytes(array, at)
        : headBytes + Listpack.bytes(array, at);
  }

  @Override
  public long size(Records records, long record) {
    if (records.hasLongValue(record)) {
      return structure(records, record).count();
    }
    long value = records.value(record);
    byte[] array = records.pages.array(value);
    int at = Pages.index(value);
    return isIntset(records, record)
        ? Intset.count(array, at)
        : Listpack.count(array, at) / entriesPerElement(records, record);
  }

  /** Listpack entries per element, including its expiry time if elements have TTLs. */
  int entriesPerElement(Records records, long record) {
    return records.hasFieldDeadlines(record) ? entries + 1 : entries;
  }

  /** True when a small collection is an intset, not a listpack. */
  public static boolean isIntset(Records records, long record) {
    return records.encoding(record) == Encoding.INTSET.code() && !records.hasLongValue(record);
  }

  static Structure structure(Records records, long record) {
    return records.contents.structures.get(records.pages.getLong(records.value(record)));
  }

  @Override
  public void free(Records records, long record) {
    if (records.hasLongValue(record)) {
      structure(records, record).release();
    }
  }

  @Override
  public void duplicate(Records records, long record) {
    if (records.hasLongValue(record)) {
      structure(records, record).share();
    }
  }

  @Override
  public void copyFrom(Records records, long record, Records source, long sourceRecord) {
    if (records.hasLongValue(record)) {
      Structure copy = structure(source, sourceRecord).copyTo(records.contents);
      records.pages.putLong(records.value(record), records.contents.structures.add(copy));
    }
  }

  @Override
  public long blockBytes(Records records, long record) {
    if (!records.hasLongValue(record)) {
      return 0;
    }
    return structure(records, record).blockBytes();
  }

  @Override
  public void move(Records records, long record) {
    if (records.hasLongValue(record)) {
      records.contents.keyspace.mover().meet(structure(records, record));
    }
  }
}
