package io.vigil.core.spec;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.env.Clock;
import org.junit.jupiter.api.Test;

class CommandClockTest {
  /** Monotonic time starts elsewhere; a reading of either clock takes 30 ns. */
  private static final class Watch implements Clock {
    long nanos = 7_000_000_123L;
    long aheadMicros = 1_700_000_000_000_000L;

    @Override
    public long monotonicNanos() {
      nanos += 30;
      return nanos;
    }

    @Override
    public long wallMicros() {
      nanos += 30;
      return aheadMicros + nanos / 1000;
    }
  }

  private final Watch watch = new Watch();
  private final CommandClock clock = new CommandClock(watch);

  /** At most microseconds behind, and never ahead. */
  private void assertIsNow() {
    assertThat(watch.wallMicros() - clock.wallMicros()).isBetween(0L, 2L);
  }

  @Test
  void itIsNowAtEachCommand() {
    for (int command = 0; command < 10_000; command++) {
      watch.nanos += command % 97 * 10_000L;
      clock.advance(watch.monotonicNanos());
      assertIsNow();
    }
  }

  @Test
  void itStandsStillInBetween() {
    long begin = clock.wallMicros();
    watch.nanos += 5_000_000_000L;
    assertThat(clock.wallMicros()).isEqualTo(begin);
  }

  @Test
  void aClockThatWasSetIsFollowed() {
    watch.aheadMicros -= 3_600_000_000L;
    watch.nanos += 1_000_000;
    clock.advance(watch.monotonicNanos());
    assertIsNow();
  }

  @Test
  void itCanBeWhatItWas() {
    long begin = clock.wallMicros();
    watch.nanos += 5_000_000_000L;
    clock.standAt(begin, watch.monotonicNanos());
    assertThat(clock.wallMicros()).isEqualTo(begin);
    clock.refresh();
    assertIsNow();
  }
}
