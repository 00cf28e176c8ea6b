package io.vigil.core.type.list;

import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.keyspace.ListLimits;
import io.vigil.core.structure.Listpack;
import io.vigil.core.type.CollectionBuilder;
import java.util.Arrays;

/** Puts together a list: as a listpack on the heap at first, in nodes when it grows. */
public final class ListBuilder extends CollectionBuilder {
  private byte[] small = new byte[64];
  private Quicklist list;
  private long count;

  public ListBuilder(Database database) {
    super(database, ListValues.TYPE);
    Listpack.writeEmpty(small, 0);
  }

  @Override
  public long count() {
    return count;
  }

  @Override
  public boolean add(byte[] array, int offset, int length) {
    count++;
    int bytes = Listpack.bytes(small, 0);
    ListLimits limits = database.keyspace().settings().lists;
    long grown = bytes + ListValues.entryBytes(limits, array, offset, length);
    if (list == null && !limits.admits((int) count - 1, grown)) {
      list = new Quicklist(database.contents());
      if (count > 1) {
        list.addListpack(small, 0, bytes);
      }
    }
    if (list != null) {
      list.push(false, array, offset, length);
      return true;
    }
    int more = Listpack.entryBytes(array, offset, length);
    if (small.length < bytes + more) {
      small = Arrays.copyOf(small, Math.max(bytes + more, 2 * small.length));
    }
    Listpack.splice(small, 0, bytes - 1, 0, more, 1);
    Listpack.writeEntry(small, bytes - 1, array, offset, length);
    return true;
  }

  @Override
  public void attach(byte[] key, int offset, int length, long deadlineMs) {
    if (list != null) {
      attachStructure(list, Encoding.QUICKLIST, key, offset, length, deadlineMs);
    } else {
      int bytes = Listpack.bytes(small, 0);
      attachSmall(Encoding.QUICKLIST, small, bytes, key, offset, length, deadlineMs);
    }
  }

  @Override
  public void abandon() {
    if (list != null) {
      abandonStructure(list);
      list = null;
    }
  }
}
