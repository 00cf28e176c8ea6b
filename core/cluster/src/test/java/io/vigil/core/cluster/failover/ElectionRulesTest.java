package io.vigil.core.cluster.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.bus.BusMessage.Header;
import io.vigil.core.cluster.topology.ClusterMap;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeAddress;
import io.vigil.core.cluster.topology.NodeFlag;
import io.vigil.core.propagation.InSyncSet;
import io.vigil.core.propagation.Position;
import java.util.Map;
import java.util.Optional;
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
          5, 3, recent for it, false, GRANT
          5, 2, failed, true,  OUTDATED_SLOTS
          5, 3, in sync, false, GRANT
          5, 3, out of sync, false, NOT_IN_SYNC
          5, 3, out of sync, true,  GRANT
          """)
  void aPrimaryVotesOnceForACurrentReplica(
      long epoch, long slotEpoch, String situation, boolean forced, VoteRequest.Answer expected) {
    map.myself(node("v", NodeFlag.PRIMARY));
    map.assign(0, map.myself());
    map.assign(1, primary);
    map.observeEpoch(5);
    primary.configEpoch(3);
    primary.set(NodeFlag.FAILED, !situation.equals("up"));
    primary.voted(
        situation.equals("recent for it") ? candidate : map.myself(),
        situation.startsWith("recent") ? 1 : 0);
    if (situation.equals("voted")) {
      map.recordVote();
    }
    if (situation.contains("sync")) {
      primary.inSync(
          new InSyncSet(1, Map.of(candidate.id(), situation.equals("in sync") ? 0L : 1)));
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

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # eligibility, facts, silent ms, validity factor, obstacle
          DEPENDS_ON_DATA, -,                1110, 10, NONE
          DEPENDS_ON_DATA, -,                1111, 10, OLD_DATA
          DEPENDS_ON_DATA, -,                9000, 0,  NONE
          DEPENDS_ON_DATA, foreign unsynced, 0,    10, OTHER_DATA
          DEPENDS_ON_DATA, unsynced ahead,   0,    10, NEVER_SYNCED
          DEPENDS_ON_DATA, restarted,        0,    10, NOT_AHEAD
          DEPENDS_ON_DATA, restarted ahead,  9000, 10, NONE
          DEPENDS_ON_DATA, unsynced ordered, 9000, 10, NONE
          ELIGIBLE,        unsynced,         9000, 10, NONE
          NO_QUORUM,       ordered,          0,    10, NO_QUORUM
          """)
  void aReplicaStandsOnlyWithUsableData(
      ElectionPolicy.Eligibility eligibility,
      String facts,
      long silentMs,
      long factor,
      Candidacy.Obstacle expected) {
    var data =
        new ReplicaData(
            facts.contains("foreign"),
            !facts.contains("unsynced"),
            facts.contains("ahead"),
            facts.contains("restarted"),
            new ReplicaData.Age(silentMs, 100, 10, factor));
    assertThat(data.obstacle(eligibility, facts.contains("ordered"))).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # lacks a reply, behind, late ms, node timeout ms, step
          true,  true,  -1,    500,   AWAIT_REPLIES
          true,  false, 0,     500,   STAND
          false, false, -1,    500,   STAND
          false, true,  10000, 500,   CATCH_UP
          false, true,  10001, 500,   STAND_WITH_LOSS
          false, true,  10001, 15000, CATCH_UP
          """)
  void aCandidateWaitsForItsSiblingsWithinLimits(
      boolean lacksReply, boolean behind, long lateMs, long timeoutMs, Fencing.Step expected) {
    assertThat(Fencing.step(lacksReply, behind, lateMs, timeoutMs)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # facts, step
          slots,          NONE
          slots behind,   STEP_DOWN
          behind,         ACCEPT_LOSS
          behind stuck,   STEP_DOWN
          replica behind, NONE
          """)
  void aRestartedPrimaryAcceptsALossOnlyWithoutSlots(String facts, RestartRecovery.Step expected) {
    map.myself(facts.contains("replica") ? candidate : primary);
    if (facts.contains("slots")) {
      map.assign(0, primary);
    }
    assertThat(
            RestartRecovery.step(map.myself(), facts.contains("behind"), facts.contains("stuck")))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # sibling, its flag, barrier, who moves
          a, REPLICA,   1, a
          c, REPLICA,   1, b
          a, REPLICA,   2,
          a, SUSPECTED, 1,
          a, SUSPECTED, 0, b
          a, FAILED,    0,
          """)
  void onlyASpareReplicaMovesToAnotherShard(
      String id, NodeFlag flag, long barrier, String expected) {
    replica(id).set(flag, true);
    assertThat(ReplicaMigration.spare(map.nodes(), barrier).map(node -> node.id().substring(0, 1)))
        .isEqualTo(Optional.ofNullable(expected));
  }
}
