package io.vigil.core.consensus;

import static io.vigil.core.config.Durability.MEMORY;
import static io.vigil.core.consensus.ConsensusState.FORMING;
import static io.vigil.core.consensus.ConsensusState.NO_QUORUM;
import static io.vigil.core.consensus.ConsensusState.OFF;
import static io.vigil.core.consensus.LogPosition.START;
import static io.vigil.core.consensus.Status.ACTIVE;
import static io.vigil.core.consensus.Status.COMPLETE;
import static io.vigil.core.consensus.Status.FORMED;
import static io.vigil.core.consensus.Status.LEADING;
import static io.vigil.core.consensus.Status.STRONG;
import static io.vigil.core.consensus.Trace.FORCED_EPOCH;
import static io.vigil.core.consensus.Trace.GROUP;
import static io.vigil.core.consensus.Trace.VIEW;
import static io.vigil.core.consensus.Trace.VOTER_FILE;
import static io.vigil.core.consensus.Trace.address;
import static io.vigil.core.consensus.Trace.id;
import static io.vigil.core.consensus.Trace.status;
import static io.vigil.core.consensus.Trace.twoSites;
import static io.vigil.core.consensus.Trace.view;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.MemoryDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How a node starts, founds a group, changes its role, leaves and stops. */
class ParticipationTest {
  private Trace a = new Trace();

  private static Trace founder() {
    Trace a = new Trace(new MemoryDisk());
    a.b.up().fresh();
    a.c.up().fresh();
    return a;
  }

  @Test
  void anAsynchronousNodeDoesNothing() {
    a = founder().inGroup();
    a.node.configure(false);
    assertThat(a.node.isAmnesic()).isFalse();
    a.start("c", View.NONE).node.received("");
    a.node.heardFrom(status("b", FORCED_EPOCH, 1, 100));
    a.node.leave();
    a.expect();
    a.expectState(OFF);
    assertThat(a.manager.events).containsExactly("review");
    assertThat(a.world.pendingTimers()).isEqualTo(0);
    assertThat(a.info()).isEqualTo(Map.of("vigil_consistency", "async", "vigil_voters", "0"));
    assertThat(a.node.handshakes().claim()).isNull();
    assertThat(a.controls.rememberedGroup()).isEmpty();
    a.node.shutDown();
    assertThat(a.disk.list(".")).isEmpty();
  }

  @Test
  void anAsynchronousReplicaOfAGroupLeavesItWhenPromoted() {
    a = founder();
    a.node.configure(false);
    a.start("c");
    assertThat(a.node.isMember()).isFalse();
    assertThat(a.log.sealed).isFalse();
    assertThat(a.handshake(null)).isNull();
    assertThat(a.info())
        .containsEntry("vigil_consensus_state", "off")
        .containsEntry("vigil_is_voter", "0")
        .containsEntry("vigil_voter_durable", "0");
    a.log.replicateFrom(null);
    assertThat(a.node.view()).isEqualTo(View.NONE);
    assertThat(a.node.refusesClients()).isFalse();
    assertThat(a.node.voter.id()).isEmpty();
  }

  @Test
  void infoDescribesAVoterOnceItRuns() {
    assertThat(a.info()).hasSize(2);
    a.follow().node.roleChanged();
    assertThat(a.info())
        .containsEntry("vigil_consistency", "strong")
        .containsEntry("vigil_consensus_state", "following")
        .containsEntry("vigil_consensus_problem", "")
        .containsEntry("vigil_view_version", "1")
        .containsEntry("vigil_read_lease_ms", "200")
        .containsEntry("vigil_is_voter", "1")
        .containsEntry("vigil_voter_durable", "1")
        .containsEntry("vigil_voter2", "id=" + id("c") + ",name=c:6379");
    assertThat(a.node.problem()).isEqualTo("the node's role was changed");
    a.expect();
    assertThat(a.node.refusesClients()).isFalse();
    assertThat(a.controls.voterFile()).isEqualTo(VOTER_FILE);
    assertThat(a.controls.replicating(id("b"))).isNull();
    assertThat(List.of(STRONG, ACTIVE, FORMED, COMPLETE)).allMatch(a::reports);
  }

  @ParameterizedTest
  @CsvSource({
    "true, false, false, 1",
    "false, false, false, 0",
    "true, true, false, 0",
    "true, false, true, 0"
  })
  void strongModeWithoutAnAofWarnsOutsideAGroup(
      boolean strong, boolean aof, boolean group, int warnings) {
    a.node.configure(strong);
    a.storage.appendOnly = aof;
    a.manager.selfManaged = group;
    a.start("c");
    assertThat(a.timesLogged("WARNING")).isEqualTo(warnings);
  }

  @Test
  void onlyAChangedSettingRepeatsTheHandshake() {
    a.follow().node.configure(true);
    a.expect();
    a.node.configure(false);
    a.expect("drop link");
    assertThat(a.reports(STRONG)).isFalse();
    assertThat(a.node.takesPart()).isTrue();
    a.storage.appendOnly = false;
    a.node.configure(true);
    assertThat(a.timesLogged("WARNING")).isEqualTo(1);
  }

  @Test
  void aDamagedViewIsReportedAndIgnored() {
    a.node.restoredFrom(VIEW.encode());
    assertThat(a.world.logged()).isEmpty();
    assertThat(a.node.open("damaged", 100, false)).isFalse();
    assertThat(a.timesLogged("damaged and is ignored")).isEqualTo(1);
    assertThat(a.node.status().position()).isEqualTo(START);
  }

  @ParameterizedTest
  @CsvSource({
    "true, false, true, true",
    "true, false, false, true",
    "true, true, true, true",
    "true, true, false, false",
    "false, false, true, false"
  })
  void asyncAloneDoesNotLetAFormerVoterServe(
      boolean voterFile, boolean restored, boolean hasView, boolean refuses) {
    a = voterFile ? a : founder();
    a.node.configure(false);
    a.node.open(hasView ? VIEW.encode() : "", 0, restored);
    a.node.start();
    assertThat(a.node.refusesClients()).isEqualTo(refuses);
    assertThat(a.node.isHeldByRole()).isEqualTo(refuses);
  }

  @ParameterizedTest
  @CsvSource({
    "true, false, false, true",
    "false, true, false, true",
    "false, false, true, true",
    "false, false, false, false"
  })
  void itIsReleasedOnceAllItsPeersAreKnownToHaveLeft(
      boolean hasView, boolean knowsAll, boolean named, boolean released) {
    a.node.configure(false);
    a.manager.knowsAllPeers = knowsAll;
    a.manager.namesThisNode = named;
    a.b.wiped().without(STRONG).up();
    a.c.wiped().without(STRONG);
    a.start(null, hasView ? view(1, 1, "b c") : View.NONE).run(1_300);
    assertThat(a.node.refusesClients()).isTrue();
    a.c.up();
    a.settle();
    assertThat(a.node.refusesClients()).isEqualTo(!released);
    assertThat(a.b.connection().isClosed()).isEqualTo(released);
    assertThat(a.node.hasVoterFile()).isEqualTo(!released);
    assertThat(a.controls.rememberedGroup()).isEqualTo(released ? "" : GROUP);
  }

  @Test
  void aStrongNodeThatLostItsDataIsNeverReleased() {
    a.b.wiped().without(STRONG).up();
    a.c.wiped().without(STRONG);
    a.start(null, View.NONE).run(1_300);
    assertThat(a.controls.hasLostEveryCopy()).isFalse();
    a.c.up();
    a.expectState(NO_QUORUM);
    assertThat(a.node.problem()).isEqualTo(Formation.LOST);
    assertThat(a.node.isHeldByRole()).isFalse();
    assertThat(a.controls.hasLostEveryCopy()).isTrue();
    assertThat(a.controls.lacksMajority()).isFalse();
    a.c.with(ACTIVE);
    a.run(100);
    assertThat(a.controls.hasLostEveryCopy()).isFalse();
  }

  @Test
  void aFormerPrimaryTakesPartUntilItIsDemoted() {
    a.node.configure(false);
    a.b.up().at(1, 200);
    a.start(null, view(1, 1, "b c")).nominate();
    assertThat(a.node.isCatchingUp()).isTrue();
    assertThat(a.node.takesPart()).isTrue();
    a.log.replicateFrom(address("c"));
    assertThat(a.node.takesPart()).isFalse();
    assertThat(a.node.refusesClients()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "true, true, true, false",
    "true, false, false, false",
    "true, false, true, true",
    "false, true, true, true"
  })
  void positionsReplaceTheRestartCheckInAGroupOrAfterALoss(
      boolean strong, boolean group, boolean hasView, boolean inDoubt) {
    a.log.inDoubt = true;
    a.node.configure(strong);
    a.manager.selfManaged = group;
    a.start("c", hasView ? VIEW : View.NONE);
    assertThat(a.log.inDoubt).isEqualTo(inDoubt);
  }

  @Test
  void anEmptyNodeRemembersOnlyAFormedGroup() {
    a = founder().start("c", View.NONE);
    a.log.inDoubt = true;
    Status member = status("b", 1, 1, 100);
    a.node.heardFrom(member.without(FORMED));
    a.node.heardFrom(member.without(ACTIVE));
    assertThat(a.reports(FORMED)).isFalse();
    a.node.heardFrom(member);
    assertThat(a.reports(FORMED)).isTrue();
    assertThat(a.log.inDoubt).isFalse();
    a.node.received(VIEW.encode());
    a.node.heardFrom(new PlayedPeer("d").inOtherGroup().status());
    assertThat(a.controls.rememberedGroup()).isEqualTo(GROUP);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPrimaryLearnsOfItsGroupFromAPeerThatIsAhead(boolean nominated) {
    a = new Trace(new MemoryDisk()).start(null, View.NONE);
    if (nominated) {
      a.nominate();
    }
    a.b.up();
    a.run(100);
    assertThat(a.controls.rememberedGroup()).isEqualTo(GROUP);
    assertThat(a.node.isCatchingUp()).isEqualTo(nominated);
  }

  @Test
  void aFirstViewHasTheStrongNodesAndTheManagersSlots() {
    a = founder();
    a.c.without(STRONG);
    a.b.votes = false;
    a.manager.initialSlots = "0-9";
    a.manager.needsGroup = false;
    a.start(null, View.NONE).expectState(OFF);
    a.manager.needsGroup = true;
    a.run(100);
    a.expectState(FORMING);
    assertThat(a.node.holdsNoGroupData()).isFalse();
    assertThat(a.log.sealed).isFalse();
    assertThat(a.controls.hasLostEveryCopy()).isFalse();
    a.b.votes = true;
    a.run(100);
    a.expectLocally("begin epoch 1", "append view 0 [a b]");
    assertThat(a.log.founds).isTrue();
    assertThat(a.node.view().slots()).isEqualTo("0-9");
  }

  @Test
  void aDissolvedGroupFormsAgainUnderItsId() {
    a = founder().start("c", VIEW.withVoters(List.of()));
    assertThat(a.controls.rememberedGroup()).isEmpty();
    assertThat(a.promised()).isEqualTo(0);
    a.log.replicateFrom(null);
    assertThat(a.leads()).isTrue();
    assertThat(a.node.view().group()).isEqualTo(GROUP);
    assertThat(a.node.view().version()).isGreaterThan(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void switchingARunningPrimaryOverridesItsManagerAndSilentPeers(boolean live) {
    a = founder();
    a.c.silent();
    a.manager.remembersGroup = true;
    a.manager.knowsAllPeers = false;
    a.node.configure(!live);
    a.start(null, View.NONE).node.configure(true);
    assertThat(a.node.refusesClients()).isTrue();
    a.node.formation.sought();
    a.run(500);
    assertThat(a.leads()).isEqualTo(live);
    assertThat(a.node.problem().equals(Formation.LOST)).isEqualTo(!live);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPromotedReplicaFormsAGroupWithAnIntactMajority(boolean intact) {
    a = founder().start("c", View.NONE);
    a.c.silent();
    a.log.intact = intact;
    a.log.replicateFrom(null);
    assertThat(a.node.isElecting()).isTrue();
    a.log.intact = true;
    a.run(500);
    assertThat(a.leads()).isEqualTo(intact);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLoneNodeWaitsForReplicasUnlessItKnowsAllPeers(boolean knowsAll) {
    a = founder();
    a.manager.peers = List.of(address("b"));
    a.manager.knowsAllPeers = knowsAll;
    a.start(null, View.NONE).run(1_100);
    assertThat(a.leads()).isEqualTo(knowsAll);
    a.run(100);
    assertThat(a.leads()).isTrue();
  }

  @Test
  void aNodeThatAGroupAsksForFormsNoneForFiveSeconds() {
    a = founder();
    a.manager.knowsAllPeers = false;
    new Caller(a.start(null, View.NONE)).voter(a.peer("d"), "");
    a.run(4_900);
    assertThat(a.node.problem()).contains("expects a member");
    a.run(100);
    assertThat(a.leads()).isTrue();
  }

  @Test
  void onlyMembersDialTheNamesInTheirView() {
    a.manager.peers = List.of();
    a.log.attached = List.of(address("9"));
    a.start("c");
    assertThat(a.node.peers.addresses()).containsExactly(address("b"), address("c"));
    a.node.install(VIEW.withNames(_ -> ""));
    assertThat(a.node.peers.addresses()).isEmpty();
    a.node.install(view(1, 1, "b c"));
    assertThat(a.node.peers.addresses()).isEmpty();
    a.node.install(twoSites("west"));
    assertThat(a.node.peers.addresses()).hasSize(4);
    a.manager.apart = true;
    a.manager.knowsAllPeers = false;
    assertThat(a.node.peers.addresses()).containsExactly(address("9"));
  }

  @Test
  void leavingForgetsTheGroupTheIdAndThePromises() {
    a.lead().node.leave();
    assertThat(a.node.refusesClients()).isTrue();
    assertThat(a.node.hasVoterFile()).isFalse();
    assertThat(a.node.leadership()).isNull();
    assertThat(a.node.view()).isEqualTo(View.NONE);
    assertThat(a.node.voter.id()).hasSize(40).isNotEqualTo(id("a"));
    assertThat(a.node.status().promised()).isEqualTo(0);
    assertThat(a.reports(FORMED)).isFalse();
  }

  @Test
  void leavingAlsoEndsAnElectionOfAFirstView() {
    a = founder();
    a.b.votes = false;
    a.start(null, View.NONE);
    assertThat(a.promised()).isEqualTo(1);
    a.node.leave();
    assertThat(a.node.isElecting()).isFalse();
    assertThat(a.node.status().promised()).isEqualTo(0);
  }

  @Test
  void dataOfAnotherGroupAreNotAcknowledgedUnderTheOldId() {
    a.follow().node.received(new View(id("0"), 1, 1, VIEW.voters(), "").encode());
    assertThat(a.node.isVoter()).isFalse();
    a.write();
    a.expect();
    a.run(100);
    a.expect("drop link");
  }

  @Test
  void joiningAForkGivesUpTheData() {
    a.follow().controls.joinFork(a.b.inOtherGroup().status());
    a.expect("disown");
    assertThat(a.controls.rememberedGroup()).isEqualTo(a.b.group);
    assertThat(a.node.isVoter()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void detachingEndsLeadingAndReplicating(boolean leads) {
    (leads ? a.inGroup().lead() : a.inGroup().follow()).controls.detach("told to");
    assertThat(a.node.refusesClients()).isTrue();
    a.expectLocally(leads ? "abandon output" : "become primary");
  }

  @Test
  void aDemotedLeaderRefusesClientsEvenIfItsSourceChangesAgain() {
    a.lead().controls.follow(a.b.at(3, 120).with(LEADING).status(), address("b"));
    assertThat(a.log.hasServed).isTrue();
    a.expectLocally("replicate from b", "abandon output", "finish demotion");
    a.controls.follow(a.b.status(), address("c"));
    assertThat(a.log.hasServed).isFalse();
    a.expectLocally("replicate from c");
    assertThat(a.node.refusesClients()).isTrue();
    a.node.leave();
    assertThat(a.node.refusesClients()).isFalse();
  }

  @Test
  void aDemotedNodeWithoutAGroupKeepsItsClients() {
    a = founder().start(null, View.NONE);
    a.log.replicateFrom(address("b"));
    a.expectLocally("replicate from b");
    assertThat(a.node.refusesClients()).isFalse();
  }

  @Test
  void aScriptOfADeposedLeaderFinishesBeforeAnythingElseHappens() {
    a.inGroup().lead().log.busy = true;
    a.controls.stepDown("told to");
    assertThat(a.log.sealed).isFalse();
    assertThat(a.controls.mayChangeRole()).isFalse();
    a.controls.follow(status("b", 3, 3, 120, LEADING), address("b"));
    a.manager.events.clear();
    a.nominate();
    a.expectLocally("abandon output");
    assertThat(a.manager.events).containsOnly("step without acting");
    a.log.busy = false;
    assertThat(a.controls.mayChangeRole()).isTrue();
    a.node.refresh();
    assertThat(a.log.sealed).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStoppedNodeLeavesNothingRunningAndAcknowledgesNothing(boolean leads) {
    (leads ? a.inGroup().lead() : a.inGroup().follow()).node.stop();
    assertThat(a.b.connection().isClosed()).isTrue();
    assertThat(a.manager.events).contains("stop");
    LogPosition acknowledged = a.controls.acknowledged();
    a.node.stepSoon();
    a.node.roleChanged();
    a.write();
    a.run(1_000);
    a.expect();
    assertThat(a.controls.acknowledged()).isEqualTo(acknowledged);
    assertThat(a.world.pendingTimers()).isEqualTo(0);
  }

  @Test
  void aShutdownLetsAVolatileVoterKeepItsId() {
    a.follow().storage.appendOnly = false;
    assertThat(a.node.needsAof()).isTrue();
    a.storage.voterFile = "new.voter";
    a.run(100);
    assertThat(a.node.needsAof()).isFalse();
    a.node.shutDown();
    assertThat(a.node.isRunning()).isFalse();
    a = new Trace(a.disk);
    a.storage.voterFile = "new.voter";
    assertThat(a.start("c").node.isVoter()).isTrue();
  }

  @Test
  void beforeTheLoadNothingIsSaved() {
    List<String> ran = new ArrayList<>();
    a.node.sharedStateSaving();
    a.node.sharedStateSaved(true);
    a.node.requireFsync();
    a.node.whenSaved(() -> ran.add("at once"));
    a.node.refresh();
    a.node.shutDown();
    assertThat(ran).containsExactly("at once");
    assertThat(new Trace(a.disk).start("c").node.isVoter()).isTrue();
  }

  @Test
  void theAofIsNeededWhileTheVoterFileIsWritten() {
    List<String> ran = new ArrayList<>();
    a.storage.durability = MEMORY;
    a.inGroup().follow().requestVote("b", 2);
    a.node.whenSaved(() -> ran.add("saved"));
    assertThat(a.node.needsAof()).isTrue();
    assertThat(ran).isEmpty();
    a.settle();
    assertThat(ran).containsExactly("saved");
  }

  @Test
  void aFormerPrimaryDialsTheVotersOfItsView() {
    a.node.configure(false);
    a.manager.peers = List.of();
    assertThat(a.start(null, view(1, 1, "b c")).node.peers.addresses())
        .containsExactly(address("b"), address("c"));
  }

  @ParameterizedTest
  @ValueSource(chars = {ACTIVE, FORMED})
  void aRequestFromANodeWithoutAFormedViewDelaysNoGroup(char missing) {
    a = founder();
    a.manager.knowsAllPeers = false;
    new Caller(a.start(null, View.NONE)).voter(a.peer("d").without(missing), "");
    assertThat(a.leads()).isTrue();
  }

  @Test
  void halfOfTheNodesAreNoIntactMajority() {
    a = founder().start("c", View.NONE);
    a.manager.peers = List.of(address("d"));
    a.log.replicateFrom(null);
    a.run(1_000);
    assertThat(a.node.problem()).contains("no reply from [d:6379]");
  }
}
