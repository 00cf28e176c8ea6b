package io.vigil.core.consensus;

import static io.vigil.core.config.Durability.EVERYSEC;
import static io.vigil.core.consensus.LogPosition.START;
import static io.vigil.core.consensus.Status.ACTIVE;
import static io.vigil.core.consensus.Status.COMPLETE;
import static io.vigil.core.consensus.Status.LEADING;
import static io.vigil.core.consensus.Status.REPLACEMENT;
import static io.vigil.core.consensus.Trace.FORCED_EPOCH;
import static io.vigil.core.consensus.Trace.VIEW;
import static io.vigil.core.consensus.Trace.address;
import static io.vigil.core.consensus.Trace.status;
import static io.vigil.core.consensus.Trace.twoSites;
import static io.vigil.core.consensus.Trace.view;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.base.Invariant;
import io.vigil.core.consensus.Trace.FakeReplica;
import io.vigil.core.spec.Identity;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whom a replica follows, what it acknowledges, and when it gives up its data. */
class FollowerTest {
  private final Trace a = new Trace();
  private final PlayedPeer b = a.b;
  private final PlayedPeer c = a.c;
  private final Discards discards = a.node.discards;
  private final Handshakes handshakes = a.node.handshakes();

  @Test
  void anIdleVoterRepeatsItsAcknowledgementWithoutRenewingTheLease() {
    a.follow().run(50);
    a.write();
    a.expect("acknowledge 110");
    a.run(249);
    a.expect();
    a.run(1);
    a.expect("acknowledge 110");
    assertThat(a.node.status().leaseMs()).isEqualTo(0);
    assertThat(a.controls.owesAcknowledgement(111)).isTrue();
    assertThat(a.controls.owesAcknowledgement(110)).isFalse();
    a.controls.renamed();
    a.run(500);
    a.expect("drop link");
    assertThat(a.controls.owesAcknowledgement(111)).isFalse();
  }

  @Test
  void aLinkToANodeThatDoesNotLeadCarriesNoVotes() {
    a.start("b").handshake(b.status());
    a.storage.fsynced = false;
    a.write();
    assertThat(handshakes.isVoting()).isFalse();
    assertThat(handshakes.acknowledgement()).isEqualTo(110);
    a.expect();
  }

  @Test
  void aNewNodeMayCopyAServerWithoutStrongMode() {
    a.start("b", View.NONE);
    handshakes.claim();
    assertThat(handshakes.accept(null, true, false)).isEqualTo(SyncVerdict.ALLOWED);
    discards.check();
    assertThat(discards.mayDropEarly()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"100, true, 1", "100, false, 0", "90, true, 0"})
  void theLogIsFsyncedOnlyBeforeAnAcceptedFullSync(long offered, boolean fullSync, int fsyncs) {
    a.follow().storage.forces = 0;
    handshakes.accept(c.at(1, offered).status(), fullSync, false);
    assertThat(a.storage.forces).isEqualTo(fsyncs);
    assertThat(handshakes.isVoting()).isEqualTo(offered == 100);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void acknowledgementsWaitForTheUsersToBeSaved(boolean succeeds) {
    a.storage.durability = EVERYSEC;
    a.follow().node.sharedStateSaving();
    a.node.requireFsync();
    a.storage.forces = 0;
    a.write();
    a.expect();
    a.node.sharedStateSaved(succeeds);
    a.expect("acknowledge 110");
    assertThat(a.storage.forces).isEqualTo(1);
    assertThat(a.node.voter.remembered().offset()).isEqualTo(succeeds ? 110 : 100);
  }

  @Test
  void anAnnouncementDisturbsNeitherAWorkingLinkNorAnElection() {
    a.follow().node.winnerAnnounced(c.status(), address("c"));
    a.log.linked = false;
    a.log.transferring = true;
    a.node.winnerAnnounced(c.status(), address("c"));
    a.expect();
    a.log.transferring = false;
    a.node.winnerAnnounced(c.status(), address("c"));
    a.expect("replicate from c");
    assertThat(a.timesLogged("Following")).isEqualTo(0);
    a.node.nominate();
    a.node.winnerAnnounced(b.at(2, 110).with(LEADING).status(), address("b"));
    assertThat(a.log.source).isEqualTo(address("c"));
  }

  @ParameterizedTest
  @CsvSource({"b c, true, 1, b", "a b c, true, 1, c", "b c, false, 1, c", "b c, true, 2, c"})
  void onlyANonVoterMayStayInACurrentChain(
      String voters, boolean linked, long epoch, String source) {
    a.start("b", view(1, 1, voters)).log.linked = linked;
    a.node.winnerAnnounced(c.at(epoch, 100).with(LEADING).status(), address("c"));
    assertThat(a.log.source).isEqualTo(address(source));
    assertThat(a.timesLogged("Following c")).isEqualTo(source.equals("c") ? 1 : 0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNodeWhoseFilesWereRolledBackStopsClaimingCompleteData(boolean leads) {
    (leads ? a.inGroup().lead() : a.inGroup().follow())
        .controls.recall(a.node.position(), address("b"));
    a.expect();
    var later = new LogPosition(a.node.view().epoch(), 200);
    a.controls.recall(later, address("b"));
    a.expect(leads ? "abandon output" : "drop link", "b <- STATUS", "c <- STATUS");
    assertThat(a.reports(COMPLETE)).isFalse();
    assertThat(a.node.status().position()).isEqualTo(later);
  }

  @Test
  void aRefusedReplicaOfThisGroupIsAHintWhereTheDataAre() {
    FakeReplica link = a.follow().attach(b.status());
    a.manager.strangerId = c.id;
    assertThat(handshakes.admit(c.status(), link, Identity.ANYTHING).map(Objection::text))
        .contains("a stranger");
    assertThat(handshakes.admit(a.peer("d").inOtherGroup().status(), link, Identity.ANYTHING))
        .contains(SyncVerdict.OTHER_GROUP);
    assertThat(handshakes.refused()).isEmpty();
    assertThat(handshakes.admit(b.at(1, 200).status(), link, Identity.ANYTHING))
        .contains(SyncVerdict.REPLICA_AHEAD);
    assertThat(handshakes.refused()).containsExactly(address("b"));
    b.at(1, 100);
    a.nominate();
    assertThat(handshakes.refused()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "east, a b c, d, true",
    "east, d e, d, true",
    "east, a d, d, false",
    "east, d e, b, false",
    "east, a b c, 9, false",
    "'', a b c, d, false"
  })
  void aNodeOfTheOtherSiteIsRemoteUnlessBothVote(
      String site, String voters, String peer, boolean remote) {
    a.inGroup().start("c", view(1, 1, voters)).manager.site = site;
    assertThat(handshakes.remoteness(a.peer(peer).status()).getAsBoolean()).isEqualTo(remote);
  }

  @ParameterizedTest
  @CsvSource({
    "1, true, false, true",
    "1, true, true, false",
    "1, false, false, false",
    "0, true, false, false"
  })
  void acknowledgedWritesThatAForcedPrimaryLacksAreReportedOnce(
      long version, boolean intact, boolean extendsOwn, boolean loses) {
    a.start("c", view(1, version, "a b c")).log.intact = intact;
    discards.review(c.at(FORCED_EPOCH, 50).status(), extendsOwn);
    assertThat(discards.losesAcknowledged()).isEqualTo(loses);
    discards.check();
    discards.check();
    assertThat(a.timesLogged("up to offset 100 of epoch 1")).isEqualTo(loses ? 1 : 0);
  }

  @Test
  void aLossThatTheDataAlreadyIncludeIsNoNewOne() {
    View view = VIEW.withLoss(new View.Loss(1, 0));
    assertThat(Discards.reasonFor(view, c.status())).isEqualTo(Discards.Reason.INCLUDED);
    c.survival = new Survival(1, START, START);
    assertThat(Discards.reasonFor(view, c.status())).isEqualTo(Discards.Reason.INCLUDED);
  }

  private void assertMustKeepData() {
    assertThatThrownBy(discards::check).isInstanceOf(Invariant.class);
  }

  @Test
  void aMemberStopsRatherThanDropItsDataWithoutALaterCopy() {
    a.follow();
    discards.check();
    a.write();
    assertMustKeepData();
    discards.review(status("b", 0, 0, 50), false);
    assertMustKeepData();
    discards.review(status("b", 9, 9, 50).without(ACTIVE).without(COMPLETE), false);
    assertMustKeepData();
    discards.review(
        a.peer("d").inOtherGroup().at(FORCED_EPOCH, 5).with(REPLACEMENT).status(), false);
    discards.check();
    a.nominate();
    assertThat(a.leads()).isTrue();
    assertMustKeepData();
  }

  @Test
  void theBestCopyBesideThePrimarysWaitsAMinuteForItsTurn() {
    b.at(1, 90);
    a.inGroup().follow();
    assertThat(discards.keepsLastCopyOfSite()).isFalse();
    assertThat(discards.mayDropEarly()).isFalse();
    a.world.passMs(59_999);
    a.settle();
    assertThat(discards.mayDropEarly()).isFalse();
    a.pass(1);
    assertThat(discards.mayDropEarly()).isTrue();
    a.write();
    assertThat(discards.mayDropEarly()).isFalse();
    discards.review(c.at(1, 200).status().without(LEADING), false);
    assertThat(discards.mayDropEarly()).isTrue();
    discards.review(c.status(), false);
    b.at(1, 200);
    a.run(100);
    assertThat(discards.mayDropEarly()).isTrue();
  }

  @Test
  void aStandbyKeepsItsSitesBestCopyUnlessItCatchesUpForAnElection() {
    a.peer("d").up().at(1, 200);
    a.inGroup().start("d", twoSites("west")).settle();
    assertThat(discards.mayDropEarly()).isTrue();
    b.up().at(1, 90);
    a.settle();
    assertThat(discards.mayDropEarly()).isFalse();
    assertThat(a.timesLogged("no memory for two copies")).isEqualTo(1);
    a.nominate();
    assertThat(a.node.isCatchingUp()).isTrue();
    assertThat(discards.keepsLastCopyOfSite()).isFalse();
  }
}
