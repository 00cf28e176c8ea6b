package io.vigil.core.consensus;

import static io.vigil.core.consensus.ConsensusState.NO_QUORUM;
import static io.vigil.core.consensus.ConsensusState.OFF;
import static io.vigil.core.consensus.ConsensusState.SERVING;
import static io.vigil.core.consensus.ConsensusState.SYNCING;
import static io.vigil.core.consensus.Status.LEADING;
import static io.vigil.core.consensus.Status.LONG_LEASE;
import static io.vigil.core.consensus.Status.NEW;
import static io.vigil.core.consensus.Status.RESIGNED;
import static io.vigil.core.consensus.Status.STRONG;
import static io.vigil.core.consensus.Trace.VIEW;
import static io.vigil.core.consensus.Trace.address;
import static io.vigil.core.consensus.Trace.id;
import static io.vigil.core.consensus.Trace.twoSites;
import static io.vigil.core.consensus.Trace.view;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.consensus.Trace.FakeReplica;
import io.vigil.core.session.ClientPause;
import io.vigil.core.spec.Identity;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Node a leads epoch 2, whose marker ends at offset 110. */
class LeaderTest {
  private final Trace a = new Trace();
  private final PlayedPeer b = a.b;
  private final PlayedPeer c = a.c;

  private Leadership leadership() {
    return a.node.leadership();
  }

  @Test
  void aWinnerHasHalfASecondToGatherItsVoters() {
    a.win(VIEW);
    b.error = "ERR Unrecognized REPLCONF option";
    c.error = b.error;
    a.run(499);
    a.expectState(SYNCING);
    assertThat(a.node.lacksMajority()).isFalse();
    a.run(1);
    a.expectState(NO_QUORUM);
    assertThat(a.node.lacksMajority()).isTrue();
    assertThat(a.node.problem()).contains("1 of 3 voters");
    assertThat(leadership().acknowledgedOffset(b.id)).isEqualTo(0);
    assertThat(leadership().allHave(0)).isFalse();
    a.attach(b.status());
    a.expectState(NO_QUORUM);
    b.error = null;
    a.run(300);
    a.expectState(SYNCING);
    assertThat(a.node.lacksMajority()).isFalse();
    a.run(1_199);
    assertThat(a.reports(NEW)).isTrue();
    a.run(1);
    assertThat(a.reports(NEW)).isFalse();
    assertThat(a.node.isNewPrimary()).isFalse();
  }

  @Test
  void theLeaderCountsItselfOnlyAfterItsFsync() {
    a.lead().replica("c").keepsUp = false;
    assertThat(leadership().isTakingOffice()).isFalse();
    a.storage.fsynced = false;
    a.write();
    assertThat(leadership().committedOffset()).isEqualTo(110);
    assertThat(a.controls.owesAcknowledgement(120)).isTrue();
    assertThat(a.controls.owesAcknowledgement(110)).isFalse();
    assertThat(leadership().isInQuorum(a.replica("b"))).isTrue();
    assertThat(leadership().isInQuorum(a.replica("c"))).isFalse();
    a.replica("c").acknowledge(120);
    assertThat(leadership().committedOffset()).isEqualTo(120);
    assertThat(leadership().isInQuorum(a.replica("c"))).isTrue();
    a.replica("b").keepsUp = false;
    a.write();
    a.replica("c").acknowledge(130);
    a.storage.fsynced = true;
    a.settle();
    assertThat(leadership().committedOffset()).isEqualTo(130);
    assertThat(leadership().isInQuorum(a.replica("b"))).isFalse();
    assertThat(leadership().isInQuorum(a.replica("c"))).isTrue();
  }

  @Test
  void aLeaderWithoutAVoteNeedsAMajorityOfTheOthersAndThenAddsItself() {
    a.win(view(1, 1, "b c d")).replicateTo(b);
    assertThat(leadership().committedOffset()).isEqualTo(0);
    a.replicateTo(c);
    assertThat(leadership().isInQuorum(a.replica("c"))).isTrue();
    a.run(300);
    a.expectLocally("append view 2 [b c d a]");
  }

  @Test
  void heartbeatsDoNotHideATenSecondStallOfCommits() {
    a.lead().replica("c").close("lost");
    a.replica("b").keepsUp = false;
    a.write();
    for (int second = 0; second < 10; second++) {
      a.run(1_000);
      a.replica("b").acknowledge(110);
    }
    a.expectState(SERVING);
    a.run(100);
    a.expectState(NO_QUORUM);
    assertThat(leadership().isOnline(id("a"))).isTrue();
    a.replica("b").acknowledge(120);
    a.expectState(SERVING);
    a.replica("b").keepsUp = true;
    a.run(10_200);
    a.expectState(SERVING);
  }

  @Test
  void aBusyReplicaPausesOnlyTheWaitsForWhatItLacks() {
    a.inGroup().lead();
    long sinceMs = a.world.monotonicMs();
    a.run(400);
    b.signalBusy();
    assertThat(leadership().leftMs(1_000, sinceMs, 110)).isEqualTo(600);
    assertThat(leadership().leftMs(1_000, sinceMs, 111)).isEqualTo(1_000);
    assertThat(leadership().isHeardWithin(701, id("d"))).isTrue();
    assertThat(leadership().isHeardWithin(700, id("d"))).as("silent since the election").isFalse();
  }

  @Test
  void anOperatorCanCountOnlyOnVotersThatHaveTheData() {
    a.inGroup().lead().write();
    assertThat(a.node.servesWithAllOf(3)).isTrue();
    assertThat(a.info())
        .containsEntry("vigil_voters_online", "3")
        .containsEntry("vigil_committed_offset", "120");
    FakeReplica old = a.replica("b");
    a.attach(b.status()).acknowledge(119);
    assertThat(old.isOpen()).isFalse();
    assertThat(a.info().get("vigil_voter1")).endsWith("name=b:6379,online=0");
    a.replica("b").acknowledge(120);
    assertThat(a.info().get("vigil_voter1")).endsWith("online=1");
    assertThat(a.controls.replicating(b.id)).isEqualTo(b.status());
    a.manager.laggardId = b.id;
    c.amnesic();
    a.run(100);
    assertThat(a.info().get("vigil_voters_online")).isEqualTo("1");
    a.manager.laggardId = "";
    a.run(2_000);
    assertThat(leadership().isInSync(b.id)).isFalse();
    a.replica("b").close("lost");
    assertThat(leadership().hasCaughtUp(b.id)).isFalse();
    assertThat(a.node.servesWithAllOf(3)).isFalse();
    assertThat(a.node.servesWithAllOf(2)).isFalse();
    assertThat(a.controls.replicating(b.id)).isNull();
    assertThat(a.controls.replicating(id("d"))).isNull();
  }

  @ParameterizedTest
  @CsvSource({
    "b, true, 999, ID_TAKEN",
    "b, true, 1000, ",
    "b, false, 0, ",
    "a, true, 1000, ID_TAKEN"
  })
  void aCopiedIdIsRefusedWhileItsOwnerLives(
      String owner, boolean open, long silentMs, SyncVerdict refusal) {
    a.lead();
    if (!open) {
      a.replica("b").close("lost");
    }
    a.world.passMs(silentMs);
    c.id = id(owner);
    assertThat(
            a.node.handshakes().admit(c.status(), a.replica("c"), Identity.ANYTHING).orElse(null))
        .isEqualTo(refusal);
  }

  @Test
  void onlyClosedLinksOfNonVotersAreForgotten() {
    a.lead().replica("b").close("lost");
    a.attach(a.peer("d").status()).close("lost");
    a.attach(a.peer("e").status());
    a.attach(c.status());
    assertThat(leadership().followers().stream().map(each -> each.link().address().host()))
        .containsExactly("b", "c", "e");
  }

  @ParameterizedTest
  @CsvSource({"1, true, SERVING", "0, true, SYNCING", "1, false, SYNCING"})
  void onlyTheDirectPredecessorsResignationEndsTheLease(
      long epoch, boolean sameGroup, ConsensusState state) {
    a.win(VIEW);
    a.replicateTo((sameGroup ? b : b.fresh()).at(epoch, 100).with(RESIGNED));
    a.expectState(state);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyALeaderThatHasServedReportsItsResignation(boolean served) {
    a.inGroup();
    if (served) {
      a.lead();
    } else {
      a.win(VIEW);
    }
    assertThat(a.reports(LEADING)).isTrue();
    b.requests.clear();
    a.manager.events.clear();
    a.controls.stepDown("told to");
    assertThat(a.manager.events).containsExactly("review");
    assertThat(a.log.sealed).isTrue();
    assertThat(a.reports(RESIGNED)).isEqualTo(served);
    a.settle();
    assertThat(b.requests).containsExactly("STATUS");
    a.node.install(VIEW.inEpoch(3));
    assertThat(a.reports(RESIGNED)).isFalse();
    a.node.install(new View(id("0"), 2, 1, VIEW.voters(), ""));
    assertThat(a.reports(RESIGNED)).isFalse();
  }

  @Test
  void aLeaderThatIsElectedAgainKeepsItsHistory() {
    a.lead().controls.stepDown("told to");
    a.nominate();
    a.expectLocally("abandon output", "begin epoch 3", "append view 1 [a b c]");
  }

  @Test
  void aChangeOfSlotsMakesAllReadsWaitForItsCommit() {
    a.lead();
    leadership().append(a.node.view().withLease(200));
    assertThat(leadership().uncommitted().isEmpty()).isTrue();
    a.node.changeSlots("0-9");
    assertThat(leadership().uncommitted().containsAll()).isTrue();
    assertThat(a.node.servesWithAllOf(3)).isFalse();
    a.log.busy = true;
    a.settle();
    assertThat(leadership().uncommitted().isEmpty())
        .as("a script is no transaction boundary")
        .isFalse();
    a.log.busy = false;
    a.write();
    assertThat(leadership().uncommitted().isEmpty()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHandOverPostponesEarlyRenewalsAndChangesOfVoters(boolean handsOver) {
    a.lead();
    if (handsOver) {
      a.sessions
          .pause()
          .pause(ClientPause.Purpose.FAILOVER, ClientPause.Mode.WRITE, Long.MAX_VALUE);
    }
    assertThat(leadership().holdsLease(1_300)).isFalse();
    a.expectLocally("append empty entry");
    assertThat(leadership().holdsLease(1_349)).isTrue();
    a.expectLocally();
    assertThat(leadership().holdsLease(1_350)).isTrue();
    assertThat(a.actions()).hasSize(handsOver ? 0 : 1);
    a.replicateTo(a.peer("d"));
    assertThat(a.node.view().contains(id("d"))).isEqualTo(!handsOver);
  }

  @ParameterizedTest
  @CsvSource({"nothing, 200", "c is offline, 300"})
  void theLeaseIsThreeRoundTripsToTheNearestOnlineMajority(String trouble, long leaseMs) {
    a.inGroup().lead();
    if (trouble.contains("offline")) {
      a.replica("c").close("lost");
    }
    b.silent();
    a.run(100);
    for (int i = 0; i < 9; i++) {
      a.run(100);
      a.reply(b.status());
    }
    assertThat(a.node.view().leaseMs()).isEqualTo(leaseMs);
    assertThat(a.actions()).hasSize(leaseMs == 200 ? 0 : 1);
    assertThat(a.reports(LONG_LEASE)).isEqualTo(leaseMs > 200);
    assertThat(a.timesLogged("takes 100 ms")).isEqualTo(leaseMs == 200 ? 0 : 1);
  }

  @Test
  void aNewcomerMustReachARecentCommitOrAfterAWhileAnOlderOne() {
    a.lead().write();
    a.run(100);
    FakeReplica d = a.attach(a.peer("d").status());
    d.acknowledge(110);
    a.run(1_800);
    a.write();
    a.run(100);
    d.acknowledge(120);
    a.run(100);
    a.expectLocally();
    a.run(100);
    a.expectLocally("append view 2 [a b c d]");
    assertThat(a.timesLogged("Voters: ")).isEqualTo(1);
  }

  @Test
  void aVoterThatHasMovedIsRenamed() {
    a.lead().replica("b").close("moved");
    b.nodeId = "moved:1";
    a.replicateTo(b);
    a.expectLocally("append view 2 [a moved c]");
  }

  @Test
  void aSpareVoterStaysWhileItSynchronizes() {
    a.lead(view(1, 1, "a b c d")).attach(a.peer("d").up().status());
    a.run(2_500);
    a.expectLocally();
    a.replica("d").close("lost");
    a.run(100);
    a.expectLocally("append view 2 [a b c]");
  }

  @Test
  void aWipedVoterGetsItsSeatBackThoughAnotherIsAbsent() {
    a.lead(view(1, 1, "a b c d e")).replicateTo(a.peer("d").wiped());
    a.expectLocally("append view 2 [a b c e]", "append view 3 [a b c e d]");
  }

  @Test
  void theOtherSiteHoldsWhatItsOnlineMajorityHasAcknowledged() {
    assertThat(new Trace().lead().node.leadership().otherSiteHoldsView()).isTrue();
    a.inGroup().lead(twoSites("east")).replicateTo(a.peer("d"));
    assertThat(leadership().otherSiteHoldsView()).isFalse();
    a.attach(a.peer("e").status()).acknowledge(110);
    assertThat(leadership().otherSiteHoldsView()).isTrue();
    a.write();
    assertThat(leadership().otherSiteHolds(120)).isFalse();
    a.run(2_000);
    assertThat(leadership().otherSiteHoldsView()).isFalse();
    a.expectLocally();
    a.controls.wantSite("west");
    assertThat(a.timesLogged("Voters: ")).isEqualTo(0);
    a.expectLocally("append view 4 [a b c]", "append view 5 [a b c d]");
  }

  private static boolean isInvited(String ownOrigin, Consumer<PlayedPeer> change) {
    Trace a = new Trace().lead();
    a.manager.needsAnnouncements = true;
    a.manager.origin = ownOrigin;
    a.manager.peers = List.of(address("b"), address("c"), address("d"));
    change.accept(a.peer("d").up());
    a.run(200);
    assertThat(a.b.requests).doesNotContain("FOLLOW a:6379");
    return a.peer("d").requests.contains("FOLLOW a:6379");
  }

  @Test
  void onlyMembersAndStrongNodesOfTheSameOriginAreAskedToFollow() {
    assertThat(isInvited("", _ -> {})).isTrue();
    assertThat(isInvited("x", d -> d.fresh().origin = "x")).isTrue();
    assertThat(isInvited("x", d -> d.fresh().without(STRONG).origin = "x")).isFalse();
    assertThat(isInvited("", PlayedPeer::fresh)).isFalse();
    assertThat(isInvited("", d -> d.fresh().origin = "x")).isFalse();
  }

  @Test
  void aLeaderPollsOnlyWhileAReplicaIsMissing() {
    a.lead();
    b.requests.clear();
    a.run(500);
    assertThat(b.requests).isEmpty();
    a.manager.peers = List.of();
    a.replica("b").close("lost");
    a.run(100);
    assertThat(b.requests).containsExactly("STATUS");
    b.fresh().promised(3);
    a.run(300);
    assertThat(a.actions()).contains("abandon output");
  }

  @Test
  void aNodeThatIsElectedWithAsyncKeepsItsGroupStrong() {
    a.win(VIEW).node.configure(false);
    a.replicateTo(b);
    a.run(1_500);
    a.expectState(SERVING);
    assertThat(a.timesLogged("its group stays strong")).isEqualTo(1);
  }

  @Test
  void strongModeEndsOnlyWithConsentAndUnlessTheOrderIsWithdrawn() {
    a.lead().manager.mayDissolve = false;
    a.node.configure(false);
    a.run(200);
    a.expectLocally("append empty entry");
    a.node.configure(true);
    a.manager.mayDissolve = true;
    a.run(200);
    a.expectLocally();
    assertThat(a.timesLogged("its group stays strong")).isEqualTo(0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theLastVoterEndsStrongModeIfNoNodeWantsIt(boolean strong) {
    a.node.configure(strong);
    a.start(null, view(1, 1, "a")).attach(b.status());
    a.run(1_500);
    a.expectState(SERVING);
    a.replica("b").close("lost");
    a.run(100);
    a.expectState(strong ? SERVING : OFF);
  }

  @Test
  void theOpenLinkOfAHostThatLostPowerDoesNotKeepItsSuccessorOut() {
    a.lead().replica("c").keepsUp = false;
    a.run(100);
    a.replicateTo(c.wiped());
    a.run(100);
    a.expectLocally("append view 2 [a b]", "append view 3 [a b c]");
    assertThat(a.node.view().contains(c.id)).isTrue();
  }

  @Test
  void votersChangeOnlyOnceTheEpochIsEstablished() {
    a.win(VIEW).replicateTo(b);
    a.replicateTo(a.peer("d"));
    a.expectLocally();
    a.run(300);
    a.expectLocally("append view 2 [a b c d]");
  }
}
