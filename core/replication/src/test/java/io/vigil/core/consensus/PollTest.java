package io.vigil.core.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PollTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # able voters, facts, verdict
          a b, -,                           STAND
          a,   -,                           NO_MAJORITY
          a b, partial,                     INCOMPLETE
          a b, partial behind,              STAND
          a b, overruled,                   OVERRULED
          a b, renewing overruled,          AWAITS_RENEWAL
          a,   recovers renewing overruled, STAND
          -,   viewless,                    NO_GROUP
          -,   viewless behind,             NO_MAJORITY
          """)
  void aNodeStandsOnlyIfItCanWin(String able, String facts, Poll.Verdict expected) {
    var poll =
        new Poll(
            facts.contains("viewless") ? View.NONE : Nodes.VIEW,
            List.of(able.split(" ")),
            !facts.contains("partial"),
            facts.contains("behind"),
            facts.contains("recovers"),
            facts.contains("renewing"),
            facts.contains("overruled"));
    assertThat(poll.verdict()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # itself, peers, latest epoch, facts, rival
          a:9,       b:9/won,              5, -,       WINNER
          a:9/won,   b:9/requests,         5, -,       WINNER
          a:9/voted, b:9/won c:9/requests, 6, -,       NONE
          a:9,       b:9/leads,            5, -,       NONE
          a:9,       b:9/leads,            5, cut off, PRIMARY
          a:9/voted, b:9/leads,            6, cut off, NONE
          a:9,       b:9/requests,         5, -,       CANDIDATE
          a:9,       b:9,                  5, voted,   CANDIDATE
          """)
  void aNomineeYieldsToAnElectionThatIsFurtherAlong(
      String own, String peers, long epoch, String facts, Rivalry.Rival expected) {
    var rivalry =
        new Rivalry(
            Nodes.one(own),
            Nodes.all(peers),
            epoch,
            facts.contains("cut off"),
            facts.contains("voted"));
    assertThat(rivalry.rival()).isEqualTo(expected);
  }
}
