package io.vigil.embed;

import io.vigil.core.env.Clock;

/** A clock whose wall time runs ahead. Timeouts use monotonic time and are unaffected. */
record ShiftedClock(Clock real, Faults faults) implements Clock {
  @Override
  public long monotonicNanos() {
    return real.monotonicNanos();
  }

  @Override
  public long wallMicros() {
    return real.wallMicros() + faults.clockShiftMs() * 1000;
  }

  @Override
  public long skippedMs() {
    return faults.clockShiftMs();
  }

  @Override
  public long wallMs() {
    return real.wallMs() + faults.clockShiftMs();
  }
}
