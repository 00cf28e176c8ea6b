package io.vigil.transport;

import io.vigil.core.env.Timers;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * The timers of a node: a binary heap ordered by deadline, then by the order of setting, so that
 * equal deadlines fire in order. Used only inside the core, except {@link #nextDelayMs} and {@link
 * #hasSteps}.
 */
final class TimerHeap implements Timers {
  private final Runnable onEarlier;
  private Entry[] heap = new Entry[32];
  private int size;
  private long sequence;

  /** The next deadline of the periodic tasks, by their period. */
  private final Map<Long, Long> nextTicks = new HashMap<>();

  /** The root, published only while the heap is in order. */
  private volatile Entry first;

  private final ArrayDeque<Runnable> steps = new ArrayDeque<>();
  private volatile boolean hasSteps;

  /** {@code onEarlier} is run when a new timer is due before all others. */
  TimerHeap(Runnable onEarlier) {
    this.onEarlier = onEarlier;
  }

  private final class Entry implements Timer {
    final long deadlineNanos;
    final long order;
    Runnable action;
    int index;

    Entry(long deadlineNanos, long order, Runnable action) {
      this.deadlineNanos = deadlineNanos;
      this.order = order;
      this.action = action;
    }

    boolean isBefore(Entry other) {
      long distance = deadlineNanos - other.deadlineNanos;
      return distance < 0 || (distance == 0 && order < other.order);
    }

    @Override
    public void cancel() {
      if (action != null) {
        action = null;
        removeAt(index);
      }
    }
  }

  @Override
  public Timer schedule(long delayMs, Runnable action) {
    long delayNanos = Math.min(Math.max(delayMs, 0), Long.MAX_VALUE / 4_000_000) * 1_000_000;
    return add(System.nanoTime() + delayNanos, action);
  }

  @Override
  public Timer scheduleTick(long periodMs, Runnable action) {
    long now = System.nanoTime();
    Long next = nextTicks.get(periodMs);
    if (next == null || next - now <= 0) {
      next = now + periodMs * 1_000_000;
      nextTicks.put(periodMs, next);
    }
    return add(next, action);
  }

  private Timer add(long deadlineNanos, Runnable action) {
    Entry entry = new Entry(deadlineNanos, sequence++, action);
    if (size == heap.length) {
      heap = Arrays.copyOf(heap, size * 2);
    }
    place(entry, size++);
    siftUp(entry);
    if (entry.index == 0) {
      first = entry;
      onEarlier.run();
    }
    return entry;
  }

  @Override
  public void afterOutput(Runnable step) {
    steps.add(step);
    hasSteps = true;
    onEarlier.run();
  }

  boolean hasSteps() {
    return hasSteps;
  }

  /** Runs the steps given to {@link #afterOutput}. Those that they add wait for the next call. */
  void runSteps() {
    for (int left = steps.size(); left > 0; left--) {
      steps.remove().run();
    }
    hasSteps = !steps.isEmpty();
  }

  /** Milliseconds, rounded up, until a timer or step is due; -1 when there is none. */
  long nextDelayMs() {
    if (hasSteps) {
      return 0;
    }
    Entry next = first;
    if (next == null) {
      return -1;
    }
    long nanos = next.deadlineNanos - System.nanoTime();
    return nanos <= 0 ? 0 : (nanos + 999_999) / 1_000_000;
  }

  /**
   * Runs what is due now. A timer set by one of these actions waits for the next call, even when it
   * is due at once.
   */
  void runDue() {
    runDue(() -> {});
  }

  /** The same, with {@code afterEach} following each action. */
  void runDue(Runnable afterEach) {
    if (size == 0) {
      return;
    }
    long now = System.nanoTime();
    long end = sequence;
    while (size > 0 && heap[0].deadlineNanos - now <= 0 && heap[0].order < end) {
      Entry entry = heap[0];
      Runnable action = entry.action;
      entry.action = null;
      removeAt(0);
      action.run();
      afterEach.run();
    }
  }

  int size() {
    return size;
  }

  private void place(Entry entry, int index) {
    heap[index] = entry;
    entry.index = index;
  }

  private void removeAt(int index) {
    Entry last = heap[--size];
    heap[size] = null;
    if (index < size) {
      place(last, index);
      siftUp(last);
      siftDown(last);
    }
    first = heap[0];
  }

  private void siftUp(Entry entry) {
    int index = entry.index;
    while (index > 0) {
      int parent = (index - 1) / 2;
      if (!entry.isBefore(heap[parent])) {
        break;
      }
      place(heap[parent], index);
      index = parent;
    }
    place(entry, index);
  }

  private void siftDown(Entry entry) {
    int index = entry.index;
    while (true) {
      int child = 2 * index + 1;
      if (child >= size) {
        break;
      }
      if (child + 1 < size && heap[child + 1].isBefore(heap[child])) {
        child++;
      }
      if (!heap[child].isBefore(entry)) {
        break;
      }
      place(heap[child], index);
      index = child;
    }
    place(entry, index);
  }
}
