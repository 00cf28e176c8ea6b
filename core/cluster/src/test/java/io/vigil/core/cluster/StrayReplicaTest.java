package io.vigil.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.cluster.TestNet.Member;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica that never hears from its primary again after that has taken over another shard. */
final class StrayReplicaTest {
  private static final String OTHER_ID = "a".repeat(40);

  private final TestNet net = new TestNet();

  enum Restart {
    NONE,
    VOTERS_BEFORE_THE_FAILURE,
    VOTERS_AFTER_THE_FAILURE,
    REPLICA
  }

  @ParameterizedTest
  @EnumSource
  void isNotElectedWithTheOldShardsData(Restart restart) {
    net.form(4, 2, "cluster-allow-replica-migration", "no");
    Member mover = net.members.get(1);
    List<Member> voters = List.copyOf(net.members.subList(2, 4));
    Member stray = net.members.get(5);
    net.cut(mover, stray);
    mover.cluster.map.releaseAll(mover.self());
    mover.follow(net.members.getFirst());
    net.passMs(3000);
    mover.cluster.roles.takeOver();
    net.passMs(6000);
    if (restart == Restart.VOTERS_BEFORE_THE_FAILURE) {
      voters.forEach(this::restart);
      net.passMs(3000);
    }
    net.members.get(0).stop();
    net.members.get(4).stop();
    mover.stop();
    if (restart == Restart.VOTERS_AFTER_THE_FAILURE) {
      voters.forEach(this::restart);
    } else if (restart == Restart.REPLICA) {
      stray = restart(stray);
    }
    long epoch = stray.cluster.map.currentEpoch();
    net.passMs(20_000);

    assertThat(stray.cluster.map.currentEpoch()).as("it has asked for votes").isGreaterThan(epoch);
    assertThat(stray.self().isReplica()).isTrue();
  }

  /** With its old id, a primary that it replaces would take it for another shard's. */
  @Test
  void aNewReplicaAnnouncesItsShardOnceItKnowsIt() {
    net.form(3, 0);
    Member primary = net.members.getFirst();
    Member replica = net.start();
    replica.meet(primary);
    net.passMs(3000);
    replica.view(primary).shardId("");
    replica.follow(primary);
    for (int ms = 0; ms < 3000 && replica.view(primary).shardId().isEmpty(); ms++) {
      net.passMs(1);
    }
    net.passMs(10);

    assertThat(net.members)
        .extracting(member -> member.view(replica).shardId())
        .containsOnly(primary.self().shardId());
  }

  @Test
  void aReplicaOfRedisIsElectedWhateverIdsTheFilesHold() {
    net.form(3, 1);
    Member primary = net.members.getFirst();
    Member replica = net.members.getLast();
    primary.stop();
    replica.view(primary).progress(0, 0);
    replica.view(primary).shardId(OTHER_ID);
    replica.self().shardId(OTHER_ID);
    net.passMs(3000);

    assertThat(replica.self().isPrimary()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aReplicaThatNeverLearnedTheShardIdIsElected(boolean hasOwnId) {
    net.form(3, 1);
    Member primary = net.members.getFirst();
    Member replica = net.members.getLast();
    primary.stop();
    replica.view(primary).shardId("");
    replica.self().shardId(hasOwnId ? OTHER_ID : "");
    net.passMs(3000);

    assertThat(replica.self().isPrimary()).isTrue();
  }

  @Test
  void aReplicaIsElectedAtOnceByVotersThatMissedItsShardId() {
    net.form(3, 1);
    Member replica = net.members.getLast();
    long epoch = replica.cluster.map.currentEpoch();
    net.members.getFirst().stop();
    for (int ms = 0; ms < 3000 && replica.cluster.map.currentEpoch() == epoch; ms++) {
      net.passMs(1);
    }
    net.members.subList(1, 3).forEach(voter -> voter.view(replica).shardId(OTHER_ID));
    net.passMs(100);

    assertThat(replica.self().isPrimary()).isTrue();
  }

  private Member restart(Member member) {
    member.stop();
    return net.start(member.host, member.disk, "cluster-allow-replica-migration", "no");
  }
}
