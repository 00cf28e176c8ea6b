package io.vigil.core.consensus;

import static io.vigil.core.consensus.ConsensusState.BEHIND;
import static io.vigil.core.consensus.ConsensusState.FOLLOWING;
import static io.vigil.core.consensus.ConsensusState.FORMING;
import static io.vigil.core.consensus.ConsensusState.NO_QUORUM;
import static io.vigil.core.consensus.ConsensusState.OFF;
import static io.vigil.core.consensus.ConsensusState.SERVING;
import static io.vigil.core.consensus.ConsensusState.SYNCING;
import static io.vigil.core.consensus.Status.BUSY;
import static io.vigil.core.consensus.Status.GRANTED;
import static io.vigil.core.consensus.Status.LEADING;
import static io.vigil.core.consensus.Trace.address;
import static io.vigil.core.consensus.Trace.diskWithPromise;
import static io.vigil.core.consensus.Trace.id;
import static io.vigil.core.consensus.Trace.status;
import static io.vigil.core.consensus.Trace.view;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.base.Invariant;
import io.vigil.core.consensus.Trace.FakeReplica;
import io.vigil.core.node.MemoryDisk;
import io.vigil.core.propagation.Position;
import io.vigil.core.spec.Refusal;
import java.io.IOException;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The protocol of ADR 10 as traces of node a, in a group of a, b and c at epoch 1 and offset 100. A
 * status is (node, promised epoch, epoch of its log, offset, flags).
 */
class ConsensusTest {
  private Trace a = new Trace(diskWithPromise(1));

  /** Leaves a as the leader of epoch 2, with its marker at offset 110. */
  private void elect() {
    a.start(null);
    a.expect("b <- STATUS", "c <- STATUS");
    a.reply(status("b", 1, 1, 100));
    a.expect("b <- ELECT 2");
    a.reply(status("b", 2, 1, 100, GRANTED));
    a.expectLocally("begin epoch 2 with a new history", "append view 1 [a b c]");
  }

  /** Also commits the marker with b, and waits out the previous lease. */
  private FakeReplica serve() {
    elect();
    FakeReplica b = a.attach(status("b", 2, 1, 100));
    b.acknowledge(110);
    a.pass(300);
    a.expectState(SERVING);
    return b;
  }

  private void followC() {
    a.start("c");
    assertThat(a.handshake(status("c", 1, 1, 100, LEADING))).isNull();
    a.expect("acknowledge 100");
    a.expectState(FOLLOWING);
  }

  private long committed() {
    return a.node.leadership().committedOffset();
  }

  @Test
  void aForcedPrimaryStepsDownForAnotherInItsEpoch() {
    a.start(null).node.acceptLoss(false);
    long epoch = a.node.view().epoch();
    a.node.heardFrom(status("b", epoch, epoch, 100));
    assertThat(a.node.leadership()).isNotNull();
    a.node.heardFrom(status("b", epoch, epoch, 100, LEADING));
    assertThat(a.node.leadership()).isNull();
  }

  // ---- candidate

  @Test
  void anIsolatedPrimaryRaisesNoEpochAndRefusesClients() {
    a.start(null);
    a.expect("b <- STATUS", "c <- STATUS");
    assertThat(a.node.refusal(null)).isSameAs(Refusal.POSTPONE);

    a.pass(1_200);
    a.expect("abandon output");
    a.expectState(NO_QUORUM);
    assertThat(a.node.status().promised()).isEqualTo(1);
    assertThat(a.log.sealed).isTrue();
    assertThat(a.node.refusal(null).text())
        .startsWith("DOWN Strong consistency: 1 of 3 voters are available");
  }

  @Test
  void aNominatedReplicaStopsReplicatingAndWins() {
    followC();
    a.node.nominate();
    a.expect("b <- STATUS", "c <- STATUS");
    a.reply(status("b", 1, 1, 90));
    a.expect("drop link", "b <- ELECT 2");
    a.reply(status("b", 2, 1, 90, GRANTED));
    a.expectLocally(
        "become primary",
        "begin epoch 2 with a new history",
        "append view 1 [a b c]",
        "finish promotion");
    a.expectState(SYNCING);
  }

  @Test
  void aCandidateCatchesUpFromAVoterThatIsAhead() {
    a.start("c").node.nominate();
    a.reply(status("b", 1, 1, 110));
    a.expect("b <- STATUS", "c <- STATUS", "b <- ELECT 2");
    a.reply(status("b", 2, 1, 110, GRANTED));
    a.expect("replicate from b");
    assertThat(a.node.leadership()).isNull();

    assertThat(a.handshake(status("b", 2, 1, 110))).isNull();
    a.write();
    a.expectLocally(
        "become primary",
        "begin epoch 2 with a new history",
        "append view 1 [a b c]",
        "finish promotion");
  }

  @Test
  void aPrimaryWithAnOlderEpochIsBehindHoweverLongItsLog() {
    a.start(null);
    a.reply(status("b", 2, 2, 50));
    a.expect("b <- STATUS", "c <- STATUS");
    a.expectState(BEHIND);
    assertThat(a.node.holdsNoGroupData()).isTrue();
  }

  @Test
  void aCandidateRetriesAboveTheEpochOfARival() {
    a.start(null);
    a.reply(status("b", 1, 1, 100));
    a.expect("b <- STATUS", "c <- STATUS", "b <- ELECT 2");
    a.reply(status("b", 5, 1, 100, BUSY));
    assertThat(a.node.isElecting()).isFalse();

    a.pass(400);
    a.expect("b <- STATUS");
    a.reply(status("b", 5, 1, 100));
    a.expect("b <- STATUS"); // The periodic poll is due, and only one request is pending at a time.
    a.reply(status("b", 5, 1, 100));
    a.expect("b <- ELECT 6");
  }

  @Test
  void aNominatedReplicaGivesUpWithoutAMajority() {
    a.start("c").node.nominate();
    a.pass(1_700);
    a.expect("b <- STATUS", "c <- STATUS");
    a.expectState(FOLLOWING);
    assertThat(a.node.problem()).startsWith("1 of 3 voters are available and 2 are needed");
  }

  @Test
  void aCandidateGivesUpIfItsGroupDissolvesWhileItCatchesUp() {
    a.node.configure(false);
    a.start("c").node.nominate();
    a.reply(status("b", 1, 1, 110));
    a.reply(status("b", 2, 1, 110, GRANTED));
    a.expectLocally("replicate from b");

    a.handshake(status("b", 2, 1, 110));
    a.node.received(view(1, 1, "a b c").withVoters(List.of()).encode());
    a.write();
    a.expectLocally("replicate from c");
    a.expectState(OFF);
  }

  @Test
  void aGroupFormsWithItsManagersConsentAndEveryVote() {
    a = new Trace(new MemoryDisk());
    a.manager.objectionToForming = "not yet";
    a.node.open("", 0, false);
    a.node.start();
    a.reply(newcomer("b", 0, "sc"));
    a.reply(newcomer("c", 0, "sc"));
    a.expect("b <- STATUS", "c <- STATUS");
    a.expectState(FORMING);

    a.manager.objectionToForming = null;
    a.node.stepSoon();
    a.expect("b <- ELECT 1", "c <- ELECT 1");
    a.reply(newcomer("b", 1, "scg"));
    a.expect();
    a.reply(newcomer("c", 1, "scg"));
    a.expectLocally("begin epoch 1", "append view 0 [a b c]");

    a.attach(newcomer("b", 1, "sc")).acknowledge(10);
    a.expectLocally("append view 1 [a b c]");
  }

  @Test
  void aPrimaryThatLostItsDiskFormsNoSecondGroup() {
    a = new Trace(new MemoryDisk());
    a.node.open("", 0, false);
    a.node.start();
    a.reply(newcomer("b", 0, "sc"));
    a.reply(status("c", 1, 1, 100));
    a.pass(500);
    a.expectLocally();
    a.expectState(BEHIND);
    assertThat(a.node.status().promised()).isZero();
  }

  private static Status newcomer(String name, long promised, String flags) {
    return new Status(
        id(name), "", "", "", promised, LogPosition.START, 0, flags, "", "", null, Survival.NONE);
  }

  // ---- follower

  @Test
  void aVoterGrantsAnEpochOnceEvenAcrossARestart() {
    a.start("c");
    assertThat(a.requestVote("b", 2)).isTrue();
    assertThat(a.requestVote("b", 2)).isTrue();
    assertThat(a.requestVote("c", 2)).isFalse();

    a = new Trace(a.disk.copy()).start("c");
    assertThat(a.node.status().id()).isEqualTo(id("a"));
    assertThat(a.requestVote("c", 2)).isFalse();
    assertThat(a.requestVote("c", 3)).isTrue();
  }

  @Test
  void aVoteThatCannotBeSavedIsNotGranted() {
    a.start("c");
    a.disk.failWrites(new IOException("No space left on device"));
    assertThat(a.requestVote("b", 2)).isFalse();
  }

  @Test
  void aVoteFencesThePreviousLeader() {
    followC();
    a.requestVote("b", 2);
    a.expect("drop link");
    assertThat(a.handshake(status("c", 1, 1, 120, LEADING))).contains("voted in a later epoch");

    a.node.winnerAnnounced(status("c", 1, 1, 120, LEADING), address("c"));
    a.expect();
    a.node.winnerAnnounced(status("b", 2, 2, 110, LEADING), address("b"));
    a.expect("replicate from b");
  }

  @Test
  void aFollowerAcknowledgesOnlyWhatIsFsynced() {
    followC();
    a.storage.fsynced = false;
    a.write();
    a.expect();
    a.storage.fsynced = true;
    a.expect("acknowledge 110");
  }

  @Test
  void aFollowerAcknowledgesOneBatchWhileItFsyncsTheNext() {
    followC();
    a.storage.fsynced = false;
    a.write();
    a.write();
    a.storage.stored = new Position(Trace.GROUP, 1, Trace.GROUP, 110, 0, "");
    a.expect("acknowledge 110");
  }

  @Test
  void aVoterThatLostAcknowledgedEntriesTakesANewId() {
    followC();
    a.write();
    a.expect("acknowledge 110");

    a = new Trace(a.disk.copy()).start("c");
    assertThat(a.node.status().id()).isNotEqualTo(id("a"));
    assertThat(a.node.isVoter()).isFalse();
  }

  @Test
  void anEpochOutOfRangeInTheVoterFileCountsAsDamage() {
    a = new Trace(diskWithPromise(Long.MAX_VALUE)).start(null);
    assertThat(a.node.isVoter()).isFalse();
    a.reply(status("b", 1, 1, 100));
    a.reply(status("c", 1, 1, 100));
    a.expect("b <- STATUS", "c <- STATUS", "b <- ELECT 2", "c <- ELECT 2");
  }

  // ---- leader

  @Test
  void earlierEntriesCommitOnlyWithTheMarker() {
    elect();
    FakeReplica b = a.attach(status("b", 2, 1, 90));
    b.acknowledge(100);
    assertThat(committed()).isZero();
    b.acknowledge(110);
    assertThat(committed()).isEqualTo(110);
  }

  @Test
  void aLeaderServesOnlyAfterThePreviousLease() {
    elect();
    a.attach(status("b", 2, 1, 100)).acknowledge(110);
    a.pass(ReadLease.MIN_MS);
    a.expectState(SYNCING);
    a.pass(100);
    a.expectState(SERVING);
  }

  @Test
  void anEntryCommitsOnAMajorityAndStaysCommitted() {
    FakeReplica b = serve();
    a.write();
    assertThat(committed()).isEqualTo(110);
    b.acknowledge(120);
    assertThat(committed()).isEqualTo(120);

    a.attach(status("b", 2, 2, 110)).acknowledge(110);
    assertThat(committed()).isEqualTo(120);
  }

  @Test
  void aReadLeaseNeedsACommitAndExpires() {
    FakeReplica b = serve();
    Leadership leadership = a.node.leadership();
    assertThat(leadership.holdsLease(a.world.monotonicMs())).isFalse();
    a.expectLocally("append empty entry");
    b.acknowledge(120);
    assertThat(leadership.holdsLease(a.world.monotonicMs())).isTrue();
    a.pass(ReadLease.MIN_MS);
    assertThat(leadership.holdsLease(a.world.monotonicMs())).isFalse();
  }

  private boolean holdsLease() {
    return a.node.leadership().holdsLease(a.world.monotonicMs());
  }

  private void resizeLease(long ms) {
    a.node.leadership().append(a.node.view().withLease(ms));
  }

  /** Leaves a with a lease of 1,000 ms, of which 300 have passed. */
  private void holdLongLease() {
    serve();
    FakeReplica b = a.attach(status("b", 2, 2, 110));
    assertThat(holdsLease()).isFalse();
    a.write();
    resizeLease(1_000);
    b.acknowledge(120);
    a.pass(300);
    assertThat(holdsLease()).as("renewed before b had the longer lease").isFalse();
    a.write();
    b.acknowledge(140);
    a.pass(300);
    assertThat(holdsLease()).isTrue();
  }

  @Test
  void aLongerLeaseAppliesFromTheNextRenewalAndExpires() {
    holdLongLease();
    a.pass(700);
    assertThat(holdsLease()).isFalse();
  }

  @Test
  void aShorterLeaseAppliesAtOnceAndToARenewalUnderWay() {
    holdLongLease();
    resizeLease(200);
    assertThat(holdsLease()).isFalse();
    a.attach(status("c", 2, 2, 110)).acknowledge(a.log.offset);
    assertThat(holdsLease()).isTrue();
    a.pass(200);
    assertThat(holdsLease()).isFalse();
  }

  @Test
  void aVoterReportsALongLeaseUntilItEnds() {
    followC();
    a.node.received(a.node.view().withLease(1_000).encode());
    a.write();
    a.pass(100);
    a.node.received(view(2, 2, "a b c").encode());
    a.write();
    assertThat(a.node.status().leaseMs()).isEqualTo(1_150);
  }

  @Test
  void aLeaderServesOnlyWhileAMajorityIsOnline() {
    FakeReplica b = serve();
    a.pass(2_000);
    a.expectState(NO_QUORUM);
    assertThat(a.node.refusesClients()).isTrue();
    b.acknowledge(110);
    a.expectState(SERVING);
  }

  @Test
  void aLeaderAnnouncesItselfIfItsManagerNeedsThat() {
    a.manager.needsAnnouncements = true;
    elect();
    a.reply(status("c", 1, 1, 100));
    a.expect("c <- FOLLOW a:6379");
  }

  @Test
  void aLeaderStepsDownWhenAPeerIsInALaterEpoch() {
    serve();
    a.reply(status("c", 3, 1, 100, BUSY));
    a.expectLocally("abandon output");
    assertThat(a.node.leadership()).isNull();
    assertThat(a.log.sealed).isTrue();
  }

  @Test
  void aDeposedLeaderRefusesReadsUntilItHasSynchronized() {
    serve();
    assertThat(a.requestVote("b", 3)).isTrue();
    a.expectLocally("abandon output");
    a.node.winnerAnnounced(status("b", 3, 3, 120, LEADING), address("b"));
    a.expectLocally("replicate from b", "finish demotion");
    assertThat(a.node.refusal(null).text()).contains("has not synchronized with its successor");
    assertThat(a.node.refusesClients()).isTrue();

    a.handshake(status("b", 3, 3, 120, LEADING));
    a.expectLocally("acknowledge 110");
    assertThat(a.node.refusesClients()).isFalse();
  }

  @Test
  void votersAreAddedOneAtATime() {
    FakeReplica b = serve();
    a.attach(status("c", 2, 2, 110)).acknowledge(110);
    FakeReplica d = a.attach(status("d", 0, 2, 110));
    FakeReplica e = a.attach(status("e", 0, 2, 110));
    d.acknowledge(110);
    e.acknowledge(110);
    a.expectLocally("append view 2 [a b c d]");
    b.acknowledge(120);
    a.expectLocally();
    d.acknowledge(120);
    a.expectLocally("append view 3 [a b c d e]");
  }

  @Test
  @Tag("extended")
  void anHourOfSilenceCostsNoVoteWhereTheViewIsTheOnlyRecord() {
    a.manager.keepsMembersInView = true;
    FakeReplica b = serve();
    FakeReplica c = a.attach(status("c", 2, 2, 110));
    FakeReplica d = a.attach(status("d", 0, 2, 110));
    List<FakeReplica> all = List.of(b, c, d, a.attach(status("e", 0, 2, 110)));
    for (long offset = 110; offset <= 130; offset += 10) {
      for (FakeReplica each : all) {
        each.acknowledge(offset);
      }
    }
    a.expectLocally("append view 2 [a b c d]", "append view 3 [a b c d e]");

    a.pass(3_700_000);
    List.of(b, c, d).forEach(each -> each.acknowledge(130));
    a.pass(100);
    assertThat(a.node.view().voters()).hasSize(5);

    a.manager.keepsMembersInView = false;
    a.pass(100);
    assertThat(a.node.view().voters()).hasSize(4);
  }

  @Test
  void aLeaderThatIsSetToAsyncDissolvesItsGroup() {
    FakeReplica b = serve();
    a.node.configure(false);
    a.expectLocally("append empty entry");
    b.acknowledge(120);
    a.pass(100);
    a.expectLocally("append view 2 []");
    a.expectState(OFF);
    assertThat(a.node.refusesClients()).isFalse();
    assertThat(a.disk.exists(Trace.VOTER_FILE)).isFalse();
  }

  @Test
  void acceptingLossMakesTheOnlyVoterInAFarLaterEpoch() {
    a.start(null).node.acceptLoss(false);
    a.expectState(SERVING);
    assertThat(a.node.view().voters()).hasSize(1);
    assertThat(a.node.view().epoch()).isGreaterThan(1_000_000);
  }

  // ---- invariants

  private static void assertStops(String message, ThrowingCallable bug) {
    assertThatThrownBy(bug).isInstanceOf(Invariant.class).hasMessageContaining(message);
  }

  @Test
  void aLeaderStopsIfItIsNoPrimary() {
    serve();
    a.log.source = address("b");
    assertStops("a replica leads", () -> a.pass(100));
  }

  @Test
  void aLeaderStopsIfItGetsAnotherView() {
    serve();
    a.node.received(view(3, 1, "a b c").encode());
    assertStops("another's view", () -> a.pass(0));
  }

  @Test
  void aLeaderStopsIfItsLogShrinks() {
    FakeReplica b = serve();
    a.log.offset = 100;
    assertStops("lost committed entries", () -> b.acknowledge(110));
    assertStops("become shorter", a.node::beforeOutput);
  }

  @Test
  void aLeaderStopsAtAnUnsafeChangeOfVoters() {
    serve();
    Leadership leadership = a.node.leadership();
    assertStops("several voters", () -> leadership.changeVoters(view(2, 2, "a b d")));
    leadership.changeVoters(view(2, 2, "a b"));
    assertStops("has committed", () -> leadership.changeVoters(view(2, 3, "a b d")));
  }

  @Test
  void epochsNeverGoBack() {
    a.start(null).requestVote("b", 3);
    assertStops("not new", () -> a.node.ballot.promise(3, id("c"), saved -> {}));
    assertStops("set the epoch back", () -> a.node.elected(view(1, 1, "a b c"), 0));
    assertStops("voted in a later epoch", () -> a.node.elected(view(2, 1, "a b c"), 0));
  }
}
