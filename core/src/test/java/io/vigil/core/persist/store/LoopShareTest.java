package io.vigil.core.persist.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LoopShareTest {
  private long commands;
  private long nowNanos = -5_000_000;
  private final LoopShare share = new LoopShare(() -> commands);

  /** The part of the time that 1,000 steps take, with a command before every {@code nth}. */
  private double shareOfSteps(long stepNanos, int nth) {
    long beganNanos = nowNanos;
    for (int step = 1; step <= 1000; step++) {
      commands += step % nth == 0 ? 1 : 0;
      share.worked(nowNanos, nowNanos += stepNanos);
      nowNanos += share.restMs(nowNanos) * 1_000_000;
    }
    return 1000.0 * stepNanos / (nowNanos - beganNanos);
  }

  @Test
  void takesAQuarterWhileCommandsArriveAndEverythingAfterwards() {
    assertThat(shareOfSteps(40_000, 1)).isBetween(0.24, 0.26);
    assertThat(shareOfSteps(300_000, 1)).isBetween(0.24, 0.26);
    assertThat(shareOfSteps(300_000, Integer.MAX_VALUE)).isGreaterThan(0.99);
  }

  @Test
  void occasionalCommandCostsLittle() {
    assertThat(shareOfSteps(300_000, 100)).isGreaterThan(0.9);
  }

  @Test
  void stalledStepIsNotPaidForInFull() {
    commands++;
    share.worked(0, 1_000_000_000);

    assertThat(share.restMs(1_000_000_000)).isEqualTo(3);
  }
}
