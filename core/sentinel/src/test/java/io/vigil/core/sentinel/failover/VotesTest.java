package io.vigil.core.sentinel.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VotesTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # votes, others decided, silent, needed, result
          me,     0, 2, 2, OPEN
          me me,  1, 1, 2, WON
          me me,  1, 1, 3, OPEN
          me b b, 2, 0, 2, WON_BY_ANOTHER
          me b,   1, 1, 2, OPEN
          me b c, 2, 0, 2, SPLIT
          me,     1, 0, 2, SPLIT
          me,     0, 0, 2, OPEN
          """)
  void aLeaderNeedsEnoughVotes(
      String votes, int decided, int silent, int needed, Tally.Result expected) {
    assertThat(new Tally("me", List.of(votes.split(" ")), decided, silent).result(needed))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # epoch (unsigned), last vote, last failover, open
          6,  5, 5, true
          5,  5, 1, false
          5,  1, 5, false
          -1, 5, 5, true
          """)
  void anEpochIsGrantedOnce(long epoch, long voted, long config, boolean open) {
    assertThat(Voter.isOpen(epoch, voted, config)).isEqualTo(open);
  }
}
