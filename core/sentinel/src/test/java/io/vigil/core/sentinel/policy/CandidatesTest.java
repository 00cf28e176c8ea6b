package io.vigil.core.sentinel.policy;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CandidatesTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # infoAgeMs, linkDownMs, primaryLostData, expected
          50, 1200, false, CURRENT
          51, 0,    true,  OLD_REPORT
          0,  1201, false, LONG_DISCONNECTED
          0,  1201, true,  CURRENT
          """)
  void aReplicaCountsOnlyWithRecentData(
      long infoAgeMs, long linkDownMs, boolean primaryLostData, Candidates.Freshness expected) {
    assertThat(new Candidates.Limits(50, 200, 100, primaryLostData).judge(infoAgeMs, linkDownMs))
        .isEqualTo(expected);
  }
}
