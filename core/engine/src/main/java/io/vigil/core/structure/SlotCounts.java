package io.vigil.core.structure;

import io.vigil.core.base.KeySlot;

/**
 * How many elements each hash slot has, as a tree of sums (Fenwick, 1994): a change of one slot,
 * and the slot of the n-th element, cost 14 steps each, however many slots are empty.
 *
 * <pre>
 *   i          1     2     3     4      5     6     7     8
 *   sums[i]   [0]  [0 1]  [2]  [0..3]  [4]  [4 5]  [6]  [0..7]     the slots summed up: as many as the lowest bit of i, up to i - 1
 * </pre>
 */
final class SlotCounts {
  private final long[] sums = new long[KeySlot.COUNT + 1];

  /** Elements of all slots. */
  long total() {
    return sums[KeySlot.COUNT];
  }

  /** Bytes that the sums take. */
  static long bytes() {
    return 8L * (KeySlot.COUNT + 1);
  }

  /** A slot has so many elements more; less than 0 for fewer. */
  void add(int slot, int more) {
    for (int i = slot + 1; i <= KeySlot.COUNT; i += i & -i) {
      sums[i] += more;
    }
  }

  /** Elements of all slots below this one, which may be {@link KeySlot#COUNT}. */
  long before(int slot) {
    long sum = 0;
    for (int i = slot; i > 0; i -= i & -i) {
      sum += sums[i];
    }
    return sum;
  }

  /** The slot of an element by its number, from 0 up to {@link #total}, counted slot after slot. */
  int slotOf(long element) {
    int slot = 0;
    long left = element;
    for (int width = KeySlot.COUNT / 2; width > 0; width /= 2) {
      if (sums[slot + width] <= left) {
        slot += width;
        left -= sums[slot];
      }
    }
    return slot;
  }

  /** The first slot with elements from this one on, or -1. */
  int next(int slot) {
    long before = before(slot);
    return before == total() ? -1 : slotOf(before);
  }
}
