package io.vigil.core.cluster.commands;

import io.vigil.core.base.KeySlot;
import io.vigil.core.cluster.local.ClusterContext;
import java.util.BitSet;

/**
 * The memory that the keys of some slots take. Nobody keeps count of it while commands run: it is
 * added up when somebody asks, some thousand keys in each turn of the loop, so that a node with
 * many keys serves its clients meanwhile. What changes behind the place that was reached counts as
 * it was.
 */
final class SlotSizes {
  private static final int KEYS_PER_TURN = 5000;

  private final ClusterContext context;
  private final BitSet slots;
  private final long[] bytes = new long[KeySlot.COUNT];
  private int slot;
  private long cursor;
  private int keys;

  SlotSizes(ClusterContext context, BitSet slots) {
    this.context = context;
    this.slots = slots;
    this.slot = slots.nextSetBit(0);
  }

  /** Bytes of a slot that has been measured. */
  long bytes(int measured) {
    return bytes[measured];
  }

  /** Goes on for a turn; true when all is measured. */
  boolean step() {
    keys = 0;
    while (slot >= 0 && keys < KEYS_PER_TURN) {
      cursor = context.server().measureKeysIn(slot, cursor, this::add);
      if (cursor == 0) {
        slot = slots.nextSetBit(slot + 1);
      }
    }
    return slot < 0;
  }

  private void add(long keyBytes) {
    bytes[slot] += keyBytes;
    keys++;
  }

  /** Goes on in further turns, and then calls {@code ready}. */
  void finish(Runnable ready) {
    context.schedule(0, () -> finishStep(ready));
  }

  private void finishStep(Runnable ready) {
    if (step()) {
      ready.run();
    } else {
      finish(ready);
    }
  }
}
