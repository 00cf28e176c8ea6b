package io.vigil.core.cluster.commands;

import io.vigil.core.base.KeySlot;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.keyspace.SlotWalk;
import java.util.BitSet;

/** The memory of some slots, measured for one reply of CLUSTER SLOT-STATS. */
final class SlotSizes {
  private final ClusterContext context;
  private final long[] bytes = new long[KeySlot.COUNT];
  private final SlotWalk walk;

  SlotSizes(ClusterContext context, BitSet slots) {
    this.context = context;
    this.walk = context.server().measure(slots, (slot, sum, largest) -> bytes[slot] = sum);
  }

  /** Bytes of a slot that has been measured. */
  long bytes(int measured) {
    return bytes[measured];
  }

  /** Goes on for a turn; true when all is measured. */
  boolean step() {
    return walk.step();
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
