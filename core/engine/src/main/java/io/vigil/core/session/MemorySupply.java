package io.vigil.core.session;

/** What the rest of the node can do for a client that waits for memory. */
public interface MemorySupply {
  /** The result of one step. */
  enum Progress {
    /** Memory is being freed: call again at once. */
    WORKING,
    /** Memory may come free after a pause, script, snapshot or disk write. */
    PENDING,
    EXHAUSTED
  }

  /** Bytes missing to meet {@code demand}; zero or less if it fits. */
  long shortfall(MemoryDemand demand);

  /** False if neither waiting nor eviction can meet {@code demand}. */
  boolean isFeasible(MemoryDemand demand);

  /** Does a short step of eviction or compaction for a client that has waited {@code waitedMs}. */
  Progress reclaim(MemoryDemand demand, long waitedMs);

  /** Shrinks the backlog; true while a running disk write will free memory. */
  boolean isFreedByDisk();

  /** Makes room at once for a command of the primary, which can be neither delayed nor refused. */
  void reclaimNow(long bufferBytes, long dataBytes);
}
