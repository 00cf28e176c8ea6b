package io.vigil.core.group;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrimaryWatchTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # peers, promised epoch, the last primary, the one to follow
          b c/silent,               5, ,
          b c/leads,                5, ,  c
          b c/leads,                6, c,
          b/leads c/leads/epoch=6,  5, b, c
          b/leads/unlinked,         5, ,
          b/leads/unlinked,         5, b, b
          b/leads/unlinked/epoch=6, 5, b,
          b/leads/unlinked/id=d,    5, b,
          """)
  void aNodeFollowsTheLatestPrimaryThatItsPromiseAllows(
      String peers, long promised, String last, String expected) {
    Peer chosen =
        PrimaryWatch.choose(Nodes.all(peers), promised, last == null ? null : Nodes.one(last), 5);
    assertThat(chosen == null ? null : chosen.id()).isEqualTo(expected);
  }
}
