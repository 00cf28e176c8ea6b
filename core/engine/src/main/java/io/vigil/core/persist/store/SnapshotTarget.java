package io.vigil.core.persist.store;

import java.io.IOException;

/** Where a snapshot's bytes go. Its methods run in jobs, one after the other. */
public interface SnapshotTarget {
  /** Takes encoded bytes; the array may change after the call. */
  void write(byte[] source, int offset, int length) throws IOException;

  /** Everything has been written: makes it last. */
  void finish() throws IOException;

  /** The snapshot will never be whole: removes what was written. */
  void abandon();

  /** See {@link io.vigil.core.rdb.RdbEncoder#padsLengths}. */
  default boolean padsLengths() {
    return true;
  }

  /** Called at the end of each job. */
  default Delivery endJob() {
    return resume -> true;
  }

  /** Passes a job's output on. It runs in the core, possibly during the next job. */
  @FunctionalInterface
  interface Delivery {
    /** True if the snapshot may go on now; false if {@code resume} will be run once it may. */
    boolean deliver(Runnable resume);
  }
}
