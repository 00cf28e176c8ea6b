package io.vigil.core.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TenureTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # itself, peer, tenure
          a:9,           b:9,           KEPT
          a:9,           b:9/voted,     LATER_EPOCH
          a:9,           b:9/overruled, OVERRULED
          a:9/overruled, b:9/overruled, LATER_EPOCH
          """)
  void aPrimaryStepsDownForALaterEpoch(String own, String peer, Tenure expected) {
    assertThat(
            Tenure.afterPromise(Nodes.VIEW, Nodes.one(own).promised(), Nodes.one(peer).promised()))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # heard, tenure
          a b,   KEPT
          a,     NO_MAJORITY
          a x y, NO_MAJORITY
          """)
  void aPrimaryMustHearMostVoters(String heard, Tenure expected) {
    assertThat(Tenure.hearing(Nodes.VIEW, List.of(heard.split(" ")))).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # voters, ordered, led ms, others, tenure
          3, true,  0,    b:9/strong, DISSOLVED
          2, false, 9000, b:9,        KEPT
          1, false, 9000, b:9/strong, KEPT
          1, false, 1199, b:9,        KEPT
          1, false, 1200, b:9,        DISSOLVED
          """)
  void strongModeEndsByOrderOrWithItsLastNode(
      int voters, boolean ordered, long ledMs, String others, Tenure expected) {
    View view = Nodes.VIEW.withVoters(Nodes.VIEW.voters().subList(0, voters));
    assertThat(Tenure.ofAsyncLeader(view, ordered, ledMs, Nodes.all(others))).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # all reply, waited ms, peers, tenure
          true,  1200, x:9,        DISSOLVED
          true,  1199, x:9,        KEPT
          false, 9000, x:9,        KEPT
          true,  9000, b:9,        KEPT
          true,  9000, x:9/strong, KEPT
          true,  9000, x:9/leads,  KEPT
          """)
  void aFormerVoterServesOnlyOnceItsGroupIsGone(
      boolean allReply, long waitedMs, String peers, Tenure expected) {
    assertThat(Tenure.ofFormerVoter(Nodes.VIEW, allReply, waitedMs, Nodes.all(peers)))
        .isEqualTo(expected);
  }
}
