package io.vigil.core.base;

/** Immutable bytes queued in several output buffers, and charged to the budget once. */
public final class SharedBytes {
  final byte[] array;

  /** What each receiver counts as its own memory. */
  final int bytesPerReceiver;

  private int references;

  public SharedBytes(byte[] array, int receivers) {
    this.array = array;
    this.bytesPerReceiver = Math.ceilDiv(array.length, receivers);
  }

  void retain(MemoryBudget budget) {
    if (references++ == 0) {
      budget.charge(MemoryBudget.arrayBytes(array.length));
    }
  }

  void release(MemoryBudget budget) {
    if (--references == 0) {
      budget.charge(-MemoryBudget.arrayBytes(array.length));
    }
  }
}
