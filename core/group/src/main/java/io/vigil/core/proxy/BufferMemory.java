package io.vigil.core.proxy;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.env.Env;
import io.vigil.core.env.Host;
import io.vigil.core.relay.NearCache;
import io.vigil.core.session.MemoryDemand;
import io.vigil.core.session.MemorySupply;

/**
 * The memory of a process without data: clients may use all of it, and nothing can be evicted. Its
 * limit grows for a large request or reply, but not for many small ones, which can wait.
 */
final class BufferMemory implements MemoryBudget.Usage, MemorySupply {
  private static final int TICKS_BEFORE_SHRINKING = 40;

  private static final long MAX_CACHE_BYTES = 256L << 20;

  final NearCache cache;
  private final MemoryBudget budget;
  private final Host host;
  private final long usualBytes;
  private final long maxBytes;
  private long limitBytes;
  private long peakCacheBytes;
  private boolean isHeapGrown;
  private int quietTicks = TICKS_BEFORE_SHRINKING;

  BufferMemory(MemoryBudget budget, Env env) {
    this.budget = budget;
    this.host = env.host();
    this.cache = new NearCache(env, this::cacheLimitBytes);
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
      cache.trim();
    }
  }

  /** The near cache gives way to a large request or reply. */
  private long cacheLimitBytes() {
    long share = Math.min(maxBytes / 4, MAX_CACHE_BYTES);
    return quietTicks < TICKS_BEFORE_SHRINKING ? Math.min(share, maxBytes - limitBytes) : share;
  }

  void tick() {
    quietTicks = Math.min(quietTicks + 1, TICKS_BEFORE_SHRINKING);
    if (limitBytes > usualBytes
        && quietTicks >= TICKS_BEFORE_SHRINKING
        && budget.bufferBytes() < usualBytes / 4 * 3) {
      limitBytes = usualBytes;
      host.returnMemory();
    }
    returnCacheMemory();
  }

  /**
   * A proxy that allocates little collects no garbage, so it would keep the heap of a cache that
   * has emptied. Entries expire over several seconds, so this can take more than one step.
   */
  private void returnCacheMemory() {
    peakCacheBytes = Math.max(peakCacheBytes, cache.bytes());
    isHeapGrown |= peakCacheBytes > usualBytes / 2;
    if (isHeapGrown && cache.bytes() < peakCacheBytes / 16) {
      peakCacheBytes = cache.bytes();
      isHeapGrown = peakCacheBytes > usualBytes / 32;
      host.returnMemory();
    }
  }

  @Override
  public long dataLimitBytes() {
    return Math.min(limitBytes, maxBytes - cache.bytes());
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
