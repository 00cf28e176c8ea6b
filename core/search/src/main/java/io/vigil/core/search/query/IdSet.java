package io.vigil.core.search.query;

import io.vigil.core.command.data.SlicedReads.Slice;

/** A set of document numbers whose cost follows its size: a hash table of 64-bit words. */
final class IdSet {
  private final Slice slice;

  /** Each word's number plus one, then its bits. */
  private long[] table = new long[64];

  private int words;
  private int size;

  IdSet(Slice slice) {
    this.slice = slice;
  }

  int size() {
    return size;
  }

  private int find(long word) {
    int at = (int) (word * 0x9e3779b97f4a7c15L >>> 32) & table.length - 2;
    while (table[at] != 0 && table[at] != word) {
      at = at + 2 & table.length - 1;
    }
    return at;
  }

  /** False if it was there. */
  boolean add(int id) {
    if (4 * words >= table.length) {
      grow();
    }
    int word = (id >>> 6) + 1;
    int at = find(word);
    if ((table[at + 1] & 1L << id) != 0) {
      return false;
    }
    words += table[at] == 0 ? 1 : 0;
    table[at] = word;
    table[at + 1] |= 1L << id;
    size++;
    return true;
  }

  void remove(int id) {
    int at = find((id >>> 6) + 1L);
    size -= (int) (table[at + 1] >>> id & 1);
    table[at + 1] &= ~(1L << id);
  }

  private void grow() {
    long[] old = table;
    slice.hold((long) old.length * Long.BYTES);
    table = new long[2 * old.length];
    for (int i = 0; i < old.length; i += 2) {
      if (old[i] != 0) {
        System.arraycopy(old, i, table, find(old[i]), 2);
      }
    }
  }
}
