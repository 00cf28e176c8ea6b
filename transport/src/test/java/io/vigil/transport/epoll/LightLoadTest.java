package io.vigil.transport.epoll;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LightLoadTest {
  private long nanos;
  private final LightLoad load = new LightLoad(() -> nanos);

  /** Returns how often the load became light. */
  private int serve(int perSecond, int atOnce) {
    int changes = 0;
    for (int served = 0; served < 4096; served += atOnce) {
      nanos += 1_000_000_000L * atOnce / perSecond;
      changes += load.becomesLight(atOnce) ? 1 : 0;
    }
    return changes;
  }

  @ParameterizedTest
  @CsvSource({"20000, 1", "2000, 4"})
  void frequentRequestsOrBatchesEndALightLoad(int perSecond, int atOnce) {
    assertThat(load.isLight()).isFalse();
    assertThat(serve(2000, 1)).isOne();
    assertThat(load.isLight()).isTrue();

    assertThat(serve(perSecond, atOnce)).isZero();
    assertThat(load.isLight()).isFalse();
    assertThat(serve(100, 1)).isOne();
  }
}
