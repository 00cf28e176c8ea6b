package io.vigil.core.type;

import io.vigil.core.keyspace.CollectionValues;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.ElementTable;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.structure.Listpack;
import java.util.Arrays;

/** Builds a collection of unique keys: as a listpack at first, in a table when it grows. */
public abstract class TableBuilder extends CollectionBuilder {
  private final boolean pairs;
  protected byte[] small = new byte[64];
  protected ElementTable table;
  protected long count;
  protected long longest;

  /** How many elements a table is made for; 0 if that is unknown. */
  protected long expected;

  protected TableBuilder(Database database, ValueType type, boolean pairs) {
    super(database, type);
    this.pairs = pairs;
    Listpack.writeEmpty(small, 0);
  }

  /** The encoding that Redis would choose for the elements so far. */
  protected abstract Encoding encoding();

  @Override
  public long count() {
    return count;
  }

  protected final boolean contains(byte[] array, int offset, int length) {
    if (table != null) {
      return table.find(array, offset, length) != 0;
    }
    int first = Listpack.first(small, 0);
    return Listpack.find(small, first, array, offset, length, pairs ? 1 : 0) != Listpack.NONE;
  }

  protected final boolean staysSmall(long moreBytes) {
    return table == null
        && Listpack.bytes(small, 0) + moreBytes <= CollectionValues.SMALL_BYTES
        && (encoding() != Encoding.HASHTABLE || count <= CollectionValues.SMALL_COUNT);
  }

  protected final int gap(int bytes, int entries) {
    int end = Listpack.bytes(small, 0) - 1;
    if (small.length < end + 1 + bytes) {
      small = Arrays.copyOf(small, Math.max(end + 1 + bytes, 2 * small.length));
    }
    Listpack.splice(small, 0, end, 0, bytes, entries);
    return end;
  }

  protected final void useTable() {
    if (table != null) {
      return;
    }
    table =
        new ElementTable(
            database.contents(), pairs ? ElementTable.Payload.STRING : ElementTable.Payload.NONE);
    table.reserve(expected);
    Item key = new Item();
    for (int entry = Listpack.first(small, 0);
        entry != Listpack.NONE;
        entry = Listpack.next(small, entry)) {
      key.entry(small, entry);
      if (pairs) {
        entry = Listpack.end(small, entry);
        byte[] value = Listpack.element(small, entry);
        table.putText(key.array(), key.offset(), (int) key.length(), value, 0, value.length);
      } else {
        table.putMember(key.array(), key.offset(), (int) key.length());
      }
    }
  }

  @Override
  public void abandon() {
    if (table != null) {
      abandonStructure(table);
      table = null;
    }
  }
}
