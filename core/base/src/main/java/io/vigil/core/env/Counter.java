package io.vigil.core.env;

/** A count of events. See {@link Host#newSharedCounter} for one that several threads may use. */
public class Counter {
  private long count;

  public final void increment() {
    add(1);
  }

  public void add(long amount) {
    count += amount;
  }

  public long sum() {
    return count;
  }
}
