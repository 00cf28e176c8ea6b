package io.vigil.core.role;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskSuccessorTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # trouble, own fsync ms, disk of the replica, reported after ms, succeeds
          FAILING_DISK, 0,   working, 450, true
          FAILING_DISK, 0,   working, 449, false
          FAILING_DISK, 0,   failing, 900, false
          SLOW_DISK,    200, 20,      900, true
          SLOW_DISK,    200, 21,      900, false
          SLOW_DISK,    200, working, 900, false
          SLOW_DISK,    99,  1,       900, false
          """)
  void onlyAClearlyBetterDiskTakesOver(
      Fitness.Trouble trouble, long fsyncMs, String disk, long afterMs, boolean succeeds) {
    var primary = new Fitness.Snapshot(trouble, 0, fsyncMs, 100);
    assertThat(primary.successors(List.of(new Fitness.Report(disk, "b", afterMs))))
        .isEqualTo(succeeds ? List.of("b") : List.of());
  }
}
