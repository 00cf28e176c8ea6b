package io.vigil.core.structure;

import io.vigil.core.base.Invariant;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.Rng;
import io.vigil.core.memory.Allocator;

/**
 * The tables of a {@link KeyTable} that keeps its keys by hash slot, and what is known over all of
 * them: how many keys each slot has, and the earliest deadline.
 *
 * <p>A table is made when its slot gets a key, and let go with the last one. Mostly there are many
 * and all are small, so they share what they can: the count of their blocks, the plan of their
 * growth, the room in which due elements are collected.
 */
final class SlotTables {
  /** Depth at which {@link SegmentDeadlines} tells slots apart. */
  private static final int SLOT_BITS = Integer.numberOfTrailingZeros(KeySlot.COUNT);

  /** Objects of one table: itself, its deadlines, the head of its directory. */
  private static final int TABLE_BYTES = 128;

  /** Bytes of a reference, as long as the heap is below 32 GB. */
  private static final int REFERENCE_BYTES = 4;

  private final Allocator allocator;
  private final Table.Elements elements;
  private final SegmentBlocks blocks;
  private final SegmentDeadlines deadlines = new SegmentDeadlines();
  private GrowthPlan plan = GrowthPlan.NONE;

  /** In the place of those that slots without keys do not have. */
  private final Table empty;

  /** By slot; null before the first key: a node has more databases than it uses. */
  private Table[] tables;

  private SlotCounts counts;

  /** Bytes of all tables outside the pages. */
  private long tableBytes;

  /** Where the last key was looked for. A reference would cost each lookup a write barrier. */
  private int foundSlot;

  SlotTables(Allocator allocator, Table.Elements elements) {
    this.allocator = allocator;
    this.elements = elements;
    this.blocks = new SegmentBlocks(allocator);
    this.empty = new Table(allocator, elements, blocks, plan);
  }

  static int slotOf(long hashOrCursor) {
    return (int) hashOrCursor & KeySlot.COUNT - 1;
  }

  /** What {@link SegmentDeadlines} knows a slot by. */
  private static long firstHashOf(int slot) {
    return (long) slot << (64 - SLOT_BITS);
  }

  long count() {
    return tables == null ? 0 : counts.total();
  }

  long capacity() {
    return blocks.slots();
  }

  long blockBytes() {
    return blocks.bytes();
  }

  long directoryBytes() {
    long own = tables == null ? 0 : REFERENCE_BYTES * (long) tables.length + SlotCounts.bytes();
    return own + tableBytes + deadlines.bytes();
  }

  /** The table of a slot, to be read only. */
  Table table(int slot) {
    Table table = tables == null ? null : tables[slot];
    return table == null ? empty : table;
  }

  /** The table where a key of this hash is or is not, to be read only. */
  Table tableOf(long hash) {
    return table(slotOf(hash));
  }

  /** As {@link #tableOf}; {@link #found} refers to it from now on. */
  Table lookIn(long hash) {
    foundSlot = slotOf(hash);
    return found();
  }

  /** The table in which the last key was looked for. */
  Table found() {
    return table(foundSlot);
  }

  // ---- Change ----

  void insert(long hash, long element) {
    if (tables == null) {
      tables = new Table[KeySlot.COUNT];
      counts = new SlotCounts();
    }
    int slot = slotOf(hash);
    if (tables[slot] == null) {
      tables[slot] = new Table(allocator, elements, blocks, plan);
      tableBytes += TABLE_BYTES + tables[slot].directoryBytes();
    }
    foundSlot = slot;
    Table found = tables[slot];
    long before = found.directoryBytes();
    found.insert(hash, element);
    tableBytes += found.directoryBytes() - before;
    counts.add(slot, 1);
  }

  void removeFound() {
    Table found = found();
    long before = found.directoryBytes();
    found.removeFound();
    counts.add(foundSlot, -1);
    if (found.count() > 0) {
      tableBytes += found.directoryBytes() - before;
    } else {
      tableBytes -= TABLE_BYTES + before;
      tables[foundSlot] = null;
      deadlines.clear(firstHashOf(foundSlot), SLOT_BITS);
    }
  }

  void expect(long elementCount) {
    plan = new GrowthPlan(elementCount / KeySlot.COUNT);
    for (int slot = nextWithKeys(0); slot >= 0; slot = nextWithKeys(slot + 1)) {
      tables[slot].follow(plan);
    }
  }

  // ---- Walking ----

  long countBefore(int slot) {
    return tables == null ? 0 : counts.before(slot);
  }

  int nextWithKeys(int slot) {
    return tables == null ? -1 : counts.next(slot);
  }

  /**
   * The cursor over all slots after a step in the slot of {@code before} that gave the cursor
   * {@code next}.
   */
  long cursorAfter(long before, long next) {
    int slot = slotOf(before);
    return next != 0 ? next | slot : Math.max(0, nextWithKeys(slot + 1));
  }

  // ---- Chance ----

  private int randomSlot(Rng rng) {
    return counts.slotOf(rng.nextLong(counts.total()));
  }

  long random(Rng rng) {
    return count() == 0 ? 0 : tables[randomSlot(rng)].random(rng);
  }

  /** As {@link Table#sample}, from a segment of each of some slots: where slots are small, many. */
  int sample(Rng rng, int wanted, boolean onlyDeadlines, Table.Visitor visitor) {
    int shown = 0;
    int tries = Table.SAMPLED_SEGMENTS + wanted;
    while (tries > 0 && shown < wanted && count() > 0) {
      if (onlyDeadlines && earliestDeadlineMs() == SegmentDeadlines.NONE) {
        break;
      }
      int slot = randomSlot(rng);
      if (onlyDeadlines && tables[slot].earliestDeadlineMs() == SegmentDeadlines.NONE) {
        slot = slotWithDeadline(deadlines.random(rng));
      }
      shown += tables[slot].sampleSegment(rng, wanted - shown, onlyDeadlines, visitor);
      if (onlyDeadlines) {
        renewDeadline(slot);
      }
      tries--;
    }
    return shown;
  }

  // ---- Deadlines ----

  private static int slotWithDeadline(long firstHash) {
    return (int) (firstHash >>> (64 - SLOT_BITS));
  }

  long earliestDeadlineMs() {
    return deadlines.earliestMs();
  }

  void noteDeadline(long hash, long deadlineMs) {
    int slot = slotOf(hash);
    long before = tables[slot].directoryBytes();
    tables[slot].noteDeadline(hash, deadlineMs);
    tableBytes += tables[slot].directoryBytes() - before;
    deadlines.note(firstHashOf(slot), SLOT_BITS, deadlineMs);
  }

  /** The earliest deadline of a slot may have become later. */
  private void renewDeadline(int slot) {
    deadlines.clear(firstHashOf(slot), SLOT_BITS);
    long earliestMs = tables[slot].earliestDeadlineMs();
    if (earliestMs != SegmentDeadlines.NONE) {
      deadlines.note(firstHashOf(slot), SLOT_BITS, earliestMs);
    }
  }

  int takeDueSegment() {
    int slot = slotWithDeadline(deadlines.first());
    int due = tables[slot].takeDueSegment();
    renewDeadline(slot);
    return due;
  }

  long dueElement(int index) {
    return blocks.scratch(0)[index];
  }

  // ---- Checks ----

  void verify() {
    long[] sums = new long[2];
    long bytes = 0;
    for (int slot = 0; slot < KeySlot.COUNT; slot++) {
      Table table = table(slot);
      table.verify(sums);
      Invariant.check((table == empty) == (table.count() == 0), "table of a slot without keys");
      if (tables != null) {
        Invariant.check(
            counts.before(slot + 1) - counts.before(slot) == table.count(),
            "keys of a slot miscounted");
        bytes += table == empty ? 0 : TABLE_BYTES + table.directoryBytes();
      }
      deadlines.verifySegment(firstHashOf(slot), SLOT_BITS, table.earliestDeadlineMs());
    }
    Invariant.check(sums[0] == capacity(), "places differ from the sum over tables");
    Invariant.check(sums[1] == blockBytes(), "bytes of blocks differ from the sum over tables");
    Invariant.check(bytes == tableBytes, "bytes of tables differ from their sum");
    deadlines.verify();
  }
}
