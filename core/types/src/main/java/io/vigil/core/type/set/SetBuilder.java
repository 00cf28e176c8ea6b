package io.vigil.core.type.set;

import io.vigil.core.base.Numbers;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.structure.Intset;
import io.vigil.core.structure.Listpack;
import io.vigil.core.type.TableBuilder;
import java.util.BitSet;

/** Builds a set from its members. */
final class SetBuilder extends TableBuilder {
  private static final int FILTER_BITS = 1 << 14;
  private static final int FILTERED_FROM = 16;

  private boolean integers = true;

  /** A bit for each member's hash, which spares most searches of the listpack; may be null. */
  private BitSet filter;

  SetBuilder(Database database) {
    super(database, SetValues.TYPE, false);
  }

  /** A builder for about so many members. */
  SetBuilder(Database database, long expected) {
    this(database);
    this.expected = expected;
    filter = expected < FILTERED_FROM ? null : new BitSet(FILTER_BITS);
  }

  private boolean isInListpack(byte[] array, int offset, int length) {
    if (filter != null) {
      int bit = (int) (database.records().hash(array, offset, length) >>> 16) & (FILTER_BITS - 1);
      if (!filter.get(bit)) {
        filter.set(bit);
        return false;
      }
    }
    return contains(array, offset, length);
  }

  @Override
  public boolean add(byte[] array, int offset, int length) {
    if (table == null
        ? isInListpack(array, offset, length)
        : !table.putMember(array, offset, length)) {
      return false;
    }
    longest = Math.max(longest, length);
    integers = integers && Numbers.isLong(array, offset, length);
    count++;
    if (table != null) {
      return true;
    }
    int more = Listpack.entryBytes(array, offset, length);
    if (staysSmall(more)) {
      int at = gap(more, 1);
      Listpack.writeEntry(small, at, array, offset, length);
    } else {
      useTable();
      table.putMember(array, offset, length);
    }
    return true;
  }

  @Override
  protected Encoding encoding() {
    if (formerEncoding == Encoding.LISTPACK || formerEncoding == Encoding.HASHTABLE) {
      return formerEncoding;
    }
    return SetValues.encoding(database.keyspace().config(), integers, count, longest);
  }

  @Override
  public void attach(byte[] key, int offset, int length, long keyExpiryMs) {
    Encoding encoding = encoding();
    if (!staysSmall(0)) {
      useTable();
      if (expected > count) {
        table.trim();
      }
      attachStructure(table, encoding, key, offset, length, keyExpiryMs);
      return;
    }
    byte[] bytes = encoding == Encoding.INTSET ? asIntset() : small;
    int size = encoding == Encoding.INTSET ? bytes.length : Listpack.bytes(bytes, 0);
    attachSmall(encoding, bytes, size, key, offset, length, keyExpiryMs);
  }

  private byte[] asIntset() {
    long[] values = new long[(int) count];
    int width = 2;
    int at = 0;
    for (int entry = Listpack.first(small, 0);
        entry != Listpack.NONE;
        entry = Listpack.next(small, entry)) {
      values[at] = Listpack.integer(small, entry);
      width = Math.max(width, Intset.widthOf(values[at]));
      at++;
    }
    return Intset.of(values, width);
  }
}
