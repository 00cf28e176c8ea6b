package io.vigil.core.sentinel.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.sentinel.net.UnfitMessage;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoleRulesTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # node, primary, settled, fenced, expected
          plain,             plain,   true,  false, FOLLOWS_PRIMARY
          plain,             plain,   false, false, LEAVE
          plain,             plain,   true,  true,  LEAVE
          alias,             plain,   true,  false, LEAVE
          elected,           plain,   true,  false, LEAVE
          restored,          plain,   true,  false, REPLACES_PRIMARY
          restored,          plain,   false, false, LEAVE
          restored,          elected, true,  false, LEAVE
          restored stranger, plain,   true,  false, LEAVE
          """)
  void aStrayNodeIsCorrectedOnlyInASettledGroup(
      String node, String primary, boolean settled, boolean fenced, StrayNode.Verdict expected) {
    var stray =
        new StrayNode(
            report(node),
            report(primary),
            node.contains("alias"),
            !node.contains("stranger"),
            settled,
            fenced);
    assertThat(stray.verdict()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # former, successor, leads, expected
          plain,    plain,    true,  PROVEN
          unlinked, plain,    true,  CLAIMED
          stock,    stock,    true,  CLAIMED
          plain,    plain,    false, NONE
          plain,    unsynced, true,  NONE
          plain,    behind,   true,  NONE
          """)
  void onlyASuccessorWithTheDataIsFollowed(
      String former, String successor, boolean leads, HandOverEvidence expected) {
    assertThat(HandOverEvidence.of(report(former), report(successor), leads)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # forMs, hungMs, turnMs, mayOrder, expected
          499, 0,    0,   true,  WAIT
          500, 0,    0,   true,  HAND_OVER
          500, 0,    0,   false, WAIT
          899, 0,    100, true,  WAIT
          900, 0,    100, true,  HAND_OVER
          999, 999,  0,   true,  WAIT
          0,   1000, 0,   false, COUNT_AS_DOWN
          """)
  void anUnfitPrimaryIsRelievedInTurn(
      long forMs, long hungMs, long turnMs, boolean mayOrder, UnfitPrimary.Response expected) {
    var message = new UnfitMessage("", forMs, hungMs, List.of());
    assertThat(UnfitPrimary.Response.to(message, 1000, turnMs, mayOrder)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # replica, loadingOffset, lossless, expected
          plain,    9,  false, true
          plain,    10, false, false
          plain,    -1, false, false
          plain,    10, true,  true
          unsynced, 9,  true,  false
          """)
  void aLoadIsAwaitedUnlessAReplicaHasItAll(
      String replica, long loadingOffset, boolean lossless, boolean expected) {
    assertThat(UnfitPrimary.makesLoadNeedless(report(replica), loadingOffset, lossless))
        .isEqualTo(expected);
  }

  private static InfoReport report(String node) {
    if (node.equals("stock")) {
      return InfoReport.parse("master_link_status:up");
    }
    return InfoReport.parse(
        String.join(
            "\n",
            "role:master",
            "master_repl_offset:9",
            "vigil_epoch:1",
            "master_link_status:" + (node.contains("unlinked") ? "down" : "up"),
            "vigil_restart_check:" + (node.contains("behind") ? "behind" : "ok"),
            "vigil_synced:" + (node.contains("unsynced") ? 0 : 1),
            "vigil_restore_takeover:" + (node.contains("restored") ? 1 : 0),
            node.contains("elected") ? "vigil_consensus_state:serving" : ""));
  }
}
