package io.vigil.core.cluster.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.bus.BusMessage.Header;
import io.vigil.core.cluster.topology.ClusterMap;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeAddress;
import io.vigil.core.cluster.topology.NodeFlag;
import io.vigil.core.propagation.Position;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ElectionRulesTest {
  private final ClusterMap map = new ClusterMap();
  private final ClusterNode primary = node("p", NodeFlag.PRIMARY);
  private final ClusterNode candidate = replica("b");

  private ClusterNode node(String id, NodeFlag role) {
    ClusterNode node = new ClusterNode(id.repeat(40), role.bit(), 0);
    map.add(node);
    return node;
  }

  private ClusterNode replica(String id) {
    ClusterNode node = node(id, NodeFlag.REPLICA);
    map.follow(node, primary);
    return node;
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # epoch, epoch of its slots, situation, forced, answer
          5, 3, failed, false, GRANT
          4, 3, failed, true,  OLD_EPOCH
          5, 3, voted,  true,  ALREADY_VOTED
          5, 3, strong, true,  NOT_STRONG
          5, 3, up,     false, PRIMARY_IS_UP
          5, 3, up,     true,  GRANT
          5, 3, recent, false, TOO_SOON
          5, 3, recent, true,  GRANT
          5, 2, failed, true,  OUTDATED_SLOTS
          """)
  void aPrimaryVotesOnceForACurrentReplica(
      long epoch, long slotEpoch, String situation, boolean forced, VoteRequest.Answer expected) {
    map.myself(node("v", NodeFlag.PRIMARY));
    map.assign(0, map.myself());
    map.assign(1, primary);
    map.observeEpoch(5);
    primary.configEpoch(3);
    primary.set(NodeFlag.FAILED, !situation.equals("up"));
    primary.votedMs(situation.equals("recent") ? 1 : 0);
    if (situation.equals("voted")) {
      map.recordVote();
    }
    int marks = forced ? BusMessage.FORCED : 0;
    Header header = new Header("", epoch, slotEpoch, 0, primary.slots(), "", null, 0, false, marks);
    var request = new VoteRequest(map, candidate, header, !situation.equals("strong"), false, 0);
    assertThat(request.answer()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # sibling, epoch (none for Redis), offset, flag, rank, ties, catches up
          a, 2, 10, ,            1, 0, true
          a, 2, 9,  ,            0, 1, false
          c, 2, 9,  ,            0, 0, false
          a, 1, 99, ,            0, 0, false
          a, 3, 1,  ,            1, 0, true
          a, ,  10, ,            1, 0, false
          a, 2, 10, NO_FAILOVER, 0, 0, true
          a, 2, 10, FAILED,      1, 0, false
          """)
  void theReplicaWithTheMostDataStandsFirst(
      String id, Long epoch, long offset, NodeFlag flag, int rank, int ties, boolean catchesUp) {
    ClusterNode sibling = replica(id);
    sibling.address(new NodeAddress(new Address("10.0.0.1", 1), 1, 1));
    sibling.progress(offset, 0);
    sibling.position(
        epoch == null ? null : new Position("group", epoch, "id" + epoch, offset, 0, "s"));
    if (flag != null) {
      sibling.set(flag, true);
    }
    var ranking = new ReplicaRanking(candidate, 9, new Position("group", 2, "id2", 9, 0, "s"));
    assertThat(ranking.rank(any -> true)).isEqualTo(rank);
    assertThat(ranking.ties()).isEqualTo(ties);
    assertThat(
            ranking.catchUpSource(epoch == null ? Map.of() : Map.of(sibling, sibling.position())))
        .isSameAs(catchesUp ? sibling : null);
  }
}
