package io.vigil.core.keyspace;

import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * The names that one step of a scan returns from a listpack which OBJECT ENCODING calls a table.
 * Its cursor is a hash prefix, as that of an {@link ElementTable} is, so it stays valid when
 * elements come and go or the collection grows into a table.
 */
public final class ScanPage {
  static final ScanPage WHOLE = new ScanPage(null, 0, 0);
  private static final int DROPPED_BITS = 16;

  private final Records records;
  private final long from;
  private final long next;

  private ScanPage(Records records, long from, long next) {
    this.records = records;
    this.from = from;
    this.next = next;
  }

  static ScanPage of(Records records, long cursor, int count, Consumer<ItemVisitor> names) {
    long from = cursor << DROPPED_BITS >>> DROPPED_BITS;
    LongStream.Builder prefixes = LongStream.builder();
    names.accept(name -> prefixes.add(prefixOf(records, name)));
    LongStream ahead = prefixes.build().filter(prefix -> prefix >= from).sorted().distinct();
    return new ScanPage(records, from, ahead.skip(count).findFirst().orElse(0));
  }

  private static long prefixOf(Records records, Item name) {
    long hash = records.hash(name.array(), name.offset(), (int) name.length());
    return (hash >>> DROPPED_BITS) & ~ElementTable.SHARD_TAG_MASK;
  }

  public boolean contains(Item name) {
    if (from == 0 && next == 0) {
      return true;
    }
    long prefix = prefixOf(records, name);
    return prefix >= from && (next == 0 || prefix < next);
  }

  /** The cursor of the next step; 0 at the end. */
  public long next() {
    return next;
  }
}
