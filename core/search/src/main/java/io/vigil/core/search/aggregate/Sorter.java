package io.vigil.core.search.aggregate;

import java.nio.ByteBuffer;

/**
 * A stable merge sort of records that runs in steps. Under a small limit it keeps only the least.
 */
final class Sorter {
  private static final int MAX_HEAP = 1 << 16;
  private static final int STEP = 512;

  private final Records records;

  /** While records arrive under a small limit, {@code order} is a heap with the greatest first. */
  private final int heapSize;

  private Longs order;
  private Longs merged;
  private long runLength = 1;
  private int next;
  private int left;
  private int leftEnd;
  private int right;
  private int rightEnd;

  /** Only the first {@code limit} records will be read. */
  Sorter(Meter meter, long limit) {
    records = new Records(meter);
    order = new Longs(meter);
    merged = new Longs(meter);
    heapSize = limit <= MAX_HEAP ? (int) Math.max(1, limit) : 0;
  }

  int size() {
    return order.size();
  }

  /** False if a record with this key would fall beyond the limit. */
  boolean wants(Encoder key) {
    return heapSize == 0 || size() < heapSize || records.compare(order.get(0), key) > 0;
  }

  /** Adds a record that it {@link #wants}. */
  void add(Encoder record, int keyLength) {
    long address = records.add(record, keyLength);
    if (heapSize > 0 && size() == heapSize) {
      records.free(order.get(0));
      sink(address);
      return;
    }
    int at = size();
    order.add(address);
    for (;
        heapSize > 0 && at > 0 && precedes(order.get((at - 1) / 2), address);
        at = (at - 1) / 2) {
      order.set(at, order.get((at - 1) / 2));
    }
    order.set(at, address);
  }

  private void sink(long address) {
    int at = 0;
    for (int child = 1; child < heapSize; child = 2 * at + 1) {
      if (child + 1 < heapSize && precedes(order.get(child), order.get(child + 1))) {
        child++;
      }
      if (precedes(order.get(child), address)) {
        break;
      }
      order.set(at, order.get(child));
      at = child;
    }
    order.set(at, address);
  }

  private boolean precedes(long one, long other) {
    int comparison = records.compare(one, other);
    return comparison == 0 ? one < other : comparison < 0;
  }

  /** After the last record, until it returns true. */
  boolean sortStep() {
    for (int i = 0; i < STEP && runLength < size(); i++) {
      if (next == rightEnd) {
        left = next;
        leftEnd = (int) Math.min(size(), left + runLength);
        right = leftEnd;
        rightEnd = (int) Math.min(size(), right + runLength);
      }
      boolean fromLeft =
          right == rightEnd || (left < leftEnd && precedes(order.get(left), order.get(right)));
      if (next == merged.size()) {
        merged.add(0);
      }
      merged.set(next++, order.get(fromLeft ? left++ : right++));
      if (next == size()) {
        Longs spare = order;
        order = merged;
        merged = spare;
        runLength *= 2;
        next = 0;
        rightEnd = 0;
      }
    }
    return runLength >= size();
  }

  /** The payload at a position of the sorted order. Each can be taken once. */
  ByteBuffer take(int position) {
    ByteBuffer payload = records.payload(order.get(position));
    records.free(order.get(position));
    return payload;
  }
}
