package io.vigil.core.structure;

import io.vigil.core.base.KeySlot;
import io.vigil.core.base.Rng;
import io.vigil.core.memory.Allocator;

/**
 * The keys of a database: one {@link Table}, or one for each hash slot, so that a node of a cluster
 * can count, list and delete the keys of a slot without a look at others.
 *
 * <pre>
 *   hash     63 .................... 14 13 ..... 0
 *            [ places a key in a table ][  slot  ]     without slots, these bits are as good as the others
 *
 *   cursor   63 ............ 16 15 14 13 ..... 0
 *            [ cursor in a table ][-- ][  slot  ]      slot after slot, each in the order of hashes
 * </pre>
 *
 * <p>A cursor keeps the promise of {@link Table#step} however slots fill and empty meanwhile: it
 * never goes back, and what lies before it has been visited.
 */
public final class KeyTable {
  /** Of a cursor with a slot, clients are shown so many bits of its place in the slot's table. */
  private static final int SHOWN_BITS = 39;

  /** All keys, or null. */
  private final Table table;

  /** All keys by slot, or null. */
  private final SlotTables slots;

  private final Keys keys;

  // The element whose position is known, or 0. Changing any other one costs a search first.
  private long cached;
  private long cachedHash;

  /** Elements whose hash may include a hash slot. */
  public interface Keys extends Table.Elements {
    long keyHash(long element);
  }

  /**
   * @param bySlot true when hashes have the key's slot in their lowest bits
   */
  public KeyTable(Allocator allocator, Keys elements, boolean bySlot) {
    this.keys = elements;
    this.table = bySlot ? null : new Table(allocator, elements);
    this.slots = bySlot ? new SlotTables(allocator, elements) : null;
  }

  /** The slot that stands in a hash, where keys are kept by slot. */
  public static int slotOf(long hash) {
    return SlotTables.slotOf(hash);
  }

  /** Number of elements. */
  public long count() {
    return slots == null ? table.count() : slots.count();
  }

  /** Number of elements of a hash slot. Only where keys are kept by slot. */
  public long countOfSlot(int slot) {
    return slots.table(slot).count();
  }

  /** The same of the slots from {@code from} up to, but without, {@code to}. */
  public long countOfSlots(int from, int to) {
    return slots.countBefore(to) - slots.countBefore(from);
  }

  /** The first slot with elements from this one on, or -1. */
  public int nextSlotWithKeys(int slot) {
    return slots.nextWithKeys(slot);
  }

  /** Number of elements that there are places for, used or not. */
  public long capacity() {
    return slots == null ? table.slots() : slots.capacity();
  }

  /** Bytes outside the pages. */
  public long directoryBytes() {
    return slots == null ? table.directoryBytes() : slots.directoryBytes();
  }

  /** Bytes of the blocks that the tables own. */
  public long blockBytes() {
    return slots == null ? table.blockBytes() : slots.blockBytes();
  }

  // ---- Lookup ----

  /** As {@link Table#find}. */
  public long find(long hash, byte[] key, int offset, int length) {
    return cache(hash, lookIn(hash).find(hash, key, offset, length));
  }

  /** As {@link Table#findHash}. */
  public long findHash(long hash) {
    return cache(hash, lookIn(hash).findHash(hash));
  }

  /** As {@link Table#findElement}. */
  public void findElement(long hash, long element) {
    lookIn(hash).findElement(hash, cache(hash, element));
  }

  private Table lookIn(long hash) {
    return slots == null ? table : slots.lookIn(hash);
  }

  private long cache(long hash, long element) {
    cachedHash = hash;
    cached = element;
    return element;
  }

  /** As {@link Table#homeLine}. */
  public long homeLine(long hash) {
    return (slots == null ? table : slots.tableOf(hash)).homeLine(hash);
  }

  /** As {@link Table#likelyElement}. */
  public long likelyElement(long hash) {
    return (slots == null ? table : slots.tableOf(hash)).likelyElement(hash);
  }

  // ---- Change ----

  /** Replaces {@code old}, which may be freed already, with an element of the same key. */
  public void replace(long old, long element) {
    if (old != cached) {
      findElement(keys.keyHash(element), old);
    }
    cached = element;
    (slots == null ? table : slots.found()).replaceFound(element);
  }

  public void remove(long element) {
    if (element != cached) {
      findElement(keys.keyHash(element), element);
    }
    cached = 0;
    if (slots == null) {
      table.removeFound();
    } else {
      slots.removeFound();
    }
  }

  /** As {@link Table#insert}. */
  public void insert(long hash, long element) {
    cache(hash, element);
    if (slots == null) {
      table.insert(hash, element);
    } else {
      slots.insert(hash, element);
    }
  }

  /** As {@link Table#expect}. */
  public void expect(long elementCount) {
    if (slots == null) {
      table.expect(elementCount);
    } else {
      slots.expect(elementCount);
    }
  }

  // ---- Walking ----

  /** As {@link Table#step}, but a cursor may have a slot in its low 16 bits. */
  public long step(long cursor, Table.Visitor visitor) {
    return slots == null
        ? table.step(cursor, visitor)
        : slots.cursorAfter(cursor, slots.tableOf(cursor).step(cursor, visitor));
  }

  /**
   * As {@link Table#step}, over the elements of one hash slot. Only where keys are kept by slot.
   */
  public long stepInSlot(int slot, long cursor, Table.Visitor visitor) {
    return slots.table(slot).step(cursor, visitor);
  }

  /** As {@link Table#moveStep}, with cursors as those of {@link #step}. */
  public long moveStep(long cursor, Table.Mover mover) {
    cached = 0;
    return slots == null
        ? table.moveStep(cursor, mover)
        : slots.cursorAfter(cursor, slots.tableOf(cursor).moveStep(cursor, mover));
  }

  /**
   * One step of SCAN: shows elements until {@code wanted} or more are seen or the end is reached.
   *
   * @param cursor 0 at first, then what the last step returned
   * @return the next cursor; 0 at the end. It is below 2^53, as some clients make a floating-point
   *     number of it.
   */
  public long scan(long cursor, int wanted, Table.Visitor visitor) {
    // An empty stretch must not make one step endless: ten buckets per key wanted, as Redis allows
    // itself.
    long buckets = Math.max(1, wanted) * 10L;
    long[] seen = {0};
    Table.Visitor counting =
        element -> {
          seen[0]++;
          visitor.visit(element);
        };
    long next = fromShown(cursor);
    do {
      next = step(next, counting);
      buckets--;
      // Deep in a slot of a hundred million keys, a few buckets more lead to a cursor that can be
      // shown.
    } while (next != 0 && (buckets > 0 && seen[0] < wanted || fromShown(toShown(next)) != next));
    return toShown(next);
  }

  private long toShown(long cursor) {
    return slots == null
        ? cursor >>> 16
        : (cursor & KeySlot.COUNT - 1) << SHOWN_BITS | cursor >>> (64 - SHOWN_BITS);
  }

  private long fromShown(long shown) {
    return slots == null
        ? shown << 16
        : shown << (64 - SHOWN_BITS) | shown >>> SHOWN_BITS & KeySlot.COUNT - 1;
  }

  // ---- Chance ----

  /** As {@link Table#random}. */
  public long random(Rng rng) {
    return slots == null ? table.random(rng) : slots.random(rng);
  }

  /** As {@link Table#sample}; small slots are drawn again, and their elements shown again. */
  public int sample(Rng rng, int wanted, boolean onlyDeadlines, Table.Visitor visitor) {
    return slots == null
        ? table.sample(rng, wanted, onlyDeadlines, visitor)
        : slots.sample(rng, wanted, onlyDeadlines, visitor);
  }

  // ---- Deadlines ----

  /** As {@link Table#noteDeadline}, for an element of the table. */
  public void noteDeadline(long element, long deadlineMs) {
    long hash = element == cached ? cachedHash : keys.keyHash(element);
    if (slots == null) {
      table.noteDeadline(hash, deadlineMs);
    } else {
      slots.noteDeadline(hash, deadlineMs);
    }
  }

  /** As {@link Table#earliestDeadlineMs}. */
  public long earliestDeadlineMs() {
    return slots == null ? table.earliestDeadlineMs() : slots.earliestDeadlineMs();
  }

  /** As {@link Table#takeDueSegment}. */
  public int takeDueSegment() {
    return slots == null ? table.takeDueSegment() : slots.takeDueSegment();
  }

  /** As {@link Table#dueElement}. */
  public long dueElement(int index) {
    return slots == null ? table.dueElement(index) : slots.dueElement(index);
  }

  /** As {@link Table#verify}. */
  public void verify() {
    if (slots == null) {
      table.verify();
    } else {
      slots.verify();
    }
  }
}
