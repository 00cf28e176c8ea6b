package io.vigil.core.spec;

import io.vigil.core.env.Clock;

/**
 * The clock that commands see: wall time stands still while a command, a transaction or a script
 * runs, and moves only from one to the next. It then follows the monotonic time, which is read
 * there anyway, from the last reading of the wall clock on: a client that says when a key is to go
 * never finds that the server's time is behind its own. Monotonic time is the real one.
 */
public final class CommandClock implements Clock {
  /** So long the two clocks of the system go alike, whoever sets one of them. */
  public static final long STALE_AFTER_NANOS = 500_000;

  private final Clock clock;
  private long wallMicros;
  private long readMicros;
  private long readAtNanos;

  public CommandClock(Clock clock) {
    this.clock = clock;
    refresh();
  }

  @Override
  public long monotonicNanos() {
    return clock.monotonicNanos();
  }

  @Override
  public long wallMicros() {
    return wallMicros;
  }

  /** The wall time that a command would see if it began now. */
  public long runningMicros() {
    return clock.wallMicros();
  }

  /** Reads the wall clock. */
  public void refresh() {
    // In this order, or a pause between the two would put the time ahead.
    long micros = clock.wallMicros();
    standAt(micros, clock.monotonicNanos());
  }

  /** Wall time is again what it was when a command began that goes on at {@code nowNanos}. */
  public void standAt(long micros, long nowNanos) {
    wallMicros = micros;
    readMicros = micros;
    readAtNanos = nowNanos;
  }

  /** Moves wall time on to the monotonic time {@code nowNanos}, of a boundary of commands. */
  public void advance(long nowNanos) {
    long sinceNanos = nowNanos - readAtNanos;
    if (sinceNanos > STALE_AFTER_NANOS) {
      refresh();
    } else if (sinceNanos > 0) {
      wallMicros = readMicros + sinceNanos / 1000;
    }
  }
}
