package io.vigil.core.consensus;

import static io.vigil.core.consensus.ConsensusState.BEHIND;
import static io.vigil.core.consensus.ConsensusState.FOLLOWING;
import static io.vigil.core.consensus.ConsensusState.SERVING;
import static io.vigil.core.consensus.ConsensusState.SYNCING;
import static io.vigil.core.consensus.Status.ABDICATED;
import static io.vigil.core.consensus.Status.BUSY;
import static io.vigil.core.consensus.Status.LEADING;
import static io.vigil.core.consensus.Status.NEW;
import static io.vigil.core.consensus.Status.RECOVERS;
import static io.vigil.core.consensus.Status.REQUESTING;
import static io.vigil.core.consensus.Trace.VIEW;
import static io.vigil.core.consensus.Trace.address;
import static io.vigil.core.consensus.Trace.id;
import static io.vigil.core.consensus.Trace.view;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When a node stands, yields, catches up and gives up (ADR 10 and 15). */
class CandidateTest {
  private final Trace a = new Trace();
  private final PlayedPeer b = a.b;
  private final PlayedPeer c = a.c;

  @Test
  void aCandidateReportsEachStageAndGivesUpAfterItsAttempt() {
    a.start("c").nominate();
    assertThat(a.reports(BUSY)).isTrue();
    assertThat(a.reports(REQUESTING)).isFalse();
    assertThat(a.node.lacksMajority()).isTrue();
    assertThat(a.node.refusesClients()).isFalse();
    assertThat(a.node.holdsNoGroupData()).isFalse();
    a.run(200);
    b.up().votes = false;
    a.expectState(SYNCING);
    assertThat(a.reports(REQUESTING)).isTrue();
    assertThat(a.reports(RECOVERS)).isFalse();
    assertThat(a.node.problem()).isEqualTo("waiting for votes in epoch 2");
    assertThat(a.controls.pendingVote()).isEmpty();
    b.silent();
    a.run(1_500);
    assertThat(a.node.isElecting()).isTrue();
    assertThat(a.node.lacksMajority()).isFalse();
    a.run(100);
    a.expectLocally();
    a.expectState(FOLLOWING);
    assertThat(a.node.problem()).isEqualTo("waiting for votes in epoch 2");
  }

  @Test
  void aPrimaryKeepsTryingWithLongerAttemptsUntilItServes() {
    b.up().votes = false;
    a.start(null).run(4_000);
    assertThat(a.promised()).isEqualTo(4);
    assertThat(a.node.timing.attemptMs()).isEqualTo(3_000);
    assertThat(a.timesLogged("was not elected")).isEqualTo(0);
    b.votes = true;
    a.run(100);
    a.replicateTo(b);
    a.run(100);
    assertThat(a.node.timing.attemptMs()).isEqualTo(1_500);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNodeWithoutAVoteIsAskedOnlyIfItLeads(boolean leads) {
    a.manager.peers = List.of(address("d"));
    PlayedPeer d = a.peer("d").up();
    if (leads) {
      d.with(LEADING);
    }
    b.up().votes = false;
    a.start(null).run(100);
    assertThat(d.requests.contains("ELECT 2")).isEqualTo(leads);
    assertThat(a.leads()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPrimaryLeavesAnotherElectionAloneUnlessItIsNominated(boolean voted) {
    a.start(null);
    if (voted) {
      a.requestVote("c", 2);
    } else {
      b.with(BUSY);
    }
    b.up();
    a.run(900);
    assertThat(a.leads()).isFalse();
    assertThat(a.node.lacksMajority()).isFalse();
    a.nominate();
    assertThat(a.leads()).isTrue();
  }

  @Test
  void aNomineeWaitsWhileItsVoteForARivalIsPending() {
    a.start("c").requestVote("c", 2);
    a.run(500);
    a.requestVote("c", 2);
    b.up();
    a.nominate();
    a.run(900);
    a.requestVote("b", 2);
    a.requestVote("c", 1);
    assertThat(a.controls.pendingVote()).isEqualTo(id("c"));
    assertThat(a.node.problem()).isEqualTo("another node is requesting votes");
    a.run(100);
    assertThat(a.leads()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"2, false", "1, true"})
  void aNomineeYieldsOnlyToTheLatestWinner(long winnersEpoch, boolean wins) {
    a.start("c").requestVote("c", 2);
    a.run(1_000);
    b.up().promised(winnersEpoch).with(NEW);
    a.nominate();
    assertThat(a.leads()).isEqualTo(wins);
    assertThat(a.node.isElecting()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"2, false", "1, true"})
  void aNomineeWaitsOnlyForTheLatestCandidate(long rivalsEpoch, boolean wins) {
    a.start("c").requestVote("c", 2);
    a.run(1_000);
    b.up().promised(rivalsEpoch).with(REQUESTING);
    a.nominate();
    assertThat(a.leads()).isEqualTo(wins);
    assertThat(a.node.isElecting()).isEqualTo(!wins);
  }

  @Test
  void aNomineeThatHasRequestedVotesNoLongerYields() {
    b.up().votes = false;
    a.start("c").nominate();
    b.with(NEW).votes = true;
    a.run(100);
    assertThat(a.leads()).isTrue();
  }

  @Test
  void aVoterSpeaksForItsWinnerWhileThatMayBeFsyncing() {
    a.storage.fsyncMs = 100;
    a.start("c").run(100);
    a.requestVote("c", 2);
    assertThat(a.reports(NEW)).isFalse();
    a.handshake(c.at(2, 110).with(LEADING).status());
    a.nominate();
    assertThat(a.node.problem()).isEqualTo("another node has just been elected");
    assertThat(a.node.ballot.wasLatelyFor(3)).isFalse();
    a.run(1_199);
    assertThat(a.reports(NEW)).isTrue();
    a.run(1);
    assertThat(a.reports(NEW)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"500, 1, true", "600, 1, false", "600, 0, true"})
  void afterAPartitionANomineeYieldsToTheCurrentPrimary(
      long cutOffMs, long primarysEpoch, boolean wins) {
    a.start("c").nominate();
    a.run(cutOffMs);
    c.up().at(primarysEpoch, 100).with(LEADING);
    a.run(300);
    assertThat(a.leads()).isEqualTo(wins);
    assertThat(a.node.isElecting()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "false, c, 600, true",
    "false, c, 500, false",
    "true, c, 600, false",
    "false, , 600, false"
  })
  void onlyAReplicaNominatedFromOutsideWaitsForAPartitionToHeal(
      boolean group, String source, long cutOffMs, boolean waits) {
    a.manager.selfManaged = group;
    a.start(source).nominate();
    a.run(cutOffMs);
    b.up();
    a.run(200);
    assertThat(a.leads()).isEqualTo(!waits);
    a.run(100);
    assertThat(a.leads()).isTrue();
  }

  @Test
  void inAGroupANodeStandsOnlyAfterNominationAndPreVote() {
    b.up();
    a.inGroup().start(null).run(200);
    assertThat(a.promised()).isEqualTo(1);
    a.manager.objectionToStanding = "not its turn";
    a.nominate();
    assertThat(a.node.problem()).isEqualTo("not its turn");
    assertThat(a.promised()).isEqualTo(1);
    a.manager.objectionToStanding = null;
    a.run(100);
    assertThat(a.leads()).isTrue();
    assertThat(a.manager.events).contains("elected");
    assertThat(a.log.founds).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"1, true", "0, false"})
  void inAGroupOnlyAFreshReplyOfTheCurrentPrimaryEndsACandidacy(long epoch, boolean ends) {
    a.inGroup().follow();
    a.manager.objectionToStanding = "wait";
    c.at(epoch, 100).requests.clear();
    a.nominate();
    assertThat(c.requests).containsExactly("STATUS");
    assertThat(a.node.isElecting()).isTrue();
    a.run(100);
    assertThat(a.node.isElecting()).isEqualTo(!ends);
    assertThat(a.node.problem()).isEqualTo(ends ? "the primary is c:6379" : "wait");
  }

  @Test
  void noVoteIsRequestedBeforeTheOwnIsSaved() {
    b.up();
    a.inGroup().start("c").settle();
    a.world.holdJobs(true);
    a.nominate();
    assertThat(a.node.problem()).isEqualTo("saving its vote in epoch 2");
    a.run(1_499);
    assertThat(a.reports(REQUESTING)).isTrue();
    a.run(1);
    assertThat(a.reports(REQUESTING)).as("a slow disk holds up no rival").isFalse();
    a.run(500);
    assertThat(b.requests).containsOnly("STATUS");
    a.world.holdJobs(false);
    assertThat(a.leads()).isTrue();
    assertThat(a.controls.voteSaveMs()).isEqualTo(2_000);
    assertThat(a.node.timing.attemptMs()).isEqualTo(4 * 2_000);
    a.world.passMs(12 * 2_000);
    assertThat(a.controls.voteSaveMs()).isEqualTo(0);
  }

  @Test
  void theOnlyVoterWinsAsSoonAsItsVoteIsSaved() {
    a.inGroup().start(null, view(1, 1, "a")).settle();
    a.world.holdJobs(true);
    a.nominate();
    assertThat(a.leads()).isFalse();
    a.world.holdJobs(false);
    assertThat(a.leads()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCandidacyThatEndsDuringTheSaveRequestsNothing(boolean stopped) {
    b.up();
    a.inGroup().start("c").settle();
    a.world.holdJobs(true);
    a.nominate();
    if (stopped) {
      a.node.stop();
    } else {
      a.log.replicateFrom(address("b"));
    }
    a.world.holdJobs(false);
    a.settle();
    assertThat(b.requests).containsOnly("STATUS");
    assertThat(b.dials()).isEqualTo(1);
  }

  @Test
  void aNodeDoesNotStandWhileItSavesAVoteForAnother() {
    b.up();
    a.inGroup().start("c").settle();
    a.world.holdJobs(true);
    assertThat(a.requestVote("c", 2)).isFalse();
    assertThat(a.controls.pendingVote()).isEqualTo(id("c"));
    a.nominate();
    assertThat(a.promised()).isEqualTo(2);
  }

  @Test
  void aCandidateThatCannotSaveItsVoteBacksOff() {
    a.start(null);
    a.disk.failWrites(new IOException("full"));
    b.up();
    a.settle();
    a.node.stepSoon();
    assertThat(a.promised()).isEqualTo(2);
    assertThat(a.node.problem()).isEqualTo("this node cannot save its vote");
    a.run(900);
    assertThat(b.requests).containsOnly("STATUS");
    assertThat(a.node.timing.attemptMs()).isEqualTo(1_500);
  }

  @ParameterizedTest
  @CsvSource({"1, true, true", "1, false, true", "b, true, false", "b, false, false"})
  void afterASplitVoteTheSmallerIdGoesFirst(String name, boolean stillRequests, boolean waits) {
    PlayedPeer rival = a.peer(name).up();
    rival.votes = false;
    a.inGroup().start("c", view(1, 1, "a c " + name)).nominate();
    rival.promised(2).votes = true;
    if (stillRequests) {
      rival.with(REQUESTING);
    }
    a.run(200);
    assertThat(a.leads()).isEqualTo(!waits);
    a.run(200);
    assertThat(a.leads()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyInAGroupDoesEachAttemptGetItsFullTime(boolean group) {
    a.manager.selfManaged = group;
    b.up().votes = false;
    a.start("c").nominate();
    a.run(500);
    b.promised(2);
    a.run(1_100);
    assertThat(a.promised()).isEqualTo(3);
    assertThat(a.node.isElecting()).isEqualTo(group);
  }

  @ParameterizedTest
  @CsvSource({"false, false, 5000", "true, false, 15000", "false, true, 15000"})
  void aPrimaryThatIsBehindCatchesUpIfNobodyReplacesIt(
      boolean peerLeads, boolean peerBusy, long waitMs) {
    a.manager.namesThisNode = true;
    b.up().at(1, 120);
    if (peerLeads) {
      b.with(LEADING);
    }
    if (peerBusy) {
      b.with(BUSY);
    }
    a.start(null).run(waitMs);
    a.expectState(BEHIND);
    assertThat(a.node.problem()).isEqualTo("the node at b:6379 has newer data");
    a.run(200);
    assertThat(a.log.source).isEqualTo(address("b"));
    assertThat(a.node.problem()).isEqualTo("catching up from b:6379");
    assertThat(a.node.refusesClients()).isTrue();
  }

  @Test
  void aPrimaryThatClientsAreNotSentToStaysBehind() {
    b.up().at(1, 120).amnesic();
    a.start(null).run(5_300);
    a.expectState(BEHIND);
    assertThat(a.node.lacksMajority()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "true, false, true, true",
    "false, true, true, true",
    "false, false, true, false",
    "true, false, false, false"
  })
  void catchingUpLastsWhileItProgresses(
      boolean fullSync, boolean streams, boolean sourceReplies, boolean lasts) {
    b.up().at(1, 900);
    a.start("c").nominate();
    a.expectLocally("replicate from b");
    a.log.transferring = fullSync;
    if (!sourceReplies) {
      b.silent();
    }
    for (int second = 0; second < 4; second++) {
      a.log.offset += streams ? 10 : 0;
      a.run(1_000);
    }
    assertThat(a.node.isCatchingUp()).isEqualTo(lasts);
    assertThat(a.log.source).isEqualTo(address(lasts ? "b" : "c"));
  }

  @Test
  void withoutAMajorityANomineeCopiesALaterLogForOneAttempt() {
    a.start("c", view(1, 1, "a d e")).nominate();
    a.run(1_000);
    assertThat(a.node.canWin()).isFalse();
    b.up().at(1, 900);
    a.expectState(SYNCING);
    assertThat(a.node.canWin()).isTrue();
    a.run(1_000);
    c.up().at(1, 950);
    a.write();
    a.run(500);
    a.expectLocally("replicate from b", "replicate from c");
    a.run(100);
    assertThat(a.node.isElecting()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "true, true, false, false",
    "true, true, true, true",
    "true, false, false, true",
    "false, true, false, true"
  })
  void aVoteSparesOnlyACandidatesFullSyncFromANonLeader(
      boolean catchesUp, boolean fullSync, boolean fromLeader, boolean reconnects) {
    b.up().at(1, 900);
    a.start("c");
    if (catchesUp) {
      a.nominate();
    }
    if (fromLeader) {
      a.handshake(b.at(2, 900).with(LEADING).status());
    }
    a.log.transferring = fullSync;
    a.log.reconnects = 0;
    a.requestVote("c", 3);
    assertThat(a.log.reconnects).isEqualTo(reconnects ? 1 : 0);
  }

  @ParameterizedTest
  @CsvSource({
    "true, true, true, c",
    "false, true, true, b",
    "true, false, true, b",
    "true, true, false, b"
  })
  void anAbdicatedPrimaryIsCopiedOnlyIfThereIsNoOtherWay(
      boolean abdicated, boolean otherVoter, boolean intact, String source) {
    b.up().at(1, 130);
    c.up().at(1, 120);
    if (abdicated) {
      b.with(ABDICATED);
    }
    if (!otherVoter) {
      c.amnesic();
    }
    a.log.intact = intact;
    a.inGroup().start("d").settle();
    a.nominate();
    assertThat(a.log.source).isEqualTo(address(source));
  }

  @Test
  void incompleteDataMustBeRepairedFirst() {
    a.log.intact = false;
    b.up().at(1, 90);
    a.start("c").nominate();
    assertThat(a.node.problem()).contains("data are incomplete");
    assertThat(a.node.lacksMajority()).isTrue();
    assertThat(a.promised()).isEqualTo(1);
    b.at(1, 100);
    a.run(100);
    a.expectLocally("replicate from b");
  }

  @Test
  void noLossIsSuggestedWhileAPeerLeadsOrRefusesTheLogin() {
    a.start(null, view(1, 1, "a d e")).settle();
    assertThat(a.controls.lacksMajority()).isTrue();
    a.log.refusedByPeer = true;
    assertThat(a.node.lacksMajority()).isFalse();
    assertThat(a.controls.lacksMajority()).isFalse();
    a.log.refusedByPeer = false;
    a.manager.apart = true;
    assertThat(a.controls.lacksMajority()).isFalse();
    a.reply(b.with(LEADING).status());
    assertThat(a.node.lacksMajority()).isFalse();
    assertThat(a.node.canWin()).isFalse();
  }

  @Test
  void theWinnerWaitsOutTheLongestLeaseOfItsVoters() {
    b.leaseMs = 800;
    a.win(VIEW).replicateTo(b);
    a.run(ReadLease.waitFor(800) - 1);
    assertThat(a.node.problem()).isEqualTo("the new epoch has not begun yet");
    assertThat(a.node.isViewFinal()).isFalse();
    a.pass(1);
    a.expectState(SERVING);
    assertThat(a.node.problem()).isEmpty();
  }

  @Test
  void aLaggingEventLoopLengthensAnAttempt() {
    a.follow();
    for (int tick = 0; tick < 2; tick++) {
      a.world.passMs(100 + 500);
      a.settle();
    }
    assertThat(a.node.timing.attemptMs()).isEqualTo(4 * 500);
  }

  @Test
  void theBestRankedNodeStandsAtOnce() {
    assertThat(a.controls.turnMs(0)).isEqualTo(0);
    assertThat(a.controls.turnMs(1)).isGreaterThanOrEqualTo(200);
  }

  @Test
  void aCandidateWhoseLogReachesItsEpochHasLostIt() {
    b.up().votes = false;
    a.start("c").nominate();
    a.node.received(VIEW.inEpoch(2).encode());
    a.settle();
    assertThat(a.reports(REQUESTING)).isFalse();
  }
}
