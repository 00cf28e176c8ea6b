package io.vigil.admin.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GapTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # reason, in the console
          NOPERM User alice has no permissions, NOPERM.
          Read timed out,                       Read timed out
          """)
  void onlyAnErrorReplyLosesItsText(String reason, String shown) {
    assertThat(new Gap("SUBSCRIBE", reason).redacted()).hasToString("SUBSCRIBE failed: " + shown);
  }
}
