package io.vigil.backup.restore;

import io.vigil.core.base.KeySlot;
import io.vigil.core.cluster.strong.SlotLedger;
import io.vigil.core.consensus.View;
import io.vigil.core.propagation.Position;
import java.util.BitSet;
import java.util.Optional;

/**
 * Finds out whether RDB files are those of all shards. The file of a Vigil shard lists its slots.
 * For other files, only the slots of their keys can tell.
 */
public final class SlotCoverage {
  /** Chance leaves no run of empty slots that is this many times the mean distance. */
  private static final int GAP_FACTOR = 20;

  private final BitSet used = new BitSet();

  /** Null unless a file lists its slots. */
  private BitSet listed;

  /** Takes an auxiliary field of one of the files. */
  public void aux(String name, String value) {
    View view = name.equals(Position.RDB_VIEW_FIELD) ? View.parse(value) : null;
    if (view == null || view.slots().isEmpty()) {
      return;
    }
    listed = listed == null ? new BitSet() : listed;
    try {
      SlotLedger ledger = SlotLedger.parse(view.slots());
      listed.or(ledger.owned());
      listed.or(ledger.moving(true)); // It has their keys, and their former owner may have let go.
    } catch (IllegalArgumentException damaged) {
      listed.clear(); // The file's checksum comes later, and gives the better error.
    }
  }

  public void keyIn(int slot) {
    used.set(slot);
  }

  /** Describes the first range of slots that the files lack. */
  public Optional<String> gap() {
    BitSet slots = listed == null ? used : listed;
    for (int from = slots.nextClearBit(0); from < KeySlot.COUNT; ) {
      int end = slots.nextSetBit(from) < 0 ? KeySlot.COUNT : slots.nextSetBit(from);
      if (listed != null || (end - from) * used.cardinality() >= GAP_FACTOR * KeySlot.COUNT) {
        return Optional.of(
            "no file has the keys of the slots %d-%d. Pass the file of each shard with --from."
                .formatted(from, end - 1));
      }
      from = slots.nextClearBit(end);
    }
    return Optional.empty();
  }
}
