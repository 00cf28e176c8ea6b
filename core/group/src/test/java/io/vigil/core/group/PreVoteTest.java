package io.vigil.core.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.consensus.Status;
import io.vigil.core.consensus.View;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PreVoteTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # this node, members, recoverers, result
          a,         b,                 ,      PASSED
          a,         b/withholds c,     ,      PASSED
          a,         b/withholds,       ,      OTHERS_HEAR_PRIMARY
          a,         b/stale,           ,      OTHERS_HEAR_PRIMARY
          a,         b/amnesic,         ,      NO_MAJORITY
          a/amnesic, b,                 ,      NO_MAJORITY
          a,         x y,               ,      NO_MAJORITY
          x,         a y z,             ,      STANDBY_CUT_OFF
          a/amnesic, b/amnesic,         a b,   PASSED
          a/amnesic, b/amnesic c/stale, a b c, AWAITS_RECOVERERS
          a/new,     b/new,             ,      NO_VIEW
          a/tied,    b,                 ,      CLOCKS_DISAGREE
          a/tied,    b/amnesic,         a b,   CLOCKS_DISAGREE
          a/tied,    b/withholds,       ,      OTHERS_HEAR_PRIMARY
          a/blocked, b,                 ,      RECOVERY_BLOCKED
          a,         c/witness,         ,      PASSED
          a,         c/witness/offset=10,             , NO_CURRENT_COPY
          a,         b/offset=10 c/witness/offset=10, , PASSED
          c/witness, a/offset=8,        ,      NO_CURRENT_COPY
          """)
  void aMajorityMustHaveLostThePrimaryToo(
      String own, String members, String recoverers, PreVote.Result expected) {
    assertThat(vote(own, members, recoverers).result()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # members beside a and the witness, the start of the reason
          x,              only b:1
          b/new/id=wiped, b:1 has returned without the latest writes
          b/amnesic,      b:1 has returned without the latest writes
          """)
  void theReasonSaysWhetherWaitingCanHelp(String members, String reason) {
    PreVote vote = vote("a", members + " c/witness/offset=10", null);
    assertThat(vote.describe(vote.result())).startsWith(reason);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # this node, members, recoverers, abstention
          a,            b,         ,    NONE
          x,            a b,       ,    NO_VOTE
          a/unnamed,    b,         ,    UNNAMED
          a/abdicated,  b,         ,    ABDICATED
          a/priority=0, b,         ,    PRIORITY_ZERO
          a/priority=0, b,         a b, PRIORITY_ZERO
          a/priority=0, b/partial, a b, NONE
          c/witness,    b/partial, b c, WITNESS
          """)
  void someNodesLeaveTheElectionToOthers(
      String own, String members, String recoverers, PreVote.Abstention expected) {
    PreVote vote = vote(own, members, recoverers);
    assertThat(vote.abstention(vote.view().contains(vote.own().id()))).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # this node, members, how many stand before it
          a,       b c,                     0
          c,       a b,                     2
          a,       b/offset=10 x/offset=10, 1
          a,       b/offset=10/stale,       0
          a,       b/priority=1/offset=1,   1
          c,       a/unfit b/partial,       0
          c/unfit, a/priority=0,            0
          """)
  void theBestVoterStandsFirst(String own, String members, long before) {
    assertThat(vote(own, members, null).betterVoters()).isEqualTo(before);
  }

  private static PreVote vote(String node, String members, String recoverers) {
    Peer own = Nodes.one(node);
    View view = own.status().has(Status.ACTIVE) ? Nodes.view("abc", "east", 0, 5) : View.NONE;
    List<String> ids = Nodes.all(recoverers).stream().map(Peer::id).toList();
    return new PreVote(
        view,
        own.status(),
        own.heartbeat().priority(),
        Nodes.all(members),
        ids,
        node.contains("blocked") ? () -> "why" : null,
        node.contains("tied"),
        Nodes.NOW_MS,
        0);
  }
}
