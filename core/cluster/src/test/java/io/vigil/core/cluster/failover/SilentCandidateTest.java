package io.vigil.core.cluster.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeFlag;
import io.vigil.core.cluster.topology.TestMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SilentCandidateTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # failed, healthy, quietSinceMs, replied, expected
          ,    true,  1,  b q r empty, NONE
          a b, true,  1,  q r empty,   NONE
          a,   false, 1,  b q r empty, NONE
          a,   true,  ,   ,            ASK
          a,   true,  10, b q r empty, WAIT
          a,   true,  9,  b q empty,   WAIT
          a,   true,  9,  b q r empty, SUPERSEDE
          a r, true,  9,  b q empty,   SUPERSEDE
          """)
  void itsEpochIsSupersededOnceNoNodeKnowsOfAWin(
      String failed,
      boolean healthy,
      Long quietSinceMs,
      String replied,
      PendingElections.Step expected) {
    var cluster = new TestMap("p").with(NodeFlag.FAILED, failed);
    cluster.nodes(replied).forEach(node -> node.dataReceivedMs(15));
    long sinceMs = quietSinceMs == null ? ClusterNode.NEVER : quietSinceMs;
    var seen = new PendingElections.Snapshot(cluster.map, cluster.nodes("a"), healthy, sinceMs);
    assertThat(seen.step(20, 10)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # asks, forced, suspected, held, expected
          false, false, p, true,  WITHDRAWN
          true,  false, ,  false, REFUSED
          true,  true,  ,  false, GRANTED
          true,  false, p, false, GRANTED
          true,  false, ,  true,  RENEWED
          """)
  void aNewFenceNeedsAReason(
      boolean asks, boolean forced, String suspected, boolean held, ReplicaFence.Request expected) {
    ClusterNode primary = new TestMap("b").with(NodeFlag.SUSPECTED, suspected).node("p");
    int marks = (asks ? BusMessage.FENCING : 0) | (forced ? BusMessage.FORCED : 0);
    var header =
        new BusMessage.Header("a", 3, 3, 0, primary.slots(), primary.id(), null, 0, false, marks);
    assertThat(ReplicaFence.Request.of(header, primary, held)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # failed, grantedInEpoch, renewedMs, expected
          a, 3, 10, false
          ,  2, 10, false
          a, 2, 10, true
          ,  3, 9,  true
          """)
  void itsFenceEndsOnceItIsSupersededOrExpired(
      String failed, long grantedInEpoch, long renewedMs, boolean expected) {
    var cluster = new TestMap("b").with(NodeFlag.FAILED, failed);
    var grant = new ReplicaFence.Grant(renewedMs, grantedInEpoch);
    assertThat(grant.isOver(cluster.node("a"), cluster.node("p"), 10)).isEqualTo(expected);
  }
}
