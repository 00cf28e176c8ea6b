package io.vigil.core.group;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShutdownVerdictTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # data, holders, lacking, others, idle ms, verdict
          disk,   2, 0, run,     0,     END
          disk,   1, 1, copy,    0,     END
          disk,   0, 2, run,     0,     END
          disk,   0, 2, copy,    99000, NEEDED
          memory, 2, 0, run,     0,     END
          memory, 1, 0, run,     0,     END_LEAVING_ONE_COPY
          memory, 1, 1, copy,    99000, NEEDED
          memory, 1, 1, run,     1499,  MAY_BE_NEEDED
          memory, 1, 1, run,     1500,  END_LEAVING_ONE_COPY
          memory, 0, 0, run,     99000, NEEDED
          memory, 0, 0, stopped, 7999,  MAY_BE_NEEDED
          memory, 0, 0, stopped, 8000,  END_WITH_THE_DATA
          memory, 0, 0, gone,    8000,  MAY_BE_REPLACED
          memory, 0, 0, gone,  1800000, END_WITH_THE_DATA
          disk,   0, 0, gone,    0,     END
          """)
  void aHolderEndsOnlyWhenNobodyNeedsItsData(
      String data, int holders, int lacking, String others, long idleMs, ShutdownVerdict expected) {
    var node =
        new ShutdownVerdict.Snapshot(
            data.equals("memory"),
            holders,
            lacking,
            others.equals("copy"),
            others.matches("run|copy"),
            others.equals("gone"),
            idleMs,
            8_000);
    assertThat(ShutdownVerdict.of(node)).isEqualTo(expected);
  }
}
