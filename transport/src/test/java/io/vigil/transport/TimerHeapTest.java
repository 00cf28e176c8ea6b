package io.vigil.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Rng;
import io.vigil.core.env.Timers.Timer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class TimerHeapTest {
  private final TimerHeap timers = new TimerHeap(() -> {});
  private final List<Integer> fired = new ArrayList<>();

  private void runUntilEmpty() {
    while (timers.size() > 0) {
      LockSupport.parkNanos(timers.nextDelayMs() * 1_000_000);
      timers.runDue();
    }
  }

  @Test
  void ticksOfOnePeriodShareTheirDeadline() {
    long hourMs = 3_600_000;
    Timer first = timers.scheduleTick(hourMs, () -> {});
    while (timers.nextDelayMs() == hourMs) {
      Thread.onSpinWait();
    }
    Timer second = timers.scheduleTick(hourMs, () -> {});
    timers.scheduleTick(2 * hourMs, () -> {});
    first.cancel();
    assertThat(timers.nextDelayMs()).isLessThan(hourMs);
    second.cancel();
    assertThat(timers.nextDelayMs()).isGreaterThan(hourMs);
  }

  @Test
  void firesInOrderOfDeadlineThenOfSetting() {
    int[] delaysMs = {30, 10, 20, 10, 0, 30};
    // The heap reads the clock itself, so each deadline is known only to lie between two readings.
    long[] nanos = new long[delaysMs.length + 1];
    nanos[0] = System.nanoTime();
    for (int i = 0; i < delaysMs.length; i++) {
      int number = i;
      timers.schedule(delaysMs[i], () -> fired.add(number));
      nanos[i + 1] = System.nanoTime();
    }
    runUntilEmpty();
    assertThat(fired).containsExactlyInAnyOrder(0, 1, 2, 3, 4, 5);
    for (int first = 0; first < delaysMs.length; first++) {
      for (int second = 0; second < delaysMs.length; second++) {
        long gapNanos = (delaysMs[second] - delaysMs[first]) * 1_000_000L;
        if (first != second && nanos[first + 1] - nanos[second] <= gapNanos) {
          assertThat(fired).containsSubsequence(first, second);
        }
      }
    }
  }

  @Test
  void stepsRunApartFromTimersAndKeepTheLoopAwake() {
    timers.afterOutput(() -> timers.afterOutput(() -> fired.add(1)));
    timers.runDue();
    timers.runSteps();
    assertThat(fired).isEmpty();
    assertThat(timers.nextDelayMs()).isZero();

    timers.runSteps();
    assertThat(fired).containsExactly(1);
    assertThat(timers.nextDelayMs()).isEqualTo(-1);
  }

  @Test
  void cancelledTimersNeverFire() {
    Rng random = new Rng(42);
    List<Timer> set = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      int number = i;
      set.add(timers.schedule(random.nextInt(40), () -> fired.add(number)));
    }
    List<Integer> kept = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      if (random.nextInt(3) == 0) {
        kept.add(i);
      } else {
        set.get(i).cancel();
        set.get(i).cancel();
      }
    }
    assertThat(timers.size()).isEqualTo(kept.size());
    runUntilEmpty();
    assertThat(fired).containsExactlyInAnyOrderElementsOf(kept);
  }

  @Test
  void aTimerSetByAFiringOneWaitsForTheNextTurn() {
    timers.schedule(0, () -> timers.schedule(0, () -> fired.add(2)));
    timers.runDue();
    assertThat(fired).isEmpty();
    timers.runDue();
    assertThat(fired).containsExactly(2);
  }

  @Test
  void saysHowLongToWait() {
    assertThat(timers.nextDelayMs()).isEqualTo(-1);
    timers.schedule(90_000, () -> {});
    assertThat(timers.nextDelayMs()).isBetween(30_000L, 90_000L);
    timers.schedule(Long.MAX_VALUE, () -> {});
    assertThat(timers.nextDelayMs()).isBetween(30_000L, 90_000L);
    timers.schedule(-5, () -> {});
    assertThat(timers.nextDelayMs()).isZero();
  }
}
