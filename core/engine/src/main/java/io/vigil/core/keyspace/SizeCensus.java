package io.vigil.core.keyspace;

import io.vigil.core.base.Invariant;
import java.util.BitSet;

/**
 * How many values of each type one data set holds, by size: what INFO keysizes shows.
 *
 * <p>Nobody says how a command changes a size. A value is counted out when a writer finds it, and
 * counted in again, as it is by then, when the next writer comes or somebody asks. In between its
 * record is <i>lent</i>; whoever puts another record in its place says so. Who writes to one key
 * again and again therefore pays nothing, and readers never do.
 */
public final class SizeCensus {

  private static final int CLASSES = 64;

  private final Records records;

  /** By type and class of size; made for the first value, as most databases stay empty. */
  private long[] counts;

  /** The record that is not in the counts, or 0. */
  private long lent;

  SizeCensus(Records records) {
    this.records = records;
  }

  /** A writer has found this record, or none: 0. */
  public void lend(long record) {
    if (record != lent) {
      settle();
      add(record, -1);
      lent = record;
    }
  }

  /** There is a new record, whose value may still have to be written. */
  void created(long record) {
    settle();
    lent = record;
  }

  /** Another record has taken the place of an old one. */
  void replaced(long old, long record) {
    if (old == lent) {
      lent = record;
    }
  }

  /** A record goes, its value still readable. */
  void removed(long record) {
    if (record == lent) {
      lent = 0;
    } else {
      add(record, -1);
    }
  }

  /** Counts the lent record in: before records move, and before anybody reads the counts. */
  void settle() {
    long record = lent;
    lent = 0;
    add(record, 1);
  }

  private void add(long record, int change) {
    if (record == 0) {
      return;
    }
    ValueType type = records.valueType(record);
    if (counts == null) {
      counts = new long[ValueType.CODES * CLASSES];
    }
    long size = type.sizesField() == null ? 0 : type.handler().size(records, record);
    counts[type.code() * CLASSES + CLASSES - Long.numberOfLeadingZeros(size)] += change;
  }

  /**
   * Values of a type whose size is in a class: 0 for the empty ones, else the sizes that have so
   * many binary digits.
   */
  long count(ValueType type, int sizeClass) {
    settle();
    return counts == null ? 0 : counts[type.code() * CLASSES + sizeClass];
  }

  void addTypesTo(BitSet codes) {
    settle();
    for (int i = 0; counts != null && i < counts.length; i++) {
      if (counts[i] > 0) {
        codes.set(i / CLASSES);
      }
    }
  }

  /** Fails where the counts are not those of a recount. */
  void verify(Database database) {
    settle();
    SizeCensus recount = new SizeCensus(records);
    database.keys().forEach(record -> recount.add(record, 1));
    for (int i = 0; counts != null && i < counts.length; i++) {
      long expected = recount.counts == null ? 0 : recount.counts[i];
      Invariant.check(counts[i] == expected, "sizes of values miscounted");
    }
    Invariant.check(counts != null || recount.counts == null, "sizes of values not counted");
  }
}
