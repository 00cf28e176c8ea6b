package io.vigil.core.consensus;

import static io.vigil.core.consensus.LogPosition.START;
import static io.vigil.core.consensus.Status.COMPLETE;
import static io.vigil.core.consensus.Status.SETTLED;
import static io.vigil.core.consensus.Status.WITHHOLDS;
import static io.vigil.core.consensus.Trace.FORCED_EPOCH;
import static io.vigil.core.consensus.Trace.address;
import static io.vigil.core.consensus.Trace.id;
import static io.vigil.core.consensus.Trace.twoSites;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.env.IoError;
import io.vigil.core.node.TestClient;
import io.vigil.core.session.Session;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The links to the other nodes. The clock starts at 1,000 ms, and a group's heartbeat is 100 ms.
 */
class PeersTest {
  private final Trace a = new Trace();
  private final PlayedPeer b = a.b;
  private final Peers peers = a.node.peers;

  private Contact contact() {
    return a.controls.contacts().getFirst();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReplyIsValidForAWhileAndASilentLinkIsRedialed(boolean group) {
    a.manager.selfManaged = group;
    b.up().amnesic();
    a.start(null).settle();
    b.silent();
    a.run(group ? 999 : 1_499);
    assertThat(contact().isMember()).isTrue();
    assertThat(peers.silent()).containsExactly(address("c"));
    a.run(1);
    assertThat(contact().isMember()).isFalse();
    assertThat(peers.members()).isEmpty();
    assertThat(peers.silent()).contains(address("b"));
    a.run(group ? 1_100 : 600);
    assertThat(b.connection().isClosed()).as("2 s after the request").isFalse();
    TestClient first = b.connection();
    a.run(200);
    assertThat(first.isClosed()).isTrue();
    assertThat(b.dials()).isEqualTo(2);
    assertThat(contact().failure()).isEqualTo("no reply");
    assertThat(contact().dialError()).isNull();
    assertThat(contact().isGone()).isFalse();
  }

  @Test
  void anUnansweredDialTimesOut() {
    b.reachable = false;
    a.inGroup().follow().run(2_100);
    assertThat(contact().dialError()).isEqualTo(IoError.TIMED_OUT);
    assertThat(contact().isStranger()).isFalse();
    assertThat(peers.closedPorts()).isEmpty();
    assertThat(b.requests).isEmpty();
  }

  @Test
  void aBusyPeerIsNotSilent() {
    a.inGroup().follow();
    b.silent();
    a.run(1_000);
    b.connection().send("message", "other", "");
    assertThat(contact().heardMs()).isEqualTo(1_000);
    b.signalBusy();
    assertThat(contact().heardMs()).isEqualTo(2_000);
    assertThat(peers.busyMs(id("b"))).isEqualTo(2_000);
    assertThat(peers.busyMs(id("c"))).isNegative();
    a.run(2_000);
    assertThat(b.dials()).isEqualTo(1);
  }

  @Test
  void aBusySignalCountsOnlyFromAKnownMember() {
    a.inGroup().start("c").run(100);
    b.signalBusy();
    assertThat(contact().heardMs()).isEqualTo(1_000);
    a.manager.strangerId = b.up().id;
    a.run(1_000);
    b.signalBusy();
    assertThat(peers.busyMs(b.id)).isNegative();
    assertThat(peers.roundTripMs(b.id)).isEqualTo(LinkDelay.UNKNOWN);
  }

  @ParameterizedTest
  @CsvSource({
    "LOADING wait; run_id=r, true, true, true",
    "NOAUTH log in, true, false, false",
    "ERR Unrecognized REPLCONF option: VOTER, false, true, false"
  })
  void anErrorTellsWhatRunsAtAnAddress(
      String error, boolean mayBeVoter, boolean gone, boolean loading) {
    a.inGroup().follow();
    b.error = error;
    a.run(300);
    assertThat(peers.anyRefuses()).isEqualTo(mayBeVoter);
    assertThat(peers.silent().contains(address("b"))).isEqualTo(mayBeVoter);
    assertThat(a.timesLogged("cannot be asked")).isEqualTo(mayBeVoter ? 1 : 0);
    assertThat(contact().isGone()).isEqualTo(gone);
    assertThat(peers.isLoading("r")).isEqualTo(loading);
    assertThat(peers.wasPresentAfter(1_000, address("b"))).isEqualTo(loading);
    assertThat(peers.wasPresentAfter(999, address("b"))).isTrue();
    assertThat(contact().isMember()).isFalse();
    b.connection().hangUp();
    assertThat(contact().failedWith("LOADING", "NOAUTH")).isEqualTo(mayBeVoter);
    assertThat(peers.wasPresentAfter(1_000, address("b"))).isFalse();
    b.error = null;
    a.run(100);
    assertThat(contact().isGone()).isFalse();
    assertThat(contact().failure()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStrangerCountsForNothing(boolean rejectedByManager) {
    if (rejectedByManager) {
      a.manager.strangerId = b.id;
    } else {
      b.inOtherGroup();
    }
    b.promised(FORCED_EPOCH);
    a.inGroup().follow();
    assertThat(contact().isStranger()).isTrue();
    assertThat(contact().isMember()).isFalse();
    assertThat(peers.silent()).containsExactly(address("b"));
    assertThat(peers.wasPresentAfter(0, address("b"))).isFalse();
    assertThat(a.promised()).isEqualTo(1);
  }

  @Test
  void aNodeThatDialsItselfFindsNoPeer() {
    b.id = id("a");
    a.inGroup().follow();
    assertThat(contact().isMember()).isFalse();
    assertThat(contact().isStranger()).isFalse();
    assertThat(peers.silent()).isEmpty();
  }

  @Test
  void aRefusedRedialShowsAtOnceThatTheProcessHasEnded() {
    a.inGroup().follow();
    b.dialError = IoError.REFUSED;
    b.connection().hangUp();
    assertThat(contact().dialError()).isNull();
    assertThat(contact().isGone()).isFalse();
    a.manager.events.clear();
    a.settle();
    assertThat(contact().isGone()).isTrue();
    assertThat(a.manager.events).contains("step");
    assertThat(peers.closedPorts()).containsExactly(address("b"));
    a.run(99);
    assertThat(b.dials()).isEqualTo(2);
    a.run(1);
    assertThat(b.dials()).isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyAGroupRedialsQuicklyAndOnlyFourTimes(boolean group) {
    a.manager.selfManaged = group;
    b.up().amnesic();
    a.start(null).settle();
    b.dialError = IoError.OTHER;
    b.connection().hangUp();
    for (int i = 0; i < 19; i++) {
      a.run(5);
    }
    assertThat(b.dials()).isEqualTo(group ? 5 : 1);
    a.run(5);
    assertThat(b.dials()).isEqualTo(group ? 5 : 2);
  }

  @Test
  void aRejectedCertificateIsADialErrorEvenOnAnOpenLink() {
    a.inGroup().follow();
    b.connection().fail(IoError.TLS);
    assertThat(contact().dialError()).isEqualTo(IoError.TLS);
    assertThat(contact().failure()).isEqualTo("peer");
  }

  @ParameterizedTest
  @CsvSource({
    "b, false, true, true",
    "b, true, true, false",
    "c, false, true, false",
    "c, false, false, true"
  })
  void aPeerThatClosesItsLinkIsGoneUnlessItAcceptsAnotherOrStillStreams(
      String name, boolean accepts, boolean linkedToC, boolean gone) {
    a.inGroup().follow().run(10);
    a.log.linked = linkedToC;
    a.peer(name).silent().reachable = accepts;
    a.peer(name).connection().hangUp();
    a.run(99);
    assertThat(a.controls.contacts()).noneMatch(Contact::isGone);
    a.manager.events.clear();
    a.run(1);
    assertThat(a.controls.contacts().stream().anyMatch(Contact::isGone)).isEqualTo(gone);
    assertThat(a.manager.events.contains("step")).isEqualTo(gone);
  }

  @Test
  void aReplyRestartsThatWait() {
    a.inGroup().follow();
    b.connection().hangUp();
    a.pass(50);
    b.dialError = IoError.UNREACHABLE;
    b.connection().hangUp();
    a.run(99);
    assertThat(contact().isGone()).isFalse();
    a.run(1);
    assertThat(contact().isGone()).isTrue();
  }

  @Test
  void newsTravelBeforeTheNextHeartbeat() {
    a.inGroup().follow();
    b.requests.clear();
    a.c.requests.clear();
    Session session = new Caller(a).session;
    a.controls.askedBy(b.status(), session);
    a.settle();
    assertThat(b.requests).isEmpty();
    a.controls.askedBy(b.with(WITHHOLDS).status(), session);
    a.settle();
    assertThat(b.requests).containsExactly("STATUS");
    assertThat(a.c.requests).isEmpty();
    a.manager.flags += WITHHOLDS;
    a.node.stepSoon();
    a.settle();
    assertThat(a.c.requests).containsExactly("STATUS");
    a.node.pollPeers(100);
    a.settle();
    assertThat(a.c.requests).hasSize(2);
  }

  @Test
  void aNodeThatHasJustStartedIsDialedAtOnce() {
    b.dialError = IoError.REFUSED;
    a.inGroup().follow();
    b.dialError = null;
    peers.askedBy(new PlayedPeer("d").status());
    a.c.nodeId = b.nodeId;
    peers.askedBy(a.c.status());
    a.settle();
    assertThat(b.dials()).isEqualTo(1);
    peers.askedBy(b.status());
    a.settle();
    assertThat(contact().isMember()).isTrue();
  }

  @Test
  void outsideAGroupLinksCloseAfterThreeIdleSeconds() {
    a.follow();
    assertThat(b.dials()).isEqualTo(0);
    assertThat(a.node.canWin()).isFalse();
    a.settle();
    assertThat(a.node.canWin()).isTrue();
    a.run(3_000);
    assertThat(b.requests).containsExactly("STATUS");
    assertThat(b.connection().isClosed()).isFalse();
    a.run(100);
    assertThat(b.connection().isClosed()).isTrue();
    assertThat(peers.size()).isEqualTo(0);
  }

  @Test
  void aGroupKeepsItsLinksThroughItsOwnStall() {
    a.inGroup().follow();
    a.world.passMs(9_000);
    a.run(100);
    assertThat(b.dials()).isEqualTo(1);
    assertThat(a.controls.leftMs(1_000, 1_000)).isEqualTo(1_000 - 250 - 100);
  }

  @Test
  void aSlowVoteIsAwaitedAndLengthensTheNextAttempt() {
    a.start("c").nominate();
    a.reply(b.status());
    a.run(4_900);
    assertThat(b.connection().isClosed()).isFalse();
    b.up();
    a.settle();
    assertThat(a.node.timing.attemptMs()).isEqualTo(4 * 4_900);
  }

  @Test
  void anAddressThatIsNoLongerListedIsDropped() {
    a.manager.peers = List.of(address("d"));
    a.inGroup().follow();
    a.manager.peers = List.of();
    a.run(100);
    assertThat(a.peer("d").connection().isClosed()).isTrue();
    assertThat(peers.size()).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({
    "b, 1000, false, true",
    "b, 1100, false, false",
    "b, 1000, true, false",
    "d, 1000, false, false"
  })
  void outagesBusyPeersAndOtherSitesDoNotLengthenElections(
      String name, long delayMs, boolean busy, boolean counts) {
    PlayedPeer peer = a.peer(name);
    a.inGroup().start("c", twoSites("east"));
    a.reply(peer.status());
    a.run(100);
    for (int i = 0; i < 2; i++) {
      if (busy) {
        peer.signalBusy();
      }
      a.run(delayMs);
      a.reply(peer.status());
    }
    assertThat(a.node.timing.attemptMs()).isEqualTo(counts ? 4 * delayMs : 1_500);
  }

  @Test
  void theBestSourceIsTheLatestCompleteLog() {
    a.inGroup().follow();
    assertThat(peers.furthestAhead()).isNull();
    b.at(1, 120);
    a.c.at(1, 110);
    a.run(100);
    assertThat(peers.furthestAhead().address).isEqualTo(address("b"));
    a.c.at(1, 130);
    a.run(100);
    assertThat(peers.furthestAhead().address).isEqualTo(address("c"));
    a.c.without(COMPLETE);
    b.at(1, 100);
    a.run(100);
    assertThat(peers.furthestAhead()).isNull();
    a.log.intact = false;
    assertThat(peers.furthestAhead().address)
        .as("an equal log repairs an incomplete one")
        .isEqualTo(address("b"));
    b.at(1, 99);
    a.run(100);
    assertThat(peers.furthestAhead()).isNull();
  }

  /** Whether b's next heartbeat makes the node step before its next tick. */
  private static boolean stepsAtOnce(Consumer<Trace> change) {
    Trace a = new Trace().inGroup();
    a.manager.flags += WITHHOLDS;
    a.follow().b.silent();
    a.run(100);
    change.accept(a);
    a.manager.events.clear();
    a.reply(a.b.status());
    return a.manager.events.contains("step");
  }

  @Test
  void onlyAnUnchangedHeartbeatInAWorkingGroupWaitsForTheTick() {
    assertThat(stepsAtOnce(_ -> {})).isFalse();
    assertThat(stepsAtOnce(t -> t.b.without(COMPLETE))).isTrue();
    assertThat(stepsAtOnce(t -> t.b.with(SETTLED))).isTrue();
    assertThat(stepsAtOnce(t -> t.b.at(1, 110))).isTrue();
    assertThat(stepsAtOnce(t -> t.b.leaseMs = 1)).isTrue();
    assertThat(stepsAtOnce(t -> t.b.survival = new Survival(1, START, START))).isTrue();
    assertThat(stepsAtOnce(t -> t.log.linked = false)).isTrue();
    assertThat(stepsAtOnce(t -> t.manager.flags += Status.SERVING)).isTrue();
  }
}
