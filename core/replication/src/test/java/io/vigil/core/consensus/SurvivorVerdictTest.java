package io.vigil.core.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SurvivorVerdictTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # this node, situation, verdict
          a:9,                 alone,       BEST
          a:0,                 alone,       BEST
          a:9,                 primary,     HEARS_PRIMARY
          a:9,                 ahead,       BEHIND
          a:9,                 unlisted,    UNLISTED
          a:9/withholds,       unlisted,    LOOKING
          a:9/withholds,       no address,  UNLISTED
          a:9/withholds,       alone,       LOOKING
          a:9/withholds/leads, alone,       BEST
          a:9,                 later users, LACKS_SHARED_STATE
          a:9,                 refused,     BEST
          a:0,                 refused,     EMPTY
          """)
  void onlyTheBestSurvivorIsForced(String node, String situation, SurvivorVerdict expected) {
    Status own = Nodes.one(node);
    Address primary = situation.equals("primary") ? new Address("b", 1) : null;
    Address ahead = situation.equals("ahead") ? new Address("b", 1) : null;
    var survivor =
        new SurvivorVerdict.Snapshot(
            own,
            own.position(),
            primary,
            ahead,
            situation.equals("unlisted") || situation.equals("no address"),
            !situation.equals("no address"),
            situation.equals("later users"),
            situation.equals("refused"));
    assertThat(SurvivorVerdict.of(survivor)).isEqualTo(expected);
    assertThat(expected.error(survivor).contains("b:1"))
        .isEqualTo(primary != null || ahead != null);
  }
}
