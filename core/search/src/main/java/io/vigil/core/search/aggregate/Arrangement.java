package io.vigil.core.search.aggregate;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * SORTBY and LIMIT. As in Redis, those between two GROUPBYs are one step, where the first stands.
 */
final class Arrangement extends Stage {
  private static final int DEFAULT_SORTED_ROWS = 10;

  private record Key(int column, boolean descending) {}

  private final Columns columns;
  private final boolean countsAll;
  private final List<Key> keys = new ArrayList<>();
  private long offset;
  private long limit = -1;
  private long seen;
  private Encoder encoder;
  private Sorter sorter;
  private long position;

  /**
   * With {@code countsAll} it reads beyond the limit, since clients page by the number of groups.
   */
  Arrangement(Columns columns, boolean countsAll) {
    this.countsAll = countsAll;
    this.columns = columns;
  }

  boolean sorts() {
    return !keys.isEmpty();
  }

  void sortBy(int column, boolean descending) {
    keys.add(new Key(column, descending));
  }

  void limit(long first, long count) {
    offset = Math.min(first, Integer.MAX_VALUE);
    limit = Math.min(count, Integer.MAX_VALUE);
  }

  void max(long count) {
    if (count > 0) {
      limit(offset, count);
    }
  }

  /** How many rows arrived. */
  long seen() {
    return seen;
  }

  @Override
  void start(Meter used, Stage following) {
    super.start(used, following);
    limit = limit >= 0 ? limit : sorts() ? DEFAULT_SORTED_ROWS : Integer.MAX_VALUE;
    position = offset;
    if (sorts()) {
      encoder = new Encoder(meter);
      sorter = new Sorter(meter, offset + limit);
    }
  }

  @Override
  boolean accept(Object[] row) {
    seen++;
    if (limit == 0 || (sorter == null && seen > offset + limit)) {
      return true; // Only counted.
    }
    if (sorter == null) {
      return seen <= offset || (next.accept(row) && (countsAll || seen < offset + limit));
    }
    encoder.clear();
    for (Key key : keys) {
      encoder.sortKey(row[key.column], key.descending);
    }
    if (sorter.wants(encoder)) {
      int keyLength = encoder.length();
      for (Object value : row) {
        encoder.value(value);
      }
      sorter.add(encoder, keyLength);
    }
    return true;
  }

  @Override
  boolean finishStep() {
    if (sorter == null || position >= Math.min(sorter.size(), offset + limit)) {
      return true;
    }
    if (!sorter.sortStep()) {
      return false;
    }
    ByteBuffer payload = sorter.take((int) position++);
    int from = payload.position();
    Object[] row = new Object[columns.size() + 1];
    for (int i = 0; i < row.length; i++) {
      row[i] = Encoder.decode(payload);
    }
    meter.work(row.length + (payload.position() - from) / 32);
    return !next.accept(row);
  }
}
