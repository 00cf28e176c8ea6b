package io.vigil.core.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.role.LostSuccessor.Decider;
import io.vigil.core.role.LostSuccessor.Verdict;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LostSuccessorTest {
  @ParameterizedTest
  @CsvSource({
    "NOBODY,    false, false, 60000, LEAD_AGAIN",
    "NOBODY,    true,  true,  1000,  LEAD_AGAIN",
    "NOBODY,    true,  false, 60000, WAIT",
    "SENTINELS, false, true,  100,   LEAD_AGAIN",
    "SENTINELS, false, true,  1000,  WAIT",
    "SENTINELS, false, false, 100,   WAIT",
    "SENTINELS, true,  true,  100,   WAIT",
    "VOTERS,    false, true,  100,   WAIT"
  })
  void aPrimaryLeadsAgainOnlyIfNoOtherCanBeServing(
      Decider decider, boolean asked, boolean stopped, long sinceMs, Verdict expected) {
    assertThat(new LostSuccessor(decider, asked, stopped, sinceMs).verdict()).isEqualTo(expected);
  }
}
