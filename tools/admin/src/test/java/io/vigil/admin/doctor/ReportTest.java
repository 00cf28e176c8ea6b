package io.vigil.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReportTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "slot 7 (key MARK): MARK), which takes 9 bytes in the shard a:1",
        "more memory or smaller hash tags: balancing cannot split slot 7 (tag {MARK})",
        "free memory: no shard has room for slot 7 (key MARK)",
        "another attempt to move slot 7 and 2 more: The key 'MARK' in slot 7 does not fit",
        "another attempt to move slots from [::1]:1 b:1: The target has refused: MARK"
      })
  void onlyTheConsoleLosesTheNameOfAKey(String reason) {
    assertThat(new Report(true).shardText(reason))
        .contains("slot", "SHARDS STATUS")
        .doesNotContain("MARK");
    assertThat(new Report(false).shardText(reason)).isEqualTo(reason);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "the operator: moves are paused. SHARDS RESUME continues them"})
  void otherReasonsStayWhole(String reason) {
    assertThat(new Report(true).shardText(reason)).isEqualTo(reason);
  }
}
