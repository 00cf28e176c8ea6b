package io.vigil.core.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartupTest {
  @ParameterizedTest
  @CsvSource({
    "STOPPED, STOPPED, false, STOPPED",
    "STOPPED, WITHOUT_PRIMARY, false, STOPPED",
    "STOPPED, UNREACHABLE, false, UNREACHABLE",
    "UNREACHABLE, UNREACHABLE, true, MAJORITY_MAY_RUN",
    "STOPPED, UNUSABLE, false, NONE",
    "STOPPED, WITH_PRIMARY, false, NONE",
    "WITHOUT_PRIMARY, WITHOUT_PRIMARY, false, NONE"
  })
  void aColdStartNeedsEvidence(
      Presence one, Presence other, boolean mayServe, Startup.Evidence expected) {
    assertThat(Startup.evidence(List.of(one, other), mayServe, false)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"STOPPED, HOLDER_MAY_RUN", "UNREACHABLE, HOLDER_MAY_RUN", "WITHOUT_PRIMARY, STOPPED"})
  void aNodeThatLeftOneCopyNeedsAReply(Presence other, Startup.Evidence expected) {
    assertThat(Startup.evidence(List.of(Presence.STOPPED, other), false, true)).isEqualTo(expected);
  }
}
