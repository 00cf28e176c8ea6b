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

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # orphans call, has their state, ms served, takeover
          true,  true,  0,    REPLACES
          true,  false, 9000, AWAITS_STATE
          false, false, 2999, AWAITS_CALLS
          false, true,  3000, STARTS_OVER
          """)
  void acceptingTheLossKeepsTheShardsThatReply(
      boolean call, boolean state, long servedMs, Succession.Takeover expected) {
    var seen = new Succession.Snapshot(call, true, state, List.of(), false, false);
    assertThat(seen.takeover(servedMs, 0)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # lost writes, own map, empty, any map, listens
          true,  true,  false, true,  true
          false, true,  true,  true,  false
          false, false, true,  false, true
          false, false, false, true,  true
          false, false, false, false, false
          """)
  void aGroupThatIsRolledBackEmptyOrACopyListensFirst(
      boolean lost, boolean ownMap, boolean empty, boolean anyMap, boolean expected) {
    assertThat(Succession.mayLackMap(lost, ownMap, empty, anyMap)).isEqualTo(expected);
  }
}
