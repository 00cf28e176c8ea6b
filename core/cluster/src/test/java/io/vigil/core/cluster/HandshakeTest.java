package io.vigil.core.cluster;

import static io.vigil.core.cluster.TestNet.TIMEOUT_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.cluster.TestNet.Member;
import io.vigil.core.cluster.bus.BusMessage.Type;
import io.vigil.core.cluster.gossip.ForgottenNodes;
import io.vigil.core.cluster.gossip.Handshakes;
import io.vigil.core.node.MemoryDisk;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** After CLUSTER MEET either both nodes know each other or neither does. */
final class HandshakeTest {
  private static final int LONG_MS = 5 * TIMEOUT_MS;

  private final TestNet net = new TestNet();
  private final Member caller = net.start();
  private final Member called = net.start();

  /** Each step: nodes dial on a tick, every 100 ms, and a message takes 1 ms. */
  static IntStream moments() {
    return IntStream.of(0, 100, 101, 102, 103, 104, 200, 201, 202, 203, 204);
  }

  private void assertJoined() {
    net.passMs(LONG_MS);
    assertThat(caller.cluster.map.nodes()).containsExactly(caller.self(), caller.view(called));
    assertThat(called.cluster.map.nodes()).containsExactly(called.self(), called.view(caller));
    long meets = caller.cluster.bus.sent(Type.MEET);
    net.passMs(LONG_MS);
    assertThat(caller.cluster.bus.sent(Type.MEET)).isEqualTo(meets);
  }

  private static void assertAlone(Member member) {
    assertThat(member.cluster.map.nodes()).containsExactly(member.self());
  }

  private void meetAndPause(Member paused, int afterMs) {
    caller.meet(called);
    net.passMs(afterMs);
    paused.pause();
    net.passMs(LONG_MS);
  }

  @ParameterizedTest
  @MethodSource("moments")
  void survivesAPauseOfTheCaller(int afterMs) {
    meetAndPause(caller, afterMs);
    caller.resume();
    assertJoined();
  }

  @ParameterizedTest
  @MethodSource("moments")
  void survivesAPauseOfTheCalledNode(int afterMs) {
    meetAndPause(called, afterMs);
    called.resume();
    assertJoined();
  }

  @Test
  void survivesALostMeet() {
    called.cluster.dropMessages(Type.MEET.ordinal());
    called.cluster.closeLinksOnDrop(true);
    caller.meet(called);
    net.passMs(LONG_MS);
    assertAlone(called);
    called.cluster.dropMessages(-1);
    assertJoined();
  }

  @Test
  void aSilentAddressIsGivenUp() {
    meetAndPause(called, 0);
    assertAlone(caller);
    net.passMs(Handshakes.LATE_REPLY_MS);
    assertThat(caller.openConnections()).isZero();
  }

  @Test
  void aNodeThatStartsAfterTheTimeoutIsNotMet() {
    meetAndPause(called, 0);
    called.stop();
    Member stranger = net.start(called.host, new MemoryDisk());
    net.passMs(LONG_MS);
    assertAlone(caller);
    assertAlone(stranger);
  }

  @Test
  void meetIsNotRepeatedToAStranger() {
    meetAndPause(caller, 104);
    called.stop();
    Member stranger = net.start(called.host, new MemoryDisk());
    caller.resume();
    net.passMs(LONG_MS);
    assertThat(caller.view(called)).isNotNull();
    assertThat(caller.view(stranger)).isNull();
    assertAlone(stranger);
  }

  @Test
  void resetCancelsAPendingHandshake() {
    meetAndPause(called, 0);
    caller.cluster.roles.reset(false);
    called.resume();
    net.passMs(LONG_MS);
    assertAlone(caller);
  }

  @Test
  void aLateReplyDoesNotUndoForget() {
    meetAndPause(called, 0);
    caller
        .cluster
        .membership
        .forgotten()
        .add(called.self().id(), caller.cluster.context.nowMs() + ForgottenNodes.STAY_AWAY_MS);
    called.resume();
    net.passMs(LONG_MS);
    assertAlone(caller);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void resetHoldsRightAfterTheHandshake(boolean ofCaller) {
    caller.meet(called);
    net.passMs(210);
    assertThat(called.view(caller)).isNotNull();
    Member leaving = ofCaller ? caller : called;
    leaving.cluster.roles.reset(false);
    net.passMs(LONG_MS);
    assertAlone(leaving);
  }

  @Test
  void forgetHoldsRightAfterTheHandshake() {
    caller.meet(called);
    net.passMs(210);
    called.cluster.membership.forgotten().remove(called.view(caller));
    net.passMs(2 * ForgottenNodes.STAY_AWAY_MS);
    assertAlone(called);
  }
}
