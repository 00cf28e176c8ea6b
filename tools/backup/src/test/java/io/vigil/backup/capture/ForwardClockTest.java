package io.vigil.backup.capture;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ForwardClockTest {
  private long wallMs = 1_000_000;
  private long elapsedMs;
  private final ForwardClock clock = new ForwardClock(() -> wallMs, () -> elapsedMs * 1_000_000);

  private long after(long ms) {
    wallMs += ms;
    elapsedMs += ms;
    return clock.nowMs();
  }

  @Test
  void keepsRunningAfterAStepBackUntilTheWallClockCatchesUp() {
    assertThat(after(0)).isEqualTo(1_000_000);
    wallMs -= 60_000;
    assertThat(after(1000)).isEqualTo(1_000_500);
    assertThat(after(1)).isEqualTo(1_000_500);
    assertThat(after(1)).isEqualTo(1_000_501);
    assertThat(after(120_000)).isEqualTo(wallMs);
  }

  @Test
  void goesOnFromAnArchiveThatEndsInTheFuture() {
    assertThat(clock.notBefore(1_005_000)).isEqualTo(1_005_000);
    assertThat(after(1000)).isEqualTo(1_005_500);
    assertThat(after(10_000)).isEqualTo(wallMs);
  }
}
