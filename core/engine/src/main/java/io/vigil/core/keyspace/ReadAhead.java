package io.vigil.core.keyspace;

import io.vigil.core.structure.Table;

/**
 * Brings the next elements of a walk over a large table into the processor's cache. They are
 * scattered over the heap, and only in a tight loop do their cache misses overlap.
 */
final class ReadAhead implements Table.Visitor {
  /** Smaller tables tend to be in the cache already. */
  static final int FROM_ELEMENTS = 100_000;

  private static final int STEPS = 32;

  private final Table table;
  private final Records records;
  private final long[] batch = new long[STEPS * 16];
  private int count;
  private int stepsLeft;

  /** Keeps the compiler from removing the reads. */
  int sink;

  ReadAhead(Table table, Records records) {
    this.table = table;
    this.records = records;
  }

  /** Call before each step of the walk. */
  void before(long cursor) {
    if (stepsLeft-- > 0) {
      return;
    }
    stepsLeft = STEPS - 1;
    count = 0;
    long next = table.step(cursor, this);
    for (int i = 1; i < STEPS && next != 0; i++) {
      next = table.step(next, this);
    }
    int sum = 0;
    for (int i = 0; i < count; i++) {
      sum += records.flags(batch[i]);
    }
    sink += sum;
  }

  @Override
  public void visit(long element) {
    if (count < batch.length) {
      batch[count++] = element;
    }
  }
}
