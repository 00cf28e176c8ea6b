package io.vigil.core.env;

/** A count of events. See {@link Host#newSharedCounter} for one that several threads may use. */
public class Counter {
  private long count;

  public void increment() {
    count++;
  }

  public long sum() {
    return count;
  }
}
