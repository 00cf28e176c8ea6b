package io.vigil.core.cluster.migration;

import io.vigil.core.cluster.local.ClusterContext;
import java.util.BitSet;

/**
 * Deletes the keys of slots that other nodes serve, some in each turn of the loop. Where a slot
 * comes back meanwhile its keys stay: they may be new ones. Which slots are left stands in the
 * file, so that a restart goes on with them; a replica notes them too, in case it has to.
 */
public final class SlotCleaner {
  private static final int KEYS_PER_TURN = 100;
  private static final int WAIT_MS = 10;

  private final ClusterContext context;
  private final SlotMigrations migrations;
  private final MigrationPolicy policy;
  private final BitSet slots;
  private boolean scheduled;

  SlotCleaner(ClusterContext context, SlotMigrations migrations, MigrationPolicy policy) {
    this.context = context;
    this.migrations = migrations;
    this.policy = policy;
    this.slots = context.map().unserved();
  }

  public void add(int slot) {
    slots.set(slot);
    resume();
  }

  /** Goes on with what is left. */
  public void resume() {
    if (!scheduled && next() >= 0) {
      scheduled = true;
      context.schedule(mayDelete() ? 0 : WAIT_MS, this::clean);
    }
  }

  private boolean mayDelete() {
    return !context.server().isPausedOrBusy() && policy.mayDeleteKeys();
  }

  /** The next slot to be cleaned; -1 for none. */
  private int next() {
    if (!context.myself().isPrimary()) {
      return -1;
    }
    int slot = slots.nextSetBit(0);
    while (slot >= 0 && (migrations.fills(slot) || policy.needsKeysOf(slot))) {
      slot = slots.nextSetBit(slot + 1);
    }
    return slot;
  }

  private void clean() {
    scheduled = false;
    int left = mayDelete() ? KEYS_PER_TURN : 0;
    for (int slot = next(); slot >= 0 && left > 0; slot = next()) {
      int deleted = isForeign(slot) ? context.server().deleteKeysIn(slot, left) : 0;
      if (deleted < left) {
        slots.clear(slot);
        context.changed();
      }
      left -= deleted;
    }
    resume();
  }

  /** A tool moves keys by hand into a slot that is marked as importing. */
  private boolean isForeign(int slot) {
    return !policy.trustsSlotMap()
        || (context.map().owner(slot) != context.myself()
            && context.map().importingFrom(slot) == null);
  }
}
