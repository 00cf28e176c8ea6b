package io.vigil.core.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.propagation.Position;
import io.vigil.core.propagation.RestoreId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestoreTakeoverTest {
  // A restore is its time, its backup, and 1 if the node knew of its earlier ones.
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # own restore, the primary's, that primary, now, verdict
          9-1-0, 0-0-0, managed,   10,     TAKE_OVER
          9-1-0, 5-2-0, managed,   10,     TAKE_OVER
          9-1-1, 5-1-0, managed,   10,     TAKE_OVER
          9-1-0, 5-1-0, managed,   10,     COPY
          9-1-0, 9-1-0, managed,   10,     COPY
          5-1-0, 9-2-0, managed,   10,     COPY
          0-0-0, 0-0-0, managed,   10,     COPY
          9-1-0, 0-0-0, managed,   600009, COPY
          9-1-0, 0-0-0, unmanaged, 10,     COPY
          9-1-0, 0-0-0, redis,     10,     COPY
          9-1-0, 0-0-0, strong,    10,     COPY_IN_STRONG_GROUP
          """)
  void onlyANewRestoreTakesTheRoleBack(
      String own, String theirs, String kind, long nowMs, RestoreTakeover.Verdict expected) {
    Position primary =
        new Position("", 1, "", 0, 0, "")
            .with(Position.MANAGED, !kind.equals("unmanaged"))
            .withRestore(RestoreId.parse(theirs));
    assertThat(
            RestoreTakeover.Verdict.of(
                RestoreId.parse(own),
                kind.equals("redis") ? null : primary,
                kind.equals("strong"),
                nowMs))
        .isEqualTo(expected);
  }
}
