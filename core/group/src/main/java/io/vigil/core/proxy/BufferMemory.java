package io.vigil.core.proxy;

import io.vigil.core.base.MemoryBudget;
import io.vigil.core.session.MemoryDemand;
import io.vigil.core.session.MemorySupply;
import io.vigil.core.session.Sessions;

/** The memory of a process without data: clients may use all of it, and nothing can be evicted. */
record BufferMemory(Sessions sessions, long dataLimitBytes)
    implements MemoryBudget.Usage, MemorySupply {

  @Override
  public long pageBytes() {
    return 0;
  }

  @Override
  public long serverBufferBytes() {
    return 0;
  }

  @Override
  public long shortfall(MemoryDemand demand) {
    return demand.bufferBytes() - sessions.budget().freeBytes();
  }

  @Override
  public boolean isFeasible(MemoryDemand demand) {
    return demand.bufferBytes() <= sessions.budget().capacityBytes();
  }

  @Override
  public Progress reclaim(MemoryDemand demand, long waitedMs) {
    return Progress.EXHAUSTED;
  }

  @Override
  public void reclaimNow(long bufferBytes, long dataBytes) {
    throw new IllegalStateException("a proxy receives no replication stream");
  }
}
