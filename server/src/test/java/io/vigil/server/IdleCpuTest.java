package io.vigil.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IdleCpuTest {
  private long nanos = Long.MAX_VALUE - 1_000_000; // The clock may wrap around.
  private long readings;

  @ParameterizedTest
  @CsvSource({"0, true", "500, true", "3000, false", "40000, false"})
  void judgesByTheWaitAfterEachTimeSlice(long waitMicros, boolean available) {
    long readingsPerSlice = 3000;
    assertThat(
            IdleCpu.isAvailable(
                () -> nanos += ++readings % readingsPerSlice == 0 ? waitMicros * 1000 : 1000))
        .isEqualTo(available);
  }
}
