package io.vigil.core.consensus;

import static io.vigil.core.consensus.ConsensusState.SERVING;
import static io.vigil.core.consensus.Status.FORMED;
import static io.vigil.core.consensus.Status.GIVES_WAY;
import static io.vigil.core.consensus.Status.LEADING;
import static io.vigil.core.consensus.Status.REPLACEMENT;
import static io.vigil.core.consensus.Status.REQUESTING;
import static io.vigil.core.consensus.Trace.FORCED_EPOCH;
import static io.vigil.core.consensus.Trace.address;
import static io.vigil.core.consensus.Trace.id;
import static io.vigil.core.consensus.Trace.view;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.MemoryDisk;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Node a meets b, which is the primary of another group. */
class RivalEncounterTest {
  /** An operator has started a new group on the empty node a, or on a file of the group of b. */
  private static Trace forced(boolean fromFile) {
    Trace a = new Trace(new MemoryDisk()).inGroup();
    a.log.intact = false;
    if (fromFile) {
      a.node.restoredFrom(view(1, 1, "b d e").encode());
    }
    a.start(null, View.NONE).node.acceptLoss(false);
    a.log.intact = true;
    a.b.with(LEADING);
    a.expectState(SERVING);
    return a;
  }

  private static boolean isStopped(Trace a) {
    a.settle();
    return a.node.forced.overruleView();
  }

  private static boolean stopsOnReply(boolean fromFile, Consumer<Trace> change) {
    Trace a = forced(fromFile);
    change.accept(a);
    a.b.up();
    return isStopped(a);
  }

  private static boolean stopsOnCall(Trace a) {
    new Caller(a).voter(a.b, "");
    return isStopped(a);
  }

  @Test
  void aForcedMinorityStopsForAPrimaryOfItsOriginThatDoesNotGiveWay() {
    assertThat(stopsOnReply(false, t -> t.b.with(GIVES_WAY)))
        .as("nobody gives way to an empty node")
        .isTrue();
    assertThat(stopsOnReply(true, t -> t.b.without(LEADING).with(REQUESTING))).isTrue();
    assertThat(stopsOnReply(true, t -> t.b.with(GIVES_WAY))).isFalse();
    assertThat(stopsOnReply(false, t -> t.b.without(LEADING))).isFalse();
    assertThat(stopsOnReply(false, t -> t.b.without(FORMED))).isFalse();
    assertThat(stopsOnReply(false, t -> t.b.group = t.node.view().forkId(id("1")))).isFalse();
  }

  @Test
  void theOperatorCannotForceItAgainWhileTheRivalRuns() {
    Trace a = forced(false);
    a.reply(a.b.status());
    assertThat(a.node.problem()).contains("The node b:6379 is in another group");
    a.run(999);
    assertThat(new Caller(a).call("CONSISTENCY ACCEPT-LOSS")).contains("is in another group");
    a.run(1);
    assertThat(new Caller(a).call("CONSISTENCY ACCEPT-LOSS")).isEqualTo("OK");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anEstablishedGroupOnlyWarnsEveryTenMinutes(boolean sameOrigin) {
    Trace a = new Trace().inGroup().lead();
    a.manager.origin = "x";
    a.b.inOtherGroup().with(LEADING).origin = sameOrigin ? "x" : "y";
    a.run(300);
    assertThat(a.timesLogged("keeps serving")).isEqualTo(sameOrigin ? 1 : 0);
    a.world.passMs(600_000 - 200);
    assertThat(isStopped(a)).isFalse();
    assertThat(a.timesLogged("keeps serving")).isEqualTo(sameOrigin ? 2 : 0);
  }

  @Test
  void aForkIsNoRivalOfItsOrigin() {
    Trace a = new Trace().inGroup().lead();
    a.node.acceptLoss(true);
    a.b.with(LEADING);
    a.run(100);
    assertThat(a.node.rivals.isRivalRunning()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReplacementThatThisNodeWillJoinIsNoRival(boolean accepted) {
    Trace a = new Trace().inGroup();
    a.b.inOtherGroup().at(FORCED_EPOCH, 10).with(REPLACEMENT, LEADING);
    a.manager.strangerId = accepted ? "" : a.b.id;
    assertThat(a.follow().node.rivals.isRivalRunning()).isEqualTo(!accepted);
  }

  @ParameterizedTest
  @CsvSource({"false, false, true", "true, false, false", "false, true, false"})
  void whereThePeersAreUnknownARequestShowsTheRival(
      boolean knowsAll, boolean givesWay, boolean stops) {
    Trace a = forced(true);
    a.manager.knowsAllPeers = knowsAll;
    a.b.without(LEADING).nodeId = "";
    assertThat(stopsOnCall(a)).isFalse();
    a.b.with(LEADING);
    if (givesWay) {
      a.b.with(GIVES_WAY);
    }
    assertThat(stopsOnCall(a)).isEqualTo(stops);
    assertThat(a.node.problem().startsWith("A former peer")).isEqualTo(stops);
  }

  @ParameterizedTest
  @CsvSource({"true, 86400, true", "true, 86401, false", "false, 0, false"})
  void aTrustedCallerWithAnotherListStopsAGroupOnItsFirstDay(
      boolean trusted, long ageSeconds, boolean stops) {
    Trace a = forced(false);
    a.manager.otherList = true;
    a.world.sleepMs(1_000 * ageSeconds);
    (trusted ? new Caller(a) : new Caller(a).asReplicaUser()).voter(a.b, "");
    assertThat(isStopped(a)).isEqualTo(stops);
    assertThat(a.timesLogged("keeps serving")).isEqualTo(stops ? 0 : 1);
  }

  @ParameterizedTest
  @CsvSource({"999, false", "1000, true"})
  void aGroupThatIsForcedBesideARunningOneIsDeliberate(long sinceCallMs, boolean stops) {
    Trace a = new Trace(new MemoryDisk()).inGroup().start(null, View.NONE);
    a.manager.otherList = true;
    a.b.with(REQUESTING);
    assertThat(stopsOnCall(a)).isFalse();
    a.run(sinceCallMs);
    a.node.acceptLoss(false);
    assertThat(stopsOnCall(a)).isEqualTo(stops);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCallerThatGivesWayGetsTwoSecondsIfItCanBeDialed(boolean dialed) {
    Trace a = forced(true);
    a.manager.otherList = true;
    a.manager.peers = dialed ? List.of(address("b")) : List.of();
    a.b.with(GIVES_WAY);
    for (int call = 0; call < 4; call++) {
      a.run(500);
      assertThat(stopsOnCall(a)).isEqualTo(!dialed);
    }
    a.run(500);
    assertThat(stopsOnCall(a)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"true, true, true", "false, true, false", "true, false, false"})
  void theFounderRecognizesItsPredecessorEvenAsARestartedReplica(
      boolean fromFile, boolean otherList, boolean stops) {
    Trace before = forced(fromFile);
    Trace a = new Trace(before.disk.copy()).inGroup();
    a.manager.otherList = otherList;
    a.b.up().with(LEADING);
    a.start("c", before.node.view());
    assertThat(isStopped(a)).isEqualTo(stops);
    assertThat(stopsOnCall(a)).isEqualTo(otherList);
  }
}
