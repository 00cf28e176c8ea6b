package io.vigil.core.relay;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SuspicionTest {
  private final Suspicion suspicion = new Suspicion();

  private void report(long commandEnd, long epoch, int times) {
    IntStream.range(0, times).forEach(i -> suspicion.report(commandEnd, epoch, false));
  }

  @Test
  void aSecondOfReportsForbidsOtherPrimariesUntilTheReply() {
    report(10, 1, 20);
    assertThat(suspicion.forbids(0, 2)).isTrue();
    assertThat(suspicion.forbids(0, 1)).isFalse();
    assertThat(suspicion.forbids(10, 2)).isFalse();
  }

  @Test
  void severalSlowCommandsDoNotAddUp() {
    report(10, 1, 10);
    report(20, 1, 10);
    assertThat(suspicion.forbids(0, 2)).isFalse();
  }

  @Test
  void aSlowCommandOutlivesOneCrashButNotTwo() {
    report(10, 1, 4);
    assertThat(suspicion.forbids(0, 2)).isFalse();
    report(10, 2, 4);
    assertThat(suspicion.forbids(0, 3)).isTrue();
  }
}
