package io.vigil.core.group;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.Invariant;
import io.vigil.core.env.Clock;
import io.vigil.core.env.Env;
import java.util.List;

/**
 * The time by which a group sets and expires TTLs. It advances with the monotonic clock, and is
 * corrected only when a majority of the voters' wall clocks is ahead of it or behind it. A wrong
 * clock on a minority therefore moves nothing, not even at the moment when it jumps.
 *
 * <p>Each wall clock is kept as its origin: the time that it shows minus this node's monotonic
 * time. An origin stays constant until somebody sets that clock.
 */
public final class GroupClock implements Clock {
  /** This node's clock is used as it is while it is this close, so that it agrees with clients. */
  private static final long TOLERANCE_MICROS = 5_000;

  /**
   * A majority of clocks within this range determines the time for a node that has just started.
   */
  private static final long AGREEMENT_MS = 3_000;

  private final Clock local;
  private long originMs;
  private boolean started;
  private boolean established;

  /** The bounds of a clock's origin; a round trip lies between them. */
  record Origin(long minMs, long maxMs) {}

  public GroupClock(Env env) {
    this.local = env.clock();
  }

  @Override
  public long monotonicNanos() {
    return local.monotonicNanos();
  }

  @Override
  public long wallMicros() {
    long own = local.wallMicros();
    if (!started) {
      return own;
    }
    long agreed = (originMs + local.skippedMs()) * 1000 + local.monotonicNanos() / 1000;
    return Arithmetic.clamp(own, agreed - TOLERANCE_MICROS, agreed + TOLERANCE_MICROS);
  }

  /** False until a majority of clocks has agreed, or a node that has seen that has replied. */
  boolean isEstablished() {
    return established;
  }

  /** What this node tells its peers. */
  Heartbeat.Time reading() {
    long wallMs = local.wallMs() - local.skippedMs();
    return new Heartbeat.Time(
        wallMs, started ? wallMs - local.monotonicMs() - originMs : 0, established);
  }

  Origin ownOrigin() {
    long beforeMs = local.monotonicMs();
    long wallMs = local.wallMs() - local.skippedMs();
    return new Origin(wallMs - local.monotonicMs(), wallMs - beforeMs);
  }

  /** Continues the time that another node has established. */
  void adopt(Origin other) {
    originMs = Arithmetic.clamp(started ? originMs : ownOrigin().minMs, other.minMs, other.maxMs);
    started = true;
    established = true;
  }

  /** Corrects the time by the clocks that are known, of which {@code majority} must agree. */
  void correct(List<Origin> clocks, int majority) {
    Invariant.check(2 * majority > clocks.size(), "a minority of clocks sets the time");
    long[] mins = clocks.stream().mapToLong(Origin::minMs).sorted().toArray();
    long[] maxes = clocks.stream().mapToLong(Origin::maxMs).sorted().toArray();
    if (!established) {
      // Nothing tells which clock is right, and the earliest expires no stored key too soon.
      originMs = Math.min(ownOrigin().minMs, clocks.isEmpty() ? Long.MAX_VALUE : maxes[0]);
      started = true;
    }
    if (clocks.size() >= majority) {
      long atLeastMs = mins[mins.length - majority];
      long atMostMs = maxes[majority - 1];
      originMs = Arithmetic.clamp(originMs, atLeastMs, atMostMs);
      established |= atMostMs - atLeastMs <= AGREEMENT_MS;
    }
  }
}
