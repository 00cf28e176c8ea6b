package io.vigil.core.sentinel.failover;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeardConfigurationTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # heard, own, failover, same, mayOverrule, sure, expected
          1,  2, 0, false, true,  true,  IGNORE
          0,  0, 0, false, true,  true,  IGNORE
          2,  2, 0, true,  true,  true,  IGNORE
          2,  2, 0, false, false, true,  IGNORE
          2,  2, 0, false, true,  false, IGNORE
          2,  2, 0, false, true,  true,  OVERRULE
          3,  2, 3, true,  true,  true,  TAKE_EPOCH
          4,  2, 3, true,  true,  true,  GIVE_WAY
          3,  2, 4, false, true,  true,  SWITCH
          -1, 2, 0, false, true,  true,  SWITCH
          """)
  void theHigherUnsignedEpochWins(
      long heard,
      long own,
      long failover,
      boolean same,
      boolean mayOverrule,
      boolean sure,
      HeardConfiguration.Verdict expected) {
    assertThat(
            new HeardConfiguration(heard, own, failover, () -> same, mayOverrule, sure).verdict())
        .isEqualTo(expected);
  }
}
