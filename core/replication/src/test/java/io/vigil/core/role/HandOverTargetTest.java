package io.vigil.core.role;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HandOverTargetTest {
  // The other replica has priority 5 and the whole stream. The result is the chosen priority.
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # online, votes, priority, offset, silentMs, pausedMs, expected
          true,  true,  1, 9, 0,    0,   1
          true,  true,  7, 9, 0,    0,   5
          false, true,  1, 9, 0,    0,   5
          true,  false, 1, 9, 0,    0,   5
          true,  true,  0, 9, 0,    0,   5
          true,  true,  1, 8, 0,    199,
          true,  true,  1, 8, 0,    200, 5
          true,  true,  1, 8, 1000, 0,   5
          """)
  void theBestReplicaWithTheWholeStreamIsChosen(
      boolean online,
      boolean votes,
      int priority,
      long offset,
      long silentMs,
      long pausedMs,
      Integer expected) {
    var one = new HandOverTarget(null, online, votes, priority, offset, silentMs);
    var other = new HandOverTarget(null, true, true, 5, 9, 0);
    var chosen = HandOverTarget.choose(List.of(one, other), 9, pausedMs);
    assertThat(chosen.map(HandOverTarget::priority).orElse(null)).isEqualTo(expected);
  }
}
