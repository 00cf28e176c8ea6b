package io.vigil.core.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.router.ShardMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdmissionTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # blocked, database, empty, shards, entry
          true,  1, false, 16, BLOCKED
          false, 1, false, 16, OTHER_DATABASE
          false, 0, false, 16, HAS_KEYS
          false, 0, true,  16, FULL
          false, 0, true,  15, JOINS
          false, 0, true,  1,  SPREADS
          """)
  void onlyAnEmptyGroupJoins(
      boolean blocked, int database, boolean empty, int shards, Admission.Entry expected) {
    ShardMap map = ShardMap.parse((shards > 1 ? "1;0;1" : "1;0;0") + ";id/0/a:1".repeat(shards));
    var caller = new Admission.Caller(null, database, empty, null, null);
    assertThat(Admission.Entry.of(caller, map, blocked)).isEqualTo(expected);
  }
}
