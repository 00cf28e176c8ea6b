package io.vigil.core.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.consensus.RecoveryVerdict.Kind;
import io.vigil.core.consensus.RecoveryVerdict.Plan;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VoteCountTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # election, candidate, votes, other replies, result
          ORDINARY,   a:9,         ,                            b:9,             OPEN
          ORDINARY,   a:9,         b:9/voted,                   ,                WON
          ORDINARY,   a:9,         b:10/voted,                  ,                OPEN
          ORDINARY,   a:9,         d:9/voted,                   ,                OPEN
          ORDINARY,   a:9/partial, b:9/voted,                   ,                OPEN
          ORDINARY,   a:9/amnesic, b:9/voted,                   ,                OPEN
          ORDINARY,   a:9,         b:9/voted,                   c:9/voted/busy,  WON
          ORDINARY,   a:9,         b:9/voted,                   c:9/voted/voted, LOST
          ORDINARY,   a:9/voted,   b:9/voted,                   ,                LOST
          ORDINARY,   a:9,         ,                            b:9/voted,       SPLIT
          ORDINARY,   a:9,         ,                            b:9/voted c:9,   OPEN
          FIRST_VIEW, a:0/new,     b:0/new/voted,               ,                OPEN
          FIRST_VIEW, a:0/new,     b:0/new/voted c:0/new/voted, ,                WON
          FIRST_VIEW, a:9,         b:0/new/voted c:0/new/voted, ,                LOST
          RECOVERY,   a:9,         b:9/voted c:9/voted,         ,                OPEN
          RECOVERY,   a:9,         b:9/voted,                   c:9/voted/busy,  LOST
          """)
  void aWinnerHasAMajorityThatIsNotAheadOfIt(
      VoteCount.Election election,
      String own,
      String votes,
      String others,
      VoteCount.Result expected) {
    List<Status> peers = new ArrayList<>(Nodes.all(votes));
    peers.addAll(Nodes.all(others));
    var count =
        new VoteCount(
            election,
            Nodes.VIEW,
            Nodes.EPOCH + 1,
            Nodes.one(own + "/voted"),
            peers,
            Nodes.all(votes));
    assertThat(count.result()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # requested, decided, candidate, votes, copies, result
          LOSES_DATA, LOSES_DATA, a:9,           b:9, b:9,          WON
          LOSES_DATA, LOSSLESS,   a:9,           b:9, b:9,          WON
          LOSSLESS,   LOSES_DATA, a:9,           b:9, b:9,          OPEN
          LOSES_DATA, LOSES_DATA, a:9,           c:9, b:9,          OPEN
          LOSES_DATA, LOSES_DATA, a:9,           b:9, d:10,         OPEN
          LOSES_DATA, LOSES_DATA, a:9,           b:9, d:10/partial, WON
          LOSES_DATA, LOSES_DATA, a:9/partial,   b:1, b:1,          OPEN
          FORCED,     FORCED,     a:9,           b:9, b:9,          OPEN
          FORCED,     FORCED,     a:9/overruled, b:9, b:9,          WON
          """)
  void aRecoveryNeedsEveryVoteAndTheBestCopy(
      Kind requested,
      Kind decided,
      String node,
      String votes,
      String copies,
      VoteCount.Result expected) {
    Status own = Nodes.one(node);
    var count =
        new VoteCount(
            VoteCount.Election.RECOVERY,
            Nodes.VIEW,
            own.promised(),
            own,
            List.of(),
            Nodes.all(votes));
    Plan before = new Plan(requested, Nodes.VIEW, List.of("a", "b"));
    Plan after = new Plan(decided, Nodes.VIEW, List.of("a", "b"));
    assertThat(count.resultOf(before, after, Nodes.VIEW, Nodes.all(copies))).isEqualTo(expected);
  }
}
