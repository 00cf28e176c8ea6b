package io.vigil.core.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RewindHistoryTest {
  private final Rewind.History history = new Rewind.History(point("y90"), point("x50"), 21);

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # theirs, branch, expected
          y70, ,
          x50, ,
          x60, ,    x50
          z60, ,
          z60, x40, x40
          z60, x55, x50
          z80, y70, y70
          z60, w40,
          """)
  void aReplicaGoesBackToTheLastCommonPoint(String theirs, String branch, String expected) {
    assertThat(history.divergence(point(theirs), point(branch))).isEqualTo(point(expected));
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # anchor, common, expected
          20, x50, true
          19, x40, false
          30, x51, false
          80, y91, false
          20, y51, false
          20, z30, false
          """)
  void theBacklogMustReachThatPoint(long anchor, String common, boolean expected) {
    assertThat(history.holds(anchor, point(common), 30)).isEqualTo(expected);
  }

  private static Rewind.Point point(String text) {
    return text == null
        ? null
        : new Rewind.Point(text.substring(0, 1), Long.parseLong(text.substring(1)));
  }
}
