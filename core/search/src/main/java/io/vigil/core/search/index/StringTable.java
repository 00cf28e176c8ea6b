package io.vigil.core.search.index;

import io.vigil.core.base.KeyHash;
import io.vigil.core.memory.Allocator;
import io.vigil.core.structure.Blobs;
import io.vigil.core.structure.Rows;
import io.vigil.core.structure.SortedPairs;
import java.util.Arrays;

/**
 * Numbers distinct byte strings, and gives each a row for its owner's data. The number of a removed
 * string is used again, so numbers differ between nodes and must never decide an answer.
 */
final class StringTable {
  /** Where the owner's part of a row starts. A free row has the next free one there. */
  static final int DATA = Long.BYTES;

  final Rows rows;
  final Blobs strings;
  private final SortedPairs byHash;
  private final KeyHash hasher;
  private int firstFree = -1;
  private int found;

  /** The owner must zero its part of a row before it removes the string. */
  StringTable(Allocator allocator, KeyHash hasher, int dataBytes) {
    this.hasher = hasher;
    rows = new Rows(allocator, DATA + dataBytes);
    strings = new Blobs(allocator);
    byHash = new SortedPairs(allocator, Integer.BYTES);
  }

  int size() {
    return (int) byHash.size();
  }

  /** 0 for a free row. */
  long handle(int id) {
    return rows.getLong(id, 0);
  }

  byte[] copy(int id) {
    return strings.copy(handle(id));
  }

  private int hash(byte[] text) {
    return (int) hasher.hash(text, 0, text.length);
  }

  /** -1 if it is not here. */
  int find(byte[] text) {
    int hash = hash(text);
    boolean isAbsent =
        byHash.visit(
            hash,
            0,
            hash,
            (key, id) -> {
              found = id;
              return !strings.equal(handle(id), text, 0, text.length);
            });
    return isAbsent ? -1 : found;
  }

  int add(byte[] text) {
    int id = firstFree;
    if (id < 0) {
      id = rows.add(0);
    } else {
      firstFree = rows.getInt(id, DATA);
      rows.putInt(id, DATA, 0);
    }
    rows.putLong(id, 0, strings.store(text, 0, text.length));
    byHash.add(hash(text), id);
    return id;
  }

  void remove(int id) {
    byHash.remove(hash(copy(id)), id);
    strings.free(handle(id));
    rows.putLong(id, 0, 0);
    rows.putInt(id, DATA, firstFree);
    firstFree = id;
  }

  int compare(int one, int other) {
    long left = handle(one);
    long right = handle(other);
    return Arrays.compareUnsigned(
        strings.array(left),
        Blobs.offset(left),
        Blobs.offset(left) + strings.length(left),
        strings.array(right),
        Blobs.offset(right),
        Blobs.offset(right) + strings.length(right));
  }

  void addTo(Storage storage) {
    storage.add(strings, this, 0);
    storage.add(rows);
    storage.add(byHash);
  }
}
