package io.vigil.core.structure;

import io.vigil.core.base.Invariant;
import io.vigil.core.memory.Allocator;
import io.vigil.core.memory.Pages;
import java.util.Arrays;

/**
 * A sorted set of (key, id) pairs in paged memory, with exact counts of ranges. Keys are signed and
 * take 8 bytes, or 4 if all fit an int; ids are not negative. A tree of three levels: leaves in
 * pages, branches of them on the heap, and an array of branches.
 */
public final class SortedPairs {
  private static final int LEAF_PAIRS = 256;
  private static final int BRANCH_LEAVES = 256;
  private static final int LEAF_STEP = 16;

  private final Allocator allocator;
  private final Pages pages;
  private final int keyBytes;
  private final int pairBytes;
  private Branch[] branches = new Branch[1];
  private int branchCount;
  private long size;
  private long bytes;

  // The place that `seek` found: the first pair that is not less than the one sought.
  private int atBranch;
  private int atLeaf;
  private int atPair;

  /** Receives pairs in order, and must not change the set. */
  @FunctionalInterface
  public interface Visitor {
    /** Returns false to stop. */
    boolean visit(long key, int id);
  }

  /** Each leaf is filed under a pair that is at most its first and above all of the one before. */
  private static final class Branch {
    long[] leaves = new long[1];
    long[] keys = new long[1];
    int[] ids = new int[1];
    short[] counts = new short[1];
    int leafCount;
    int size;

    void resize(int capacity) {
      leaves = Arrays.copyOf(leaves, capacity);
      keys = Arrays.copyOf(keys, capacity);
      ids = Arrays.copyOf(ids, capacity);
      counts = Arrays.copyOf(counts, capacity);
    }

    void copy(int from, Branch target, int to, int length) {
      System.arraycopy(leaves, from, target.leaves, to, length);
      System.arraycopy(keys, from, target.keys, to, length);
      System.arraycopy(ids, from, target.ids, to, length);
      System.arraycopy(counts, from, target.counts, to, length);
    }

    boolean startsAfter(int leaf, long key, int id) {
      return keys[leaf] > key || keys[leaf] == key && ids[leaf] > id;
    }
  }

  public SortedPairs(Allocator allocator, int keyBytes) {
    this.allocator = allocator;
    this.pages = allocator.pages();
    this.keyBytes = keyBytes;
    this.pairBytes = keyBytes + Integer.BYTES;
  }

  /** A key that sorts as the number does; both zeros are one. */
  public static long keyOf(double value) {
    long bits = Double.doubleToLongBits(value + 0.0);
    return bits ^ (bits >> 63 & Long.MAX_VALUE);
  }

  /** A key that sorts as the first 8 bytes of a string do, unsigned, padded with {@code pad}. */
  public static long keyOf(byte[] text, int offset, int length, int pad) {
    long key = 0;
    for (int i = 0; i < Long.BYTES; i++) {
      key = key << 8 | (i < length ? text[offset + i] & 0xff : pad);
    }
    return key ^ Long.MIN_VALUE;
  }

  public long size() {
    return size;
  }

  // ---- Reading ----

  private long keyAt(long leaf, int pair) {
    long address = leaf + (long) pair * pairBytes;
    return keyBytes == Long.BYTES ? pages.getLong(address) : pages.getInt(address);
  }

  private int idAt(long leaf, int pair) {
    return pages.getInt(leaf + (long) pair * pairBytes + keyBytes);
  }

  /** True if the pair is there. The set must not be empty. */
  private boolean seek(long key, int id) {
    int low = 0;
    for (int high = branchCount - 1; low < high; ) {
      int middle = (low + high + 1) >>> 1;
      if (branches[middle].startsAfter(0, key, id)) {
        high = middle - 1;
      } else {
        low = middle;
      }
    }
    atBranch = low;
    Branch branch = branches[low];
    low = 0;
    for (int high = branch.leafCount - 1; low < high; ) {
      int middle = (low + high + 1) >>> 1;
      if (branch.startsAfter(middle, key, id)) {
        high = middle - 1;
      } else {
        low = middle;
      }
    }
    atLeaf = low;
    long leaf = branch.leaves[low];
    int count = branch.counts[low];
    low = 0;
    for (int high = count; low < high; ) {
      int middle = (low + high) >>> 1;
      long found = keyAt(leaf, middle);
      if (found < key || found == key && idAt(leaf, middle) < id) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    atPair = low;
    return low < count && keyAt(leaf, low) == key && idAt(leaf, low) == id;
  }

  public boolean contains(long key, int id) {
    return size > 0 && seek(key, id);
  }

  /**
   * Visits the pairs from (key, id) on whose keys are at most {@code lastKey}; false if the visitor
   * stopped. The visitor may read the set.
   */
  public boolean visit(long key, int id, long lastKey, Visitor visitor) {
    if (size == 0) {
      return true;
    }
    seek(key, id);
    int leaf = atLeaf;
    int pair = atPair;
    for (int index = atBranch; index < branchCount; index++, leaf = 0) {
      for (Branch branch = branches[index]; leaf < branch.leafCount; leaf++, pair = 0) {
        for (long address = branch.leaves[leaf]; pair < branch.counts[leaf]; pair++) {
          long found = keyAt(address, pair);
          if (found > lastKey) {
            return true;
          }
          if (!visitor.visit(found, idAt(address, pair))) {
            return false;
          }
        }
      }
    }
    return true;
  }

  /** The number of pairs whose keys lie between two bounds, both included. */
  public long count(long firstKey, long lastKey) {
    return size == 0 || firstKey > lastKey
        ? 0
        : rank(lastKey, Integer.MAX_VALUE) - rank(firstKey, 0);
  }

  private long rank(long key, int id) {
    seek(key, id);
    long rank = atPair;
    for (int i = 0; i < atBranch; i++) {
      rank += branches[i].size;
    }
    for (int i = 0; i < atLeaf; i++) {
      rank += branches[atBranch].counts[i];
    }
    return rank;
  }

  // ---- Changes ----

  /** False if the pair was there. */
  public boolean add(long key, int id) {
    if (size == 0) {
      branches[branchCount++] = new Branch();
      insertLeaf(branches[0], 0, allocate(1), Long.MIN_VALUE, 0);
    }
    if (seek(key, id)) {
      return false;
    }
    if (branches[atBranch].counts[atLeaf] == LEAF_PAIRS) {
      splitLeaf();
      seek(key, id);
    }
    Branch branch = branches[atBranch];
    int count = branch.counts[atLeaf];
    if ((count + 1) * pairBytes > allocator.capacity(branch.leaves[atLeaf])) {
      relocate(branch, atLeaf, count + 1);
    }
    long address = branch.leaves[atLeaf] + (long) atPair * pairBytes;
    pages.copy(address, address + pairBytes, (count - atPair) * pairBytes);
    if (keyBytes == Long.BYTES) {
      pages.putLong(address, key);
    } else {
      pages.putInt(address, Math.toIntExact(key));
    }
    pages.putInt(address + keyBytes, id);
    branch.counts[atLeaf]++;
    branch.size++;
    size++;
    return true;
  }

  private void splitLeaf() {
    Branch branch = branches[atBranch];
    int half = LEAF_PAIRS / 2;
    long leaf = allocate(half);
    pages.copy(branch.leaves[atLeaf] + (long) half * pairBytes, leaf, half * pairBytes);
    insertLeaf(branch, atLeaf + 1, leaf, keyAt(leaf, 0), idAt(leaf, 0));
    branch.counts[atLeaf] = (short) half;
    branch.counts[atLeaf + 1] = (short) half;
    relocate(branch, atLeaf, half);
    if (branch.leafCount == BRANCH_LEAVES) {
      splitBranch(branch);
    }
  }

  private void insertLeaf(Branch branch, int at, long leaf, long key, int id) {
    if (branch.leafCount == branch.leaves.length) {
      branch.resize(Math.min(BRANCH_LEAVES, branch.leafCount + branch.leafCount / 2 + 1));
    }
    branch.copy(at, branch, at + 1, branch.leafCount++ - at);
    branch.leaves[at] = leaf;
    branch.keys[at] = key;
    branch.ids[at] = id;
    branch.counts[at] = 0;
  }

  private void splitBranch(Branch branch) {
    int half = BRANCH_LEAVES / 2;
    Branch upper = new Branch();
    upper.resize(half);
    branch.copy(half, upper, 0, half);
    branch.resize(half);
    branch.leafCount = half;
    upper.leafCount = half;
    for (short count : upper.counts) {
      upper.size += count;
    }
    branch.size -= upper.size;
    if (branchCount == branches.length) {
      branches = Arrays.copyOf(branches, 2 * branchCount);
    }
    System.arraycopy(branches, atBranch + 1, branches, atBranch + 2, branchCount++ - atBranch - 1);
    branches[atBranch + 1] = upper;
  }

  /** False if the pair was not there. */
  public boolean remove(long key, int id) {
    if (!contains(key, id)) {
      return false;
    }
    Branch branch = branches[atBranch];
    int count = --branch.counts[atLeaf];
    long leaf = branch.leaves[atLeaf];
    long address = leaf + (long) atPair * pairBytes;
    pages.copy(address + pairBytes, address, (count - atPair) * pairBytes);
    branch.size--;
    size--;
    if (count == 0) {
      removeLeaf(atBranch, atLeaf);
    } else if (atLeaf > 0 && count + branch.counts[atLeaf - 1] <= LEAF_PAIRS / 2) {
      int before = branch.counts[atLeaf - 1];
      relocate(branch, atLeaf - 1, before + count);
      pages.copy(leaf, branch.leaves[atLeaf - 1] + (long) before * pairBytes, count * pairBytes);
      branch.counts[atLeaf - 1] = (short) (before + count);
      removeLeaf(atBranch, atLeaf);
    } else if ((count + 2 * LEAF_STEP) * pairBytes * 2 <= allocator.capacity(leaf)) {
      relocate(branch, atLeaf, count);
    }
    return true;
  }

  private void removeLeaf(int index, int leaf) {
    Branch branch = branches[index];
    free(branch.leaves[leaf]);
    long key = branch.keys[0];
    int id = branch.ids[0];
    branch.copy(leaf + 1, branch, leaf, --branch.leafCount - leaf);
    if (branch.leafCount == 0) {
      System.arraycopy(branches, index + 1, branches, index, --branchCount - index);
      branches[branchCount] = null;
    }
    // A smaller pair must not enter a first leaf that is filed under a greater one.
    Branch heir = branch.leafCount > 0 ? branch : index == 0 ? branches[0] : null;
    if (heir != null) {
      heir.keys[0] = key;
      heir.ids[0] = id;
    }
  }

  // ---- Memory ----

  private long allocate(int pairs) {
    int room = pairs < LEAF_STEP ? pairs : Math.min(LEAF_PAIRS, pairs + LEAF_STEP);
    long leaf = allocator.allocate(room * pairBytes);
    bytes += allocator.capacity(leaf);
    return leaf;
  }

  private void free(long leaf) {
    bytes -= allocator.capacity(leaf);
    allocator.free(leaf);
  }

  private void relocate(Branch branch, int leaf, int pairs) {
    long moved = allocate(pairs);
    pages.copy(branch.leaves[leaf], moved, branch.counts[leaf] * pairBytes);
    free(branch.leaves[leaf]);
    branch.leaves[leaf] = moved;
  }

  /** Bytes of its blocks. The branches take another 2 % of that on the heap. */
  public long bytes() {
    return bytes;
  }

  /** Moves a few leaves where the allocator asks for it; returns the next cursor, 0 at the end. */
  public int moveStep(int cursor) {
    int index = cursor / BRANCH_LEAVES;
    if (index >= branchCount) {
      return 0;
    }
    Branch branch = branches[index];
    int end = Math.min(branch.leafCount, cursor % BRANCH_LEAVES + 8);
    for (int leaf = cursor % BRANCH_LEAVES; leaf < end; leaf++) {
      if (allocator.shouldMove(branch.leaves[leaf])) {
        relocate(branch, leaf, branch.counts[leaf]);
      }
    }
    return index * BRANCH_LEAVES + (end < branch.leafCount ? end : BRANCH_LEAVES);
  }

  /** Removes the pairs of the last {@code units} leaves; returns how many leaves there were. */
  public long reclaim(long units) {
    long freed = 0;
    for (; freed < units && branchCount > 0; freed++) {
      Branch last = branches[branchCount - 1];
      last.size -= last.counts[last.leafCount - 1];
      size -= last.counts[last.leafCount - 1];
      removeLeaf(branchCount - 1, last.leafCount - 1);
    }
    return freed;
  }

  /** Fails unless every pair is found, and counted, where it lies. */
  public void verify() {
    long[] seen = {0};
    visit(
        Long.MIN_VALUE,
        0,
        Long.MAX_VALUE,
        (key, id) -> {
          Invariant.check(contains(key, id) && rank(key, id) == seen[0]++, "pair out of place");
          return true;
        });
    Invariant.check(seen[0] == size, "pairs miscounted");
  }
}
