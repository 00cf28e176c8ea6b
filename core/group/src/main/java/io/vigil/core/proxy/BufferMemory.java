package io.vigil.core.proxy;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.env.Host;
import io.vigil.core.session.MemoryDemand;
import io.vigil.core.session.MemorySupply;

/**
 * The memory of a process without data: clients may use all of it, and nothing can be evicted. Its
 * limit grows for a large request or reply, but not for many small ones, which can wait.
 */
final class BufferMemory implements MemoryBudget.Usage, MemorySupply {
  private static final int TICKS_BEFORE_SHRINKING = 40;

  private final MemoryBudget budget;
  private final Host host;
  private final long usualBytes;
  private final long maxBytes;
  private long limitBytes;
  private int quietTicks;

  BufferMemory(MemoryBudget budget, Host host) {
    this.budget = budget;
    this.host = host;
    this.usualBytes = host.usualDataLimitBytes();
    this.maxBytes = host.dataLimitBytes();
    this.limitBytes = usualBytes;
  }

  @Override
  public void growFor(long bytes) {
    if (bytes > usualBytes / 2) {
      // Clients are slowed down before they have used a budget up, hence the factor.
      limitBytes = Arithmetic.clamp(usualBytes + 2 * bytes, limitBytes, maxBytes);
      quietTicks = 0;
    }
  }

  void tick() {
    if (limitBytes > usualBytes
        && ++quietTicks >= TICKS_BEFORE_SHRINKING
        && budget.bufferBytes() < usualBytes / 4 * 3) {
      limitBytes = usualBytes;
      host.returnMemory();
    }
  }

  @Override
  public long dataLimitBytes() {
    return limitBytes;
  }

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
    return demand.bufferBytes() - budget.freeBytes();
  }

  @Override
  public boolean isFeasible(MemoryDemand demand) {
    return demand.bufferBytes() <= budget.capacityBytes();
  }

  @Override
  public Progress reclaim(MemoryDemand demand, long waitedMs) {
    return Progress.EXHAUSTED;
  }

  @Override
  public boolean isFreedByDisk() {
    return false;
  }

  @Override
  public void reclaimNow(long bufferBytes, long dataBytes) {
    throw new IllegalStateException("a proxy receives no replication stream");
  }
}
