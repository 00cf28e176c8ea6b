package io.vigil.core.consensus;

import static io.vigil.core.config.Durability.ALWAYS;
import static io.vigil.core.config.Durability.EVERYSEC;
import static io.vigil.core.config.Durability.MEMORY;
import static io.vigil.core.consensus.Status.ABDICATED;
import static io.vigil.core.consensus.Status.DAMAGED;
import static io.vigil.core.consensus.Status.LEADING;
import static io.vigil.core.consensus.Status.RECOVERS;
import static io.vigil.core.consensus.Status.RESIGNED;
import static io.vigil.core.consensus.Status.WITHHOLDS;
import static io.vigil.core.consensus.Trace.FORCED_EPOCH;
import static io.vigil.core.consensus.Trace.GROUP;
import static io.vigil.core.consensus.Trace.VIEW;
import static io.vigil.core.consensus.Trace.address;
import static io.vigil.core.consensus.Trace.id;
import static io.vigil.core.consensus.Trace.twoSites;
import static io.vigil.core.consensus.Trace.view;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.config.Durability;
import io.vigil.core.node.MemoryDisk;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Elections after node a and others have rebooted at a relaxed durability level. */
class RecoveryTest {
  private Trace a = Trace.rebooted(EVERYSEC);

  private String obstacle() {
    return a.controls.recoveryObstacle().map(Objection::text).orElse("");
  }

  private void startWithAmnesicPeers() {
    a.b.up().amnesic();
    a.c.up().amnesic();
    a.start(null).settle();
  }

  private void skip(long ms) {
    a.world.passMs(ms);
    a.settle();
  }

  @Test
  void anAmnesicVoterCountsAgainOnceItHasALeadersLog() {
    a.b.up();
    a.start("c").settle();
    assertThat(a.node.isAmnesic()).isTrue();
    assertThat(a.info().get("vigil_is_voter")).isEqualTo("0");
    assertThat(a.controls.lacksMajority()).isTrue();
    assertThat(a.controls.recoverers()).isEmpty();
    assertThat(obstacle()).isEmpty();
    a.handshake(a.c.at(1, 110).with(LEADING).status());
    a.settle();
    assertThat(a.node.isAmnesic()).isTrue();
    a.write();
    assertThat(a.node.isAmnesic()).isFalse();
    assertThat(a.controls.lacksMajority()).isFalse();
  }

  @Test
  void aRecoveryNeedsEveryVoteAndRecordsItsLoss() {
    a.c.votes = false;
    startWithAmnesicPeers();
    assertThat(a.controls.recoverers()).containsExactly(id("b"), id("c"), id("a"));
    a.nominate();
    assertThat(a.reports(RECOVERS)).isTrue();
    assertThat(a.leads()).isFalse();
    a.c.votes = true;
    a.run(100);
    assertThat(a.node.view().loss().epoch()).isEqualTo(2);
    assertThat(a.node.isAmnesic()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aResignedPrimarysLogMakesItLosslessEvenAtAlways(boolean ownAmnesia) {
    a = ownAmnesia ? a : new Trace().inGroup();
    a.storage.durability = ALWAYS;
    (ownAmnesia ? a.b : a.b.amnesic()).up().with(RESIGNED);
    a.start(null).nominate();
    assertThat(a.leads()).isTrue();
    assertThat(a.node.view().loss()).isEqualTo(View.Loss.NONE);
  }

  @Test
  void aSilentNodeIsAwaitedForTwoMinutes() {
    a.b.up().amnesic();
    a.start(null).settle();
    assertThat(obstacle()).contains("c:6379 may have a better copy");
    assertThat(a.controls.lacksMajority()).isFalse();
    assertThat(a.node.lacksMajority()).isFalse();
    skip(119_999);
    assertThat(a.controls.recoverers()).isEmpty();
    skip(1);
    a.nominate();
    assertThat(a.leads()).isTrue();
  }

  @Test
  void aNodeThatWasSeenDuringThatWaitGetsTwoMinutesOfItsOwn() {
    a.b.up().amnesic();
    a.start(null).settle();
    skip(60_000);
    a.reply(a.c.amnesic().status());
    skip(119_999);
    assertThat(a.controls.recoverers()).isEmpty();
    skip(1);
    assertThat(a.controls.recoverers()).containsExactly(id("b"), id("a"));
  }

  @Test
  void aPrimaryRestartsTheWait() {
    a.b.up().amnesic();
    a.start("c").settle();
    assertThat(a.controls.recoverers()).isEmpty();
    a.handshake(a.c.at(1, 200).with(LEADING).status());
    skip(100);
    assertThat(obstacle()).isEmpty();
    skip(120_000);
    a.log.linked = false;
    assertThat(a.controls.recoverers()).isEmpty();
    assertThat(obstacle()).contains("c:6379");
    a.c.up();
    a.settle();
    assertThat(obstacle()).isEmpty();
  }

  @Test
  void aRemovedNodeGetsThreeSecondsToDial() {
    a.b.up().amnesic();
    a.c.up().amnesic();
    a.start(null, VIEW.removing(List.of(id("d")))).run(2_900);
    assertThat(obstacle()).contains("a removed node");
    a.run(100);
    assertThat(obstacle()).isEmpty();
  }

  @Test
  void theOtherSiteIsAwaitedWithoutALimit() {
    a.b.up().amnesic();
    a.c.up().amnesic();
    a.peer("d").up().nodeId = "moved:1";
    a.start(null, twoSites("east")).settle();
    skip(500_000);
    assertThat(obstacle()).contains("the other site");
    a.peer("e").up().wiped();
    a.nominate();
    assertThat(a.leads()).isTrue();
  }

  @Test
  void theCopyOfANodeWithoutAVoteCounts() {
    a.manager.peers = List.of(address("d"));
    a.peer("d").up().at(1, 110).with(ABDICATED);
    startWithAmnesicPeers();
    a.nominate();
    a.expectLocally("replicate from d");
    a.write();
    assertThat(a.leads()).isTrue();
  }

  @Test
  void aNodeThatVanishesDuringTheVoteIsAwaited() {
    a.manager.peers = List.of(address("d"));
    a.peer("d").up();
    a.c.votes = false;
    startWithAmnesicPeers();
    a.nominate();
    a.peer("d").silent().connection().hangUp();
    a.c.votes = true;
    a.run(200);
    assertThat(a.leads()).isFalse();
    a.peer("d").up();
    assertThat(a.leads()).isTrue();
  }

  @Test
  void aVoterThatHearsAPrimaryVoidsThePlan() {
    a.c.votes = false;
    startWithAmnesicPeers();
    a.nominate();
    a.c.with(WITHHOLDS).votes = true;
    a.run(200);
    assertThat(a.leads()).isFalse();
  }

  @Test
  void wipedVotersAreReplacedInADistantEpoch() {
    a = new Trace().inGroup();
    a.storage.durability = EVERYSEC;
    a.b.up().wiped();
    a.c.up().wiped();
    a.start(null).settle();
    assertThat(a.controls.hasLostEveryCopy()).isFalse();
    a.nominate();
    assertThat(a.node.view().ids(_ -> true)).containsExactly(id("a"), a.b.id, a.c.id);
    assertThat(a.node.view().epoch()).isBetween(1_000_000L, FORCED_EPOCH - 2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNodeWithoutDataKeepsItsViewAndKnowsHowFarDamagedFilesReached(boolean damaged) {
    a.follow().write();
    a = new Trace(a.disk.copy()).inGroup();
    a.storage.durability = EVERYSEC;
    a.log.intact = false;
    a.log.damaged = damaged;
    a.start(null, View.NONE).expectLocally("disown");
    assertThat(a.node.view()).isEqualTo(VIEW);
    assertThat(a.reports(DAMAGED)).isEqualTo(damaged);
    assertThat(a.node.status().remembered().offset()).isEqualTo(damaged ? 110 : 100);
    a.node.sharedStateLost();
    assertThat(a.node.status().remembered().offset()).isEqualTo(damaged ? 110 : 0);
    assertThat(obstacle()).isEmpty();
    a.b.up();
    a.settle();
    assertThat(obstacle().contains("set aside as damaged")).isEqualTo(damaged);
    a.b.with(DAMAGED);
    a.run(100);
    assertThat(obstacle()).contains("set aside as damaged");
    a.c.up();
    a.settle();
    assertThat(obstacle()).isEmpty();
  }

  private static Durability levelAfterRestore(Consumer<Trace> change) {
    Trace a = new Trace(new MemoryDisk()).inGroup();
    a.node.restoredFrom(VIEW.encode());
    a.b.up().wiped();
    a.c.up().wiped();
    change.accept(a);
    a.start(null).settle();
    return a.node.formation.recoveryLevel();
  }

  @Test
  void aLoneFileOfReplacedVotersRecoversAsAtEverysec() {
    assertThat(levelAfterRestore(_ -> {})).isEqualTo(EVERYSEC);
    assertThat(levelAfterRestore(t -> t.storage.durability = MEMORY)).isEqualTo(MEMORY);
    assertThat(levelAfterRestore(t -> t.b.silent())).isEqualTo(ALWAYS);
    assertThat(levelAfterRestore(t -> t.b.id = id("b"))).isEqualTo(ALWAYS);
    assertThat(levelAfterRestore(t -> t.b.at(1, 101))).isEqualTo(ALWAYS);
    assertThat(levelAfterRestore(t -> t.manager.selfManaged = false)).isEqualTo(ALWAYS);
    assertThat(levelAfterRestore(t -> t.node.restoredFrom(view(1, 1, "d").encode())))
        .isEqualTo(ALWAYS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theLatestViewThatAnyNodeRemembersOfThisGroupApplies(boolean sameGroup) {
    a.b.up().with(RESIGNED).remembered =
        new Remembered(
            new View(sameGroup ? GROUP : id("0"), 1, 2, view(1, 2, "a b").voters(), ""), 0);
    a.c.up().amnesic();
    a.start(null).nominate();
    assertThat(a.node.view().voters()).hasSize(sameGroup ? 2 : 3);
    assertThat(a.node.view().loss().epoch()).isEqualTo(sameGroup ? 2 : 0);
  }

  @Test
  void noVoterIsReplacedWhileAnotherNodeIsSilent() {
    a.manager.peers = List.of(address("d"));
    a.b.up().wiped();
    a.c.up().wiped();
    a.start(null).settle();
    skip(500_000);
    assertThat(a.controls.recoverers()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aGroupThatHasLostEveryViewRestartsOnceAllNodesKnowTheirAddress(boolean known) {
    a = new Trace().inGroup();
    a.storage.durability = MEMORY;
    a.log.intact = false;
    a.b.up().wiped();
    a.c.up().wiped().nodeId = known ? "c:6379" : "";
    a.start(null, View.NONE).nominate();
    assertThat(a.leads()).isEqualTo(known);
    assertThat(a.controls.rememberedGroup()).isEqualTo(GROUP);
  }
}
