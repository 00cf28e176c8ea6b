package io.vigil.backup.restore;

import static io.vigil.core.base.SlotRanges.minus;

import io.vigil.backup.archive.Catalog;
import io.vigil.backup.archive.Checkpoint;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.KeySlot;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Makes the shards' cuts agree about keys and slots on the move, and assigns each slot to a shard.
 * Streams arrive with different delays, so cutting them at one time could show a key as gone from
 * its source and not yet at its target. Cuts only ever move back, until:
 *
 * <ul>
 *   <li>both halves of each MIGRATE, the import and the deletion, are on the same side;
 *   <li>no cut lies between two checkpoints across which its shard lost a slot, since the shard may
 *       have begun to delete the keys;
 *   <li>a slot that changes hands is still complete at its source or already at its target.
 * </ul>
 *
 * <p>With {@code vigil-shards} the streams do not mark moves, so only a checkpoint proves that a
 * slot is complete.
 */
final class Cuts {
  /** The halves of a MIGRATE arrive within this time of each other. */
  static final long PAIR_MS = 2 * Catalog.MAX_LAG_MS;

  private final List<Shard> shards;
  private final long atMs;
  private final boolean unmarked;
  private final List<Migration> migrations = new ArrayList<>();

  private record Half(Shard shard, Shard.Move move) {
    boolean isIncluded() {
      return move.offset() < shard.cut;
    }
  }

  private record Migration(Half arrival, Half departure) {}

  private Cuts(List<Shard> shards, long atMs) {
    this.shards = shards;
    this.atMs = atMs;
    unmarked = shards.stream().anyMatch(each -> each.spreadDatabase() >= 0);
  }

  /**
   * Adjusts the shards, each of which needs a checkpoint. Returns the slots in key-by-key
   * migration, whose keys may be in any shard.
   */
  static BitSet settle(List<Shard> shards, long atMs) {
    Cuts cuts = new Cuts(shards, atMs);
    for (Shard shard : shards) {
      shard.checkpoints.sort(
          Comparator.comparingLong(Checkpoint::offset).thenComparingLong(Checkpoint::ms));
      if (cuts.unmarked) {
        uniteAtEqualOffsets(shard.checkpoints);
      }
    }
    cuts.pair();
    boolean moved = true;
    while (moved) {
      moved = cuts.keepMigrationsWhole() || cuts.precedeLosses() || cuts.findOwners();
    }
    return cuts.assign();
  }

  /** A slot that is held for a move is still complete while nothing has been written. */
  private static void uniteAtEqualOffsets(List<Checkpoint> checkpoints) {
    Map<Long, BitSet> slots = new HashMap<>();
    checkpoints.forEach(c -> slots.computeIfAbsent(c.offset(), any -> new BitSet()).or(c.slots()));
    checkpoints.replaceAll(
        c -> new Checkpoint(c.ms(), c.offset(), c.epoch(), slots.get(c.offset()), c.open()));
  }

  private void pair() {
    Map<ByteString, List<Half>> deletions = new HashMap<>();
    shards.forEach(s -> s.imports.forEach(move -> deletions.put(move.key(), new ArrayList<>())));
    for (Shard shard : shards) {
      shard.deletions.stream()
          .filter(move -> deletions.containsKey(move.key()))
          .forEach(move -> deletions.get(move.key()).add(new Half(shard, move)));
    }
    for (Shard shard : shards) {
      for (Shard.Move arrival : shard.imports) {
        deletions.get(arrival.key()).stream()
            .filter(each -> each.shard != shard)
            .min(Comparator.comparingLong(each -> Math.abs(each.move.ms() - arrival.ms())))
            .filter(each -> Math.abs(each.move.ms() - arrival.ms()) <= PAIR_MS)
            .ifPresent(each -> migrations.add(new Migration(new Half(shard, arrival), each)));
      }
    }
  }

  private boolean keepMigrationsWhole() {
    boolean moved = false;
    for (Migration each : migrations.reversed()) {
      if (each.arrival.isIncluded() != each.departure.isIncluded()) {
        Half early = each.arrival.isIncluded() ? each.arrival : each.departure;
        early.shard.cut = early.move.offset();
        moved = true;
      }
    }
    return moved;
  }

  private boolean precedeLosses() {
    boolean moved = false;
    for (Shard shard : shards) {
      Checkpoint before = before(shard);
      boolean unknown = unmarked && passed(shard) == shard.checkpoints.size();
      if (shard.cut > before.offset()
          && (unknown || !minus(before.slots(), after(shard).slots()).isEmpty())) {
        shard.cut = before.offset();
        moved = true;
      }
    }
    return moved;
  }

  /** Takes a shard back to when it had a slot that its next owner does not have yet. */
  private boolean findOwners() {
    BitSet homeless = new BitSet();
    homeless.set(0, KeySlot.COUNT, unmarked);
    for (Shard shard : shards) {
      shard.checkpoints.stream()
          .filter(each -> each.offset() > shard.cut)
          .forEach(each -> homeless.or(each.slots()));
    }
    for (Shard shard : shards) {
      homeless.andNot(before(shard).slots());
      homeless.andNot(gained(shard));
    }
    for (Shard shard : shards) {
      for (Checkpoint each : shard.checkpoints.reversed()) {
        if (each.offset() < shard.cut && each.slots().intersects(homeless)) {
          shard.cut = each.offset();
          return true;
        }
      }
    }
    return false;
  }

  private BitSet assign() {
    List<Shard> ranked = new ArrayList<>(shards);
    ranked.sort(
        Comparator.comparing((Shard each) -> !each.live)
            .thenComparingLong(each -> unmarked ? -before(each).ms() : -before(each).epoch()));
    BitSet taken = new BitSet();
    BitSet open = new BitSet();
    for (Shard shard : ranked) {
      shard.slots = minus(before(shard).slots(), taken);
      taken.or(shard.slots);
      open.or(before(shard).open());
      open.or(after(shard).open());
    }
    for (Shard shard : ranked) {
      shard.slots.or(minus(gained(shard), taken));
      taken.or(shard.slots);
    }
    return open;
  }

  /** Slots that the shard has by its next checkpoint, unless it is still receiving their keys. */
  private BitSet gained(Shard shard) {
    Checkpoint after = after(shard);
    boolean receiving =
        shard.migrationSteps.stream().anyMatch(at -> at >= shard.cut && at < after.offset());
    return receiving || unmarked ? new BitSet() : minus(after.slots(), before(shard).slots());
  }

  private Checkpoint before(Shard shard) {
    return shard.checkpoints.get(Math.max(0, passed(shard) - 1));
  }

  private Checkpoint after(Shard shard) {
    return shard.checkpoints.get(Math.min(shard.checkpoints.size() - 1, passed(shard)));
  }

  /** The number of checkpoints before the cut. An idle shard has many at one offset. */
  private int passed(Shard shard) {
    return (int)
        shard.checkpoints.stream()
            .filter(c -> c.offset() < shard.cut || (c.offset() == shard.cut && c.ms() <= atMs))
            .count();
  }
}
