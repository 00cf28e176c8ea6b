package io.vigil.core.cluster.migration;

import io.vigil.core.base.Arithmetic;
import java.util.ArrayDeque;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/**
 * Limits a move's uncommitted writes, since clients' writes commit behind them. The window grows
 * while commits take little longer than the fastest one, and shrinks when they queue. It therefore
 * fills a long link, and stays small on a narrow one or with busy replicas.
 */
final class Pace {
  private static final int STEP_BYTES = 32 << 10;
  private static final int MIN_WINDOW_BYTES = 2 * STEP_BYTES;
  private static final int MAX_WINDOW_BYTES = 4 << 20;

  /** A commit may queue for this long, or for half the time of the fastest one. */
  private static final int QUEUE_MS = 5;

  private record Step(long endOffset, long writtenMs) {}

  private final LongPredicate isUncommitted;
  private final LongSupplier nowMs;
  private final long maxWindowBytes;
  private final ArrayDeque<Step> steps = new ArrayDeque<>();
  private long windowBytes = MIN_WINDOW_BYTES;
  private long fastestMs = Long.MAX_VALUE;
  private long committedOffset;
  private long steppedOffset = Long.MAX_VALUE;

  /** The move may write one step from here, and the next once this has committed. */
  private long grantedOffset;

  /** {@code bufferBytes} is what may wait for a replica before it is disconnected. */
  Pace(long bufferBytes, LongPredicate isUncommitted, LongSupplier nowMs) {
    this.isUncommitted = isUncommitted;
    this.nowMs = nowMs;
    maxWindowBytes = Arithmetic.clamp(bufferBytes / 4, MIN_WINDOW_BYTES, MAX_WINDOW_BYTES);
  }

  Pace(MigrationSite site) {
    this(site.server().mostUnsentBytes(), site.server()::delaysClients, site::nowMs);
  }

  /** True while the move must wait. Ask after each write, and every millisecond while it waits. */
  boolean isAhead(long offset) {
    if (offset < steppedOffset) { // The first call, or the stream has been rewound.
      steps.clear();
      grantedOffset = offset;
      committedOffset = offset;
      steppedOffset = offset;
    } else if (offset - steppedOffset >= STEP_BYTES) {
      steps.add(new Step(offset, nowMs.getAsLong()));
      steppedOffset = offset;
    }
    long usedBytes = offset - committedOffset;
    while (!steps.isEmpty() && !isUncommitted.test(steps.element().endOffset)) {
      committed(steps.remove(), usedBytes);
    }
    // Clients' writes alone can keep the window full, and must not starve the move.
    if (offset - grantedOffset >= STEP_BYTES && !isUncommitted.test(grantedOffset)) {
      grantedOffset = offset;
    }
    return offset - grantedOffset >= STEP_BYTES && offset - committedOffset >= windowBytes;
  }

  /** Doubles or halves the window in one round trip. An unused one proves nothing, and stays. */
  private void committed(Step step, long usedBytes) {
    long bytes = step.endOffset - committedOffset;
    long tookMs = nowMs.getAsLong() - step.writtenMs;
    committedOffset = step.endOffset;
    fastestMs = Math.min(fastestMs, tookMs);
    if (tookMs - fastestMs > Math.max(QUEUE_MS, fastestMs / 2)) {
      windowBytes = Math.max(windowBytes - bytes / 2, MIN_WINDOW_BYTES);
    } else if (windowBytes < 2 * usedBytes) {
      windowBytes = Math.min(windowBytes + bytes, maxWindowBytes);
    }
  }
}
