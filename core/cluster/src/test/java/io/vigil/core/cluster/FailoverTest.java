package io.vigil.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.cluster.TestNet.Member;
import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.topology.NodeFlag;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Who takes the place of a primary, and who serves a slot that several claim. */
final class FailoverTest {
  private static final int FIRST_SLOT = 0;

  private final TestNet net = new TestNet();

  private Member member(int index) {
    return net.members.get(index);
  }

  /** Three primaries, and two replicas of the first, which are members 3 and 4. */
  private void formWithTwoReplicas(String... settings) {
    net.form(3, 1, settings);
    Member second = net.start(settings);
    member(0).meet(second);
    net.passMs(3000);
    second.follow(member(0));
    net.passMs(3000);
    assertThat(member(1).view(member(0)).replicas()).hasSize(2);
  }

  private void assertPrimary(Member primary, Member... replicas) {
    for (Member member : net.members) {
      if (!member.stopped) {
        assertThat(member.cluster.map.owner(FIRST_SLOT)).isSameAs(member.view(primary));
      }
    }
    for (Member replica : replicas) {
      assertThat(replica.self().primary()).isSameAs(replica.view(primary));
      assertThat(replica.followed).isEqualTo(primary.host + ":7000");
    }
    assertThat(primary.followed).isNull();
  }

  // ---- elections

  @Test
  void theReplicaWithMostDataTakesOver() {
    formWithTwoReplicas();
    member(3).offset = 50;
    member(4).offset = 100;
    long epoch = member(1).cluster.map.currentEpoch();
    member(0).stop();
    net.passMs(6000);
    assertPrimary(member(4), member(3));
    assertThat(member(4).self().configEpoch()).isEqualTo(epoch + 1);
    assertThat(member(1).cluster.map.lastVoteEpoch()).isEqualTo(epoch + 1);
    assertThat(member(1).cluster.health.isOk()).isTrue();

    Member back = net.start(member(0).host, member(0).disk);
    net.passMs(4000);
    assertPrimary(member(4), member(3), back);
  }

  @Test
  void aReplicaThatMissedItsPrimarysLastEpochTakesOver() {
    net.form(3, 1);
    net.cut(member(0), member(3));
    long epoch = member(0).cluster.map.nextEpoch();
    member(0).self().configEpoch(epoch);
    net.passMs(2000);
    assertThat(member(1).view(member(0)).configEpoch()).isEqualTo(epoch);
    assertThat(member(3).view(member(0)).configEpoch()).isLessThan(epoch);
    member(0).stop();
    net.passMs(6000);
    assertPrimary(member(3));
  }

  /** The first request reaches two voters of four, and the second one the other two. */
  @Test
  void shardsThatSplitTheVotesOfAnEpochRetrySoon() {
    net.form(6, 2, "cluster-node-timeout", "15000");
    net.passMs(10_000);
    member(0).stop();
    member(1).stop();
    member(6).occupied = true;
    member(7).occupied = true;
    net.passMs(20_000);
    long epoch = member(2).cluster.map.currentEpoch();
    member(6).readsNothing = true;
    member(7).readsNothing = true;
    for (int voter = 2; voter < 6; voter++) {
      net.cut(member(voter), member(6 + voter % 2));
    }
    member(6).occupied = false;
    member(7).occupied = false;
    net.passMs(400);
    assertThat(net.members.subList(2, 6))
        .allMatch(voter -> voter.cluster.map.lastVoteEpoch() == epoch + 1);
    assertThat(net.members.subList(6, 8)).allMatch(candidate -> candidate.self().isReplica());

    member(6).readsNothing = false;
    member(7).readsNothing = false;
    net.heal();
    // A new message also flushes those that have waited.
    net.members
        .subList(2, 8)
        .forEach(each -> each.cluster.publish(new byte[1], new byte[1], false));
    net.passMs(5000);
    assertThat(net.members.subList(6, 8)).allMatch(candidate -> candidate.self().isPrimary());
  }

  /** Redis gives no second vote, like the voter that is paused after its first. */
  @Test
  void aLateVoteStillCountsAfterARetry() {
    net.form(5, 2, "cluster-node-timeout", "15000");
    net.passMs(10_000);
    member(0).stop();
    member(1).stop();
    member(5).occupied = true;
    member(6).occupied = true;
    net.passMs(20_000);
    long epoch = member(2).cluster.map.currentEpoch() + 1;
    member(4).pause();
    member(5).occupied = false;
    net.passMs(300);
    member(2).pause();
    member(6).occupied = false;
    net.passMs(2000);
    assertThat(member(5).cluster.map.currentEpoch()).isGreaterThan(epoch + 1);
    assertThat(member(5).self().isReplica()).isTrue();

    member(4).resume();
    net.passMs(100);
    assertThat(member(5).self().isPrimary()).isTrue();
    assertThat(member(5).self().configEpoch()).isEqualTo(epoch);
  }

  @Test
  void siblingsWaitForTheRetriesOfShardsThatSplitTheVotes() {
    String[] settings = {"cluster-node-timeout", "15000"};
    net.form(5, 0, settings);
    for (int i = 0; i < 4; i++) {
      Member replica = net.start(settings);
      net.members.subList(0, 5 + i).forEach(replica::meet);
      net.passMs(2000);
      replica.follow(member(i % 2));
    }
    net.passMs(10_000);
    var voters = net.members.subList(2, 5);
    var replicas = net.members.subList(5, 9);
    member(0).stop();
    member(1).stop();
    replicas.forEach(each -> each.occupied = true);
    net.passMs(20_000);
    for (int i = 0; i < 4; i++) {
      net.cut(replicas.get(i), voters.get(i % 2));
      replicas.get(i).readsNothing = true;
      replicas.get(i).occupied = false;
    }
    for (int ms = 0; ms < 500; ms++) {
      if (voters.stream().anyMatch(voter -> voter.cluster.map.lastVoteEpoch() == 0)) {
        net.passMs(1);
      }
    }
    long epoch = member(2).cluster.map.currentEpoch();
    assertThat(voters).allMatch(voter -> voter.cluster.map.lastVoteEpoch() == epoch);

    net.heal();
    replicas.forEach(each -> each.readsNothing = false);
    net.members
        .subList(2, 9)
        .forEach(each -> each.cluster.publish(new byte[1], new byte[1], false));
    net.passMs(5000);
    assertThat(replicas).filteredOn(each -> each.self().isPrimary()).hasSize(2);
    assertThat(member(2).cluster.health.isOk()).isTrue();
  }

  @Test
  void aReplicaThatFollowsItsPrimaryIntoAnotherShardNeedsASyncToBeElected() {
    net.form(4, 2, "cluster-allow-replica-migration", "no");
    member(4).offset = 10;
    member(5).offset = 1000;
    member(5).getsNoData = true;
    member(1).getsNoData = true;
    member(1).cluster.map.releaseAll(member(1).self());
    member(1).follow(member(0));
    net.passMs(3000);
    assertPrimary(member(0), member(1), member(4), member(5));
    member(0).stop();
    net.passMs(8000);
    assertPrimary(member(4), member(1), member(5));
  }

  @Test
  void aReplicaWhosePrimaryHasTakenOverAnotherShardUnseenNeedsASyncToBeElected() {
    net.form(4, 2, "cluster-allow-replica-migration", "no");
    member(5).getsNoData = true;
    net.cut(member(1), member(5));
    member(1).cluster.map.releaseAll(member(1).self());
    member(1).follow(member(0));
    net.passMs(3000);
    member(1).cluster.roles.takeOver();
    net.passMs(6000);
    member(0).stop();
    member(4).stop();
    net.heal();
    net.passMs(3000);
    member(1).stop();
    net.passMs(10_000);
    assertThat(member(5).self().isReplica()).isTrue();
  }

  @Test
  void aPrimaryThatEndsGivesItsPlaceToTheReplicaWithMostData() {
    formWithTwoReplicas();
    assertThat(member(1).cluster.offerPlace(id -> true)).as("without a replica").isFalse();
    member(0).offset = 100;
    member(3).offset = 50;
    member(4).offset = 99;
    net.passMs(2000);
    assertThat(member(0).cluster.offerPlace(id -> true)).isTrue();
    net.passMs(100);
    assertThat(member(0).writesPaused).isTrue();
    assertThat(member(0).cluster.awaitsSuccessor()).isTrue();
    member(4).offset = 100;
    net.passMs(100);
    assertPrimary(member(4), member(0), member(3));
    assertThat(member(0).writesPaused).isFalse();
  }

  /** As a replica of Redis is, which does not know what it is offered. */
  @Test
  void aPrimaryThatEndsDoesNotWaitLongForAReplicaThatIsSilent() {
    net.form(3, 1);
    member(3).occupied = true;
    assertThat(member(0).cluster.offerPlace(id -> true)).isTrue();
    net.passMs(999);
    assertThat(member(0).cluster.awaitsSuccessor()).isTrue();
    net.passMs(1);
    assertThat(member(0).cluster.awaitsSuccessor()).isFalse();
    assertThat(member(0).writesPaused).isFalse();
  }

  /** It may hear of that only after a start, when nobody claims anything new. */
  @Test
  void aReplicaOfAReplicaFollowsItsPrimary() {
    formWithTwoReplicas("cluster-allow-replica-migration", "no");
    member(4).follow(member(3));
    net.passMs(3000);
    assertPrimary(member(0), member(3), member(4));
  }

  @Test
  void aReplicaWithOldDataStaysBehind() {
    formWithTwoReplicas();
    member(3).dataAgeMs = 60_000;
    member(4).dataAgeMs = 60_000;
    member(0).stop();
    net.passMs(10_000);
    assertThat(member(1).cluster.map.owner(FIRST_SLOT)).isSameAs(member(1).view(member(0)));
    member(3).dataAgeMs = 5000;
    net.passMs(10_000);
    assertPrimary(member(3), member(4));
  }

  /** It has moved to a primary that died before it had sent anything. */
  @Test
  void aReplicaWithTheDataOfAnotherShardStaysBehind() {
    formWithTwoReplicas("cluster-allow-replica-migration", "no");
    member(4).follow(member(1));
    net.passMs(2000);
    member(4).getsNoData = true;
    member(4).follow(member(0));
    net.passMs(2000);
    member(3).stop();
    member(0).stop();
    net.passMs(20_000);
    assertThat(member(4).self().isReplica()).isTrue();
    assertThat(member(1).cluster.map.owner(FIRST_SLOT)).isSameAs(member(1).view(member(0)));
  }

  @Test
  void aReplicaThatMayNotDoesNotTakeOver() {
    net.form(3, 1, "cluster-replica-no-failover", "yes");
    member(0).stop();
    net.passMs(10_000);
    assertThat(member(3).self().isReplica()).isTrue();
    assertThat(NodeFlag.text(member(1).view(member(3)).flags())).isEqualTo("slave,nofailover");
  }

  @Test
  void nobodyVotesWhoCannotWriteItDown() {
    net.form(3, 1);
    member(1).disk.failWrites(new IOException("No space left on device"));
    member(2).disk.failWrites(new IOException("No space left on device"));
    member(0).stop();
    net.passMs(10_000);
    assertThat(member(1).cluster.map.lastVoteEpoch()).isPositive();
    assertThat(member(1).cluster.bus.sent(BusMessage.Type.VOTE)).isZero();
    assertThat(member(3).self().isReplica()).isTrue();
    member(1).disk.failWrites(null);
    member(2).disk.failWrites(null);
    net.passMs(10_000);
    assertPrimary(member(3));
  }

  @Test
  void nobodyAsksForVotesWhoCannotWriteItDown() {
    net.form(3, 1);
    member(3).disk.failWrites(new IOException("No space left on device"));
    member(0).stop();
    net.passMs(5000);
    assertThat(member(3).cluster.bus.sent(BusMessage.Type.VOTE_REQUEST)).isZero();
    member(3).disk.failWrites(null);
    net.passMs(10_000);
    assertPrimary(member(3));
  }

  /** What a vote is for must outlive the process that gave it. */
  @Test
  void aVoteIsRememberedAndGivenOncePerEpoch() {
    formWithTwoReplicas();
    member(0).stop();
    net.passMs(6000);
    Member voter = member(1);
    long epoch = voter.cluster.map.lastVoteEpoch();
    long votes = voter.cluster.bus.sent(BusMessage.Type.VOTE);
    assertThat(epoch).isPositive();
    assertThat(votes).isOne();
    Member candidate = member(3).self().isReplica() ? member(3) : member(4);
    BusMessage request =
        candidate
            .cluster
            .membership
            .outbox()
            .message(BusMessage.Type.VOTE_REQUEST, BusMessage.FORCED);
    candidate.cluster.bus.send(candidate.cluster.bus.outbound(candidate.view(voter)), request);
    net.passMs(100);
    assertThat(voter.cluster.bus.sent(BusMessage.Type.VOTE)).isEqualTo(votes);
    voter.stop();
    Member again = net.start(voter.host, voter.disk);
    assertThat(again.cluster.map.lastVoteEpoch()).isEqualTo(epoch);
  }

  /** The others must know at once who follows whom now. */
  @Test
  void aHandoverBackNeedsNoRest() {
    net.form(3, 1);
    for (int round = 0; round < 3; round++) {
      member(3).cluster.failover.beginHandover(false);
      net.passMs(200);
      assertPrimary(member(3), member(0));
      member(0).cluster.failover.beginHandover(false);
      net.passMs(200);
      assertPrimary(member(0), member(3));
    }
  }

  /** The votes of the first election are for its epoch only. */
  @Test
  void whoHasWonOnceMustBeElectedAgain() {
    net.form(3, 1);
    Member first = member(0);
    Member second = member(3);
    second.cluster.failover.beginHandover(false);
    net.passMs(100);
    first.cluster.failover.beginHandover(false);
    net.passMs(100);
    assertPrimary(first, second);
    long epoch = first.self().configEpoch();
    first.stop();
    int waitedMs = 0;
    while (second.self().isReplica() && waitedMs < 4 * TestNet.TIMEOUT_MS) {
      net.passMs(50);
      waitedMs += 50;
    }
    assertThat(second.self().configEpoch()).isGreaterThan(epoch);
    assertThat(waitedMs).isLessThan(4 * TestNet.TIMEOUT_MS);
  }

  // ---- orders

  @Test
  void aHandoverWaitsForTheLastWrite() {
    net.form(3, 1);
    Member old = member(0);
    Member replica = member(3);
    old.offset = 70;
    replica.offset = 60;
    replica.cluster.failover.beginHandover(false);
    net.passMs(1000);
    assertThat(old.writesPaused).isTrue();
    assertThat(replica.self().isReplica()).isTrue();
    replica.offset = 70;
    net.passMs(1000);
    assertPrimary(replica, old);
    assertThat(old.writesPaused).isFalse();
    assertThat(replica.cluster.failover.isHandoverPending()).isFalse();
  }

  /** Redis lets its next ping say whom it follows now; the order may come before. */
  @Test
  void whoFollowsSinceJustNowMayTakeOver() {
    net.form(3, 0);
    Member replica = net.start();
    member(0).meet(replica);
    net.passMs(3000);
    replica.cluster.map.follow(replica.self(), replica.view(member(0)));
    assertThat(member(1).view(replica).isPrimary()).isTrue();
    replica.cluster.failover.beginHandover(false);
    net.passMs(100);
    assertPrimary(replica, member(0));
  }

  @Test
  void whoIsSilentIsAskedUntilTheHandoverEnds() {
    net.form(3, 1, "cluster-node-timeout", "8000");
    net.cut(member(3), member(1));
    net.cut(member(3), member(2));
    member(3).cluster.failover.beginHandover(false);
    net.passMs(4000);
    assertThat(member(3).self().isReplica()).isTrue();
    net.heal();
    net.passMs(600);
    assertPrimary(member(3), member(0));
  }

  @Test
  void aHandoverThatDoesNotComeToAnEndChangesNothing() {
    net.form(3, 1);
    member(0).offset = 70;
    member(3).cluster.failover.beginHandover(false);
    net.passMs(4000);
    assertThat(member(0).writesPaused).isTrue();
    net.passMs(2000);
    assertPrimary(member(0), member(3));
    assertThat(member(0).writesPaused).isFalse();
    assertThat(member(3).cluster.failover.isHandoverPending()).isFalse();
  }

  @Test
  void aForcedFailoverDoesNotAskThePrimary() {
    net.form(3, 1);
    member(0).offset = 70;
    member(3).cluster.failover.beginHandover(true);
    net.passMs(500);
    assertPrimary(member(3), member(0));
    assertThat(member(3).cluster.bus.sent(BusMessage.Type.HANDOVER)).isZero();
  }

  @Test
  void aTakeoverNeedsNobody() {
    net.form(3, 1);
    net.isolate(member(3));
    net.passMs(3000);
    member(3).cluster.roles.takeOver();
    assertThat(member(3).self().isPrimary()).isTrue();
    net.passMs(3000);
    assertThat(member(1).cluster.map.owner(FIRST_SLOT)).isSameAs(member(1).view(member(0)));
    net.heal();
    net.passMs(5000);
    assertPrimary(member(3), member(0));
  }

  // ---- replicas that move

  @Test
  void aSpareReplicaGuardsAPrimaryThatHasLostItsOwn() {
    net.form(2, 4);
    member(3).stop();
    net.passMs(4000);
    assertThat(member(0).view(member(0)).replicas()).hasSize(2);
    member(5).stop();
    net.passMs(5000);
    assertThat(member(0).self().replicas()).hasSize(2);
    net.passMs(5000);
    assertThat(member(0).self().replicas()).hasSize(1);
    assertThat(member(0).view(member(1)).workingReplicas()).isOne();
    Member moved =
        member(2).self().primary().id().equals(member(1).self().id()) ? member(2) : member(4);
    Member stayed = moved == member(2) ? member(4) : member(2);
    assertThat(moved.self().id()).isLessThan(stayed.self().id());
  }

  // ---- claims

  @Test
  void noTwoPrimariesKeepOneEpoch() {
    net.form(5, 0);
    Set<Long> epochs = new LinkedHashSet<>();
    for (Member member : net.members) {
      epochs.add(member.self().configEpoch());
    }
    assertThat(epochs).hasSize(5);
  }

  @Test
  void aSlotGoesToTheNewerClaimAndItsKeysGo() {
    net.form(3, 0);
    member(0).keys.put(FIRST_SLOT, 250);
    member(0).keys.put(1, 3);
    member(1).cluster.context.bumpEpoch();
    member(1).assign(FIRST_SLOT, FIRST_SLOT);
    net.passMs(2000);
    assertPrimary(member(1));
    assertThat(member(0).keys).containsEntry(FIRST_SLOT, 0).containsEntry(1, 3);
    assertThat(member(0).endedChannels.stream()).containsExactly(FIRST_SLOT);
  }

  @Test
  void anOlderClaimIsCorrected() {
    net.form(3, 0);
    member(0).cluster.context.bumpEpoch();
    net.passMs(2000);
    member(1).assign(FIRST_SLOT, FIRST_SLOT);
    net.passMs(2000);
    assertThat(member(0).cluster.map.owner(FIRST_SLOT)).isSameAs(member(0).self());
    assertThat(member(2).cluster.map.owner(FIRST_SLOT)).isSameAs(member(2).view(member(0)));
  }

  @Test
  void aSlotThatKeysComeIntoFollowsItsOwnerAndStaysOpen() {
    net.form(3, 0);
    member(2).cluster.map.importingFrom(FIRST_SLOT, member(2).view(member(0)));
    member(1).cluster.context.bumpEpoch();
    member(1).assign(FIRST_SLOT, FIRST_SLOT);
    net.passMs(2000);
    assertThat(member(2).cluster.map.owner(FIRST_SLOT)).isSameAs(member(2).view(member(1)));
    assertThat(member(2).cluster.map.importingFrom(FIRST_SLOT)).isNotNull();
    assertThat(member(0).cluster.map.owner(FIRST_SLOT)).isSameAs(member(0).view(member(1)));
  }
}
