package io.vigil.core.replication.backlog;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.config.Settings;
import io.vigil.core.propagation.ReplicationStream;

/**
 * Sizes the backlog. Without {@code repl-backlog-size}, a group's node keeps more than Redis's
 * default, but only in memory that neither keys nor clients need.
 */
public final class BacklogSize {
  static final long MIN_BYTES = 1 << 20;
  private static final long MAX_BYTES = 64 << 20;
  private static final int LIMIT_SHARE = 16;
  private static final int FREE_SHARE = 8;

  private BacklogSize() {}

  /** The most that counts against {@code maxmemory}. */
  public static long countedBytes(Settings settings) {
    return settings.replBacklogBytes.isAutomatic() ? MIN_BYTES : settings.replBacklogBytes.get();
  }

  /** Call periodically, and after any directive has changed. */
  public static void update(Settings settings, MemoryBudget budget, ReplicationStream stream) {
    if (!settings.replBacklogBytes.isAutomatic()) {
      stream.backlogBytes(settings.replBacklogBytes.get());
      return;
    }
    long maxMemory = settings.maxMemoryBytes.get();
    long limit = Math.min(budget.dataLimitBytes(), maxMemory > 0 ? maxMemory : Long.MAX_VALUE);
    long allowed =
        Math.min(settings.vigilBacklogMemoryBytes.get(), settings.vigilBacklogLimitBytes.get());
    long ceiling = rounded(Math.min(limit / LIMIT_SHARE, allowed));
    long spare = (budget.freeBytes() + stream.memoryBytes()) / FREE_SHARE;
    settings.replBacklogBytes.adjust(ceiling);
    stream.backlogBytes(Math.min(ceiling, rounded(spare)));
  }

  private static long rounded(long bytes) {
    return Arithmetic.clamp(bytes - bytes % MIN_BYTES, MIN_BYTES, MAX_BYTES);
  }
}
