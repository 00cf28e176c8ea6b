package io.vigil.core.cluster.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.TestMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlotClaimTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # claimant, epoch, slot, expected
          q, 3, 1, KNOWN
          q, 3, 0, OUTDATED
          q, 4, 0, LOST
          p, 4, 1, GAINED
          q, 4, 2, ELSEWHERE
          q, 0, 9, ELSEWHERE
          """)
  void onlyAGreaterEpochTakesAServedSlot(
      String claimant, long epoch, int slot, SlotClaim expected) {
    var cluster = new TestMap("a");
    assertThat(SlotClaim.of(cluster.map, cluster.node("p"), cluster.node(claimant), epoch, slot))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # shard, promoted, mayMove, taken, claimed, expected
          empty, false, false, 1, 1, true
          empty, false, false, 1, 2, false
          empty, true,  false, 1, 2, true
          empty, false, true,  1, 2, true
          empty, true,  true,  0, 0, false
          p,     true,  true,  1, 1, false
          """)
  void aShardFollowsWhoeverReplacedIt(
      String shard, boolean promoted, boolean mayMove, int taken, int claimed, boolean expected) {
    ClusterNode node = new TestMap(shard).node(shard);
    assertThat(SlotClaims.isReplaced(node, promoted, mayMove, taken, claimed)).isEqualTo(expected);
  }
}
