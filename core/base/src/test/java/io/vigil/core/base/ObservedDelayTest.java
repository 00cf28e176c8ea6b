package io.vigil.core.base;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ObservedDelayTest {
  private final ObservedDelay delay = new ObservedDelay();

  @Test
  void risesAtOnceAndFallsSlowly() {
    delay.record(1_000, 600);
    delay.record(10_999, 1);
    assertEquals(600, delay.ms());
    delay.record(11_000, 1);
    assertEquals(300, delay.ms());
    delay.record(1_000_000, 1);
    assertEquals(1, delay.ms());
  }

  @Test
  void timeoutHasAMinimumAndIgnoresTheLengthOfAnOutage() {
    assertEquals(1_500, delay.timeoutMs(1_500, 4));
    delay.record(0, 3_600_000);
    assertEquals(4 * ObservedDelay.MAX_MS, delay.timeoutMs(1_500, 4));
  }
}
