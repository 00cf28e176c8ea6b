package io.vigil.core.cluster.migration;

import java.util.BitSet;

/**
 * Deletes the keys of slots that other nodes serve, some in each turn of the loop. Where a slot
 * comes back meanwhile its keys stay: they may be new ones. Which slots are left stands in the
 * file, so that a restart goes on with them; a replica notes them too, in case it has to.
 */
public final class SlotCleaner {
  private static final int KEYS_PER_TURN = 256;
  private static final int WAIT_MS = 10;

  private final MigrationSite site;
  private final SlotMoves migrations;
  private final MigrationPolicy policy;
  private final BitSet slots;

  /** Null while nothing is being deleted. */
  private Pace pace;

  private boolean scheduled;

  SlotCleaner(MigrationSite site, SlotMoves migrations, MigrationPolicy policy) {
    this.site = site;
    this.migrations = migrations;
    this.policy = policy;
    this.slots = site.unserved();
  }

  public void add(int slot) {
    slots.set(slot);
    schedule(); // Thousands are added at once, so this must not search them.
  }

  /** Goes on with what is left. */
  public void resume() {
    if (!scheduled && next() >= 0) {
      schedule();
    }
  }

  private void schedule() {
    if (!scheduled) {
      scheduled = true;
      site.schedule(!mayDelete() ? WAIT_MS : isAhead() ? 1 : 0, this::clean);
    }
  }

  private boolean mayDelete() {
    return !site.server().isPausedOrBusy() && policy.mayDeleteKeys();
  }

  private boolean isAhead() {
    pace = pace == null ? new Pace(site) : pace;
    return pace.isAhead(site.server().offset());
  }

  /** The next slot to be cleaned; -1 for none. */
  private int next() {
    if (!site.isPrimary()) {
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
    int left = mayDelete() && !isAhead() ? KEYS_PER_TURN : 0;
    for (int slot = next(); slot >= 0 && left > 0; slot = next()) {
      boolean foreign = !policy.trustsSlotMap() || site.isForeign(slot);
      int deleted = foreign ? site.server().deleteKeysIn(slot, left) : 0;
      if (deleted < left) {
        slots.clear(slot);
        site.unservedChanged();
      }
      left -= deleted;
    }
    resume();
    if (!scheduled) {
      pace = null;
    }
  }
}
