package io.vigil.core.role;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StallOutcomeTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # Sentinels, replicas attached, waited ms, outcome
          UNCHANGED UNCHANGED NONE,     true,  0,     CONFIRMED
          UNCHANGED NONE,               true,  2499,  WAIT
          UNCHANGED NONE,               true,  2500,  NO_REPLY
          UNCHANGED ELECTION NONE,      true,  999,   WAIT
          UNCHANGED ELECTION NONE,      true,  1000,  NO_WINNER
          UNCHANGED ELECTION NONE,      false, 9999,  WAIT
          ELECTION NONE NONE,           true,  9999,  WAIT
          ELECTION NONE NONE,           false, 10000, NO_WINNER
          UNCHANGED UNCHANGED REPLACED, true,  29999, WAIT
          UNCHANGED UNCHANGED REPLACED, true,  30000, NOT_DEMOTED
          """)
  void aStalledPrimaryWaitsForItsSentinels(
      String said, boolean attached, long waitedMs, StallOutcome expected) {
    var verdicts = Stream.of(said.split(" ")).map(StallCheck.Verdict::valueOf).toList();
    assertThat(StallOutcome.of(verdicts, attached, waitedMs, waitedMs)).isEqualTo(expected);
  }
}
