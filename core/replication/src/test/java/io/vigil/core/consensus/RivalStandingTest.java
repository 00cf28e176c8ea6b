package io.vigil.core.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RivalStandingTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a forced node of three,              true,  1, 0, 3, true,  true,  true",
    "half of the nodes,                   true,  2, 0, 4, true,  true,  true",
    "a rebuilt majority,                  true,  2, 0, 3, true,  true,  false",
    "one reused address,                  true,  3, 1, 3, true,  true,  false",
    "the same under Sentinels,            true,  3, 1, 3, false, true,  false",
    "a majority only in an old view,      true,  3, 1, 5, true,  true,  true",
    "a group that grows,                  false, 1, 0, 3, true,  true,  false",
    "a lone node under new Sentinels,     false, 1, 0, 1, false, false, true",
    "a forced pair under new Sentinels,   true,  2, 0, 2, false, false, true",
    "an ordinary pair,                    false, 2, 0, 2, false, false, false",
    "Sentinels that list former replicas, true,  3, 0, 9, false, false, false"
  })
  void decides(
      String name,
      boolean forced,
      int members,
      int taken,
      int known,
      boolean knowsAll,
      boolean sameOrigin,
      boolean stops) {
    var standing = new RivalGroups.Standing(forced, members, taken, known, knowsAll, sameOrigin);
    assertThat(standing.mustStop()).as(name).isEqualTo(stops);
  }
}
