package io.vigil.core.base;

/** Immutable bytes queued in several output buffers, and charged to the budget once. */
public final class SharedBytes {
  final byte[] array;

  /** Each counts its share as its own memory. */
  final int receivers;

  private int references;

  public SharedBytes(byte[] array, int receivers) {
    this.array = array;
    this.receivers = receivers;
  }

  public byte[] array() {
    return array;
  }

  public void retain(MemoryBudget budget) {
    if (references++ == 0) {
      budget.charge(MemoryBudget.arrayBytes(array.length));
    }
  }

  public void release(MemoryBudget budget) {
    if (--references == 0) {
      budget.charge(-MemoryBudget.arrayBytes(array.length));
    }
  }
}
