package io.vigil.core.type.json;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.Invariant;
import io.vigil.core.memory.Allocator;
import io.vigil.core.memory.Pages;
import java.util.Arrays;

/**
 * A string, object or array that is too large to be packed in its parent: a directory of leaves,
 * each a block with a run of {@link Packed} entries or of a string's bytes.
 *
 * <pre>
 *   leaf   [bytes 2][entries]
 * </pre>
 *
 * <p>No leaf is empty, and each has a block of the smallest size that holds it. A leaf that a
 * snapshot shares is copied before it is changed.
 */
final class Branch {
  /** A leaf is scanned to find an entry, so it has no more than these unless it has only one. */
  static final int LEAF_BYTES = 1024;

  static final int LEAF_ENTRIES = 64;

  private static final int HEADER_BYTES = 2;

  /** A string's leaves fill blocks of this size. */
  static final int STRING_LEAF_BYTES = 8128 - HEADER_BYTES;

  private static final int OBJECT_BYTES = 96;
  private static final int SLOT_BYTES = Long.BYTES + Integer.BYTES;

  private final JsonTree tree;
  private final Pages pages;
  final int id;
  int tag;

  /** Set for an object with many members. */
  MemberIndex index;

  /** The tree's count of snapshots when the branch was created or last preserved. */
  int generation;

  private long[] leaves;

  /** For each leaf, the number of entries up to its end; see {@link #endOf}. */
  private int[] ends;

  /**
   * The ends from leaf {@code shiftedFrom} on are stored less {@code shifted}, so that a change
   * near the previous one does not touch all later leaves.
   */
  private int shiftedFrom;

  private int shifted;

  private int count;

  Branch(JsonTree tree, int id, int tag, int capacity) {
    this.tree = tree;
    this.pages = tree.records().pages;
    this.id = id;
    this.tag = tag;
    leaves = new long[capacity];
    ends = new int[capacity];
  }

  long objectBytes() {
    return OBJECT_BYTES + (long) SLOT_BYTES * leaves.length;
  }

  // ---- Reading

  int leafCount() {
    return count;
  }

  int length() {
    return firstPosition(count);
  }

  int firstPosition(int leaf) {
    return leaf == 0 ? 0 : endOf(leaf - 1);
  }

  private int endOf(int leaf) {
    return leaf < shiftedFrom ? ends[leaf] : ends[leaf] + shifted;
  }

  private void setEnd(int leaf, int end) {
    ends[leaf] = leaf < shiftedFrom ? end : end - shifted;
  }

  private int entries(int leaf) {
    return endOf(leaf) - firstPosition(leaf);
  }

  /** The leaf that holds an existing position. */
  int leafOf(int position) {
    int found =
        position < firstPosition(shiftedFrom)
            ? Arrays.binarySearch(ends, 0, shiftedFrom, position)
            : Arrays.binarySearch(ends, shiftedFrom, count, position - shifted);
    return found >= 0 ? found + 1 : -found - 1;
  }

  long block(int leaf) {
    return leaves[leaf];
  }

  byte[] array(int leaf) {
    return pages.array(leaves[leaf]);
  }

  int start(int leaf) {
    return Pages.index(leaves[leaf]) + HEADER_BYTES;
  }

  int end(int leaf) {
    return start(leaf) + bytes(leaf);
  }

  int bytes(int leaf) {
    return pages.getShort(leaves[leaf]);
  }

  // ---- Changing

  void addLeaf(int leaf, byte[] source, int offset, int bytes, int entries) {
    insertLeaf(leaf, source, offset, bytes, firstPosition(leaf));
    shift(leaf, entries);
  }

  private void insertLeaf(int leaf, byte[] source, int offset, int bytes, int end) {
    if (count == leaves.length) {
      setCapacity(count + count / 2 + 1);
    }
    System.arraycopy(leaves, leaf, leaves, leaf + 1, count - leaf);
    System.arraycopy(ends, leaf, ends, leaf + 1, count - leaf);
    count++;
    shiftedFrom += leaf < shiftedFrom ? 1 : 0;
    long block = tree.allocate(HEADER_BYTES + bytes);
    pages.putShort(block, bytes);
    pages.copyIn(source, offset, block + HEADER_BYTES, bytes);
    leaves[leaf] = block;
    setEnd(leaf, end);
  }

  /** Drops the directory's spare capacity. */
  void trim() {
    setCapacity(count);
  }

  private void setCapacity(int capacity) {
    tree.charge((long) SLOT_BYTES * (capacity - leaves.length));
    leaves = Arrays.copyOf(leaves, capacity);
    ends = Arrays.copyOf(ends, capacity);
  }

  private void shift(int firstLeaf, int entries) {
    if (entries == 0) {
      return;
    }
    for (int i = shiftedFrom; i < firstLeaf; i++) {
      ends[i] += shifted;
    }
    for (int i = firstLeaf; i < shiftedFrom; i++) {
      ends[i] -= shifted;
    }
    shiftedFrom = firstLeaf;
    shifted += entries;
  }

  /** Frees the leaves {@code [from, to)}. */
  void removeLeaves(int from, int to) {
    shift(to, firstPosition(from) - firstPosition(to));
    dropLeaves(from, to);
  }

  private void dropLeaves(int from, int to) {
    for (int i = from; i < to; i++) {
      tree.free(leaves[i]);
    }
    System.arraycopy(leaves, to, leaves, from, count - to);
    System.arraycopy(ends, to, ends, from, count - to);
    count -= to - from;
    shiftedFrom -= Arithmetic.clamp(shiftedFrom - from, 0, to - from);
    if (count < leaves.length / 4) {
      trim();
    }
  }

  /**
   * Replaces {@code oldBytes} of a leaf with a gap of {@code newBytes}, and changes its number of
   * entries. The caller fills the gap and then calls {@link #balance}.
   */
  void resize(int leaf, int offset, int oldBytes, int newBytes, int entries) {
    shift(leaf, entries);
    resizeBlock(leaf, offset, oldBytes, newBytes);
  }

  private void resizeBlock(int leaf, int offset, int oldBytes, int newBytes) {
    Allocator allocator = tree.records().allocator;
    long old = leaves[leaf];
    int tail = bytes(leaf) - offset - oldBytes;
    int gap = HEADER_BYTES + offset;
    int total = gap + newBytes + tail;
    long block = old;
    if (allocator.isShared(old)
        || oldBytes != newBytes && Allocator.blockBytes(total) != allocator.capacity(old)) {
      block = tree.allocate(total);
      pages.copy(old, block, gap);
    } else if (oldBytes == newBytes) {
      return;
    }
    pages.copy(old + gap + oldBytes, block + gap + newBytes, tail);
    pages.putShort(block, total - HEADER_BYTES);
    if (block != old) {
      tree.free(old);
      leaves[leaf] = block;
    }
  }

  /** Splits, merges or drops a container's leaf whose size has changed. */
  void balance(int leaf) {
    int entries = entries(leaf);
    if (entries == 0) {
      dropLeaves(leaf, leaf + 1);
    } else if (entries > LEAF_ENTRIES || entries > 1 && bytes(leaf) > LEAF_BYTES) {
      split(leaf);
    } else if (!mergeWithNext(leaf)) {
      mergeWithNext(leaf - 1);
    }
  }

  private void split(int leaf) {
    int kept = entries(leaf) / 2;
    int middle = Packed.skip(array(leaf), start(leaf), tag == Packed.OBJECT ? 2 * kept : kept);
    int moved = end(leaf) - middle;
    insertLeaf(leaf + 1, array(leaf), middle, moved, endOf(leaf));
    setEnd(leaf, firstPosition(leaf) + kept);
    resizeBlock(leaf, middle - start(leaf), moved, 0);
    for (int half = leaf + 1; half >= leaf; half--) {
      if (entries(half) > LEAF_ENTRIES || entries(half) > 1 && bytes(half) > LEAF_BYTES) {
        split(half);
      }
    }
  }

  /** Merges only well below the limits, so that one entry does not split and merge in turn. */
  private boolean mergeWithNext(int leaf) {
    int next = leaf + 1;
    if (leaf < 0
        || next == count
        || endOf(next) - firstPosition(leaf) > LEAF_ENTRIES * 3 / 4
        || bytes(leaf) > LEAF_BYTES / 2
        || bytes(leaf) + bytes(next) > LEAF_BYTES * 3 / 4) {
      return false;
    }
    int offset = bytes(leaf);
    resizeBlock(leaf, offset, 0, bytes(next));
    System.arraycopy(array(next), start(next), array(leaf), start(leaf) + offset, bytes(next));
    setEnd(leaf, endOf(next));
    dropLeaves(next, next + 1);
    return true;
  }

  /** Appends to a string. */
  void append(byte[] source, int from, int to) {
    int at = from;
    if (count > 0) {
      int last = count - 1;
      int offset = bytes(last);
      int bytes = Math.min(to - at, STRING_LEAF_BYTES - offset);
      resize(last, offset, 0, bytes, bytes);
      System.arraycopy(source, at, array(last), start(last) + offset, bytes);
      at += bytes;
    }
    while (at < to) {
      int bytes = Math.min(to - at, STRING_LEAF_BYTES);
      addLeaf(count, source, at, bytes, bytes);
      at += bytes;
    }
  }

  // ---- As a whole

  /** A directory of the same blocks, for a snapshot. */
  Branch image() {
    Branch image = new Branch(tree, id, tag, count);
    System.arraycopy(leaves, 0, image.leaves, 0, count);
    System.arraycopy(ends, 0, image.ends, 0, count);
    image.count = count;
    image.shiftedFrom = shiftedFrom;
    image.shifted = shifted;
    return image;
  }

  Branch copyTo(JsonTree other) {
    Branch copy = new Branch(other, id, tag, count);
    for (int leaf = 0; leaf < count; leaf++) {
      copy.addLeaf(leaf, array(leaf), start(leaf), bytes(leaf), entries(leaf));
    }
    copy.index = index == null ? null : index.copyTo(other);
    return copy;
  }

  /** Moves a leaf if the allocator asks for it. */
  void move(int leaf) {
    leaves[leaf] = tree.moved(leaves[leaf]);
  }

  /** Checks the leaves and returns the bytes of their blocks. */
  long verify() {
    long blockBytes = 0;
    for (int leaf = 0; leaf < count; leaf++) {
      tree.records().allocator.verifyLive(leaves[leaf]);
      blockBytes += tree.records().allocator.capacity(leaves[leaf]);
      int values = entries(leaf) * (tag == Packed.OBJECT ? 2 : 1);
      int end =
          tag == Packed.STRING
              ? start(leaf) + values
              : Packed.skip(array(leaf), start(leaf), values);
      Invariant.check(values > 0 && end == end(leaf), "entries of a JSON leaf miscounted");
    }
    return blockBytes;
  }
}
