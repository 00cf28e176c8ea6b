package io.vigil.core.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import io.vigil.core.router.ShardMap;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SuccessionTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # facts, verdict
          relaxed,                      FREE
          state,                        FREE
          unheard relaxed,              AWAITS_LISTED_NODES
          noted unheard,                ORPHANS_SILENT
          noted state relaxed,          ORPHANS_SILENT
          call relaxed,                 AWAITS_STATE
          call state,                   AWAITS_OPERATOR
          call state listening,         AWAITS_OPERATOR
          call state relaxed listening, AWAITS_LATER_MAP
          call state relaxed,           TAKES_OVER
          call state relaxed unheard,   TAKES_OVER
          """)
  void onlyARelaxedGroupReplacesItsPredecessorByItself(String facts, Succession.Verdict expected) {
    var seen =
        new Succession.Snapshot(
            facts.contains("call"),
            facts.contains("noted"),
            facts.contains("state"),
            facts.contains("unheard") ? List.of(new Address("b", 1)) : List.of(),
            facts.contains("relaxed"),
            facts.contains("listening"));
    assertThat(seen.verdict()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # a shard's version, own version, spread, alone since, lost
          5, ,  false, 0, true
          5, 4, true,  0, true
          5, 5, true,  0, false
          5, 9, false, 0, true
          5, 9, false, 5, false
          """)
  void aMapThatWasLostWithSomeWritesIsTakenBack(
      long copy, Long version, boolean spread, long aloneSince, boolean lost) {
    ShardMap own = version == null ? null : new ShardMap(version, 0, spread, List.of());
    assertThat(Admission.hasLost(copy, own, aloneSince)).isEqualTo(lost);
  }
}
