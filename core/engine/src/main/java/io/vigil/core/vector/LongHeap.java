package io.vigil.core.vector;

import java.util.Arrays;

/** A binary heap with the largest value on top. */
final class LongHeap {
  private long[] values;
  private int size;

  LongHeap(int capacity) {
    values = new long[capacity];
  }

  int size() {
    return size;
  }

  long top() {
    return values[0];
  }

  void push(long value) {
    if (size == values.length) {
      values = Arrays.copyOf(values, 2 * size);
    }
    int at = size++;
    for (; at > 0 && values[(at - 1) >> 1] < value; at = (at - 1) >> 1) {
      values[at] = values[(at - 1) >> 1];
    }
    values[at] = value;
  }

  long pop() {
    long top = values[0];
    replaceTop(values[--size]);
    return top;
  }

  void replaceTop(long value) {
    int at = 0;
    for (int child = 1; child < size; child = 2 * at + 1) {
      child += values[Math.min(child + 1, size - 1)] > values[child] ? 1 : 0;
      if (values[child] <= value) {
        break;
      }
      values[at] = values[child];
      at = child;
    }
    values[at] = value;
  }

  /** Empties the heap into an ascending array. */
  long[] drain() {
    long[] sorted = new long[size];
    for (int i = size - 1; i >= 0; i--) {
      sorted[i] = pop();
    }
    return sorted;
  }
}
