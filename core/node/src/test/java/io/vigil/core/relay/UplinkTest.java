package io.vigil.core.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import io.vigil.core.node.TestClient;
import io.vigil.core.node.TestSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How a relay dials, watches and gives up its link. */
class UplinkTest extends RelayFixture {
  private void assertRedialAfter(long ms) {
    int dials = world.outgoing().size();
    world.outgoing().getLast().hangUp();
    relay.review();
    advanceMs(ms - 1);
    assertThat(world.outgoing()).hasSize(dials);
    advanceMs(1);
    assertThat(world.outgoing()).hasSize(dials + 1);
  }

  @Test
  void redialsBackOffUntilAWelcomeOrANewPrimary() {
    List<Long> welcomes = new ArrayList<>();
    relay.onWelcome(() -> welcomes.add(epoch));
    LongStream.of(5, 10, 20, 40, 80, 100, 100).forEach(this::assertRedialAfter);
    assertThat(world.logged()).containsExactly("Cannot forward to 127.0.0.1:7000: peer");
    welcome();
    assertRedialAfter(5);
    world.outgoing().getLast().hangUp();
    failOver();
    assertThat(greeting).isEqualTo(new Greeting("secret", 1, false, Frame.REVISION, null));
    assertThat(welcomes).containsExactly(1L, 2L);
  }

  @Test
  void aRefusalOrAFrameOutOfPlaceFailsTheLink() {
    send(Frame.WELCOME, 1, 0, 0, 0);
    assertThat(link.closedBecause()).endsWith("unexpected WELCOME");
    advanceMs(100);
    acceptLink();
    send(Frame.PONG, 0);
    assertThat(link.closedBecause()).endsWith("unexpected PONG");
    advanceMs(100);
    acceptLink();
    link.sendRaw("-TRYAGAIN later\r\n");
    assertThat(link.closedBecause()).isEqualTo("TRYAGAIN later");
  }

  @Test
  void anErrorReplyAtTheStartOfAReadIsNoRefusal() {
    TestSocket client = connect().send(GET);
    send(Frame.CREDIT, 99, 0); // Of a channel that has closed.
    FrameLog.encode(Frame.OUTPUT, FrameLog.numbers(1), "-ERR")
        .chars()
        .forEach(c -> link.sendRaw(Character.toString(c)));
    answer(client, "");
    assertThat(client.read()).isEqualTo("-ERR");
  }

  @Test
  void onePingAtATimeRenewsTheLeaseFromTheLastPong() {
    assertThat(frames().takeOnly(Frame.PING).number(1)).isEqualTo(timeoutMs * 3 / 4);
    advanceMs(500);
    assertThat(relay.replyDelayMs()).isEqualTo(500);
    send(Frame.PONG, generation, 40);
    assertThat(relay.replyDelayMs()).isZero();
    assertThat(frames().take(Frame.PING)).isEmpty();
    advanceMs(TICK_MS);
    FrameLog.Received ping = frames().takeOnly(Frame.PING);
    assertThat(ping.number(0)).isEqualTo(40);
    assertThat(ping.number(1)).isEqualTo((TICK_MS + timeoutMs) * 3 / 4);
    send(Frame.PONG, generation, 50, /* lapsed */ 1);
    assertThat(frames().takeOnly(Frame.PING).number(0)).isEqualTo(50);
    link.hangUp();
    advanceMs(70);
    assertThat(relay.replyDelayMs()).isEqualTo(70);
  }

  @ParameterizedTest
  @CsvSource({"0, 5000, 3000", "6000, 60000, 6000", "6000, 5000, 4000"})
  void silenceEndsTheLinkAndCountsTowardsTheClientTimeout(
      long toleratedByPrimaryMs, long clientTimeoutMs, long limitMs) {
    timeoutMs = clientTimeoutMs;
    send(Frame.PONG, generation, 0, 0, 0, toleratedByPrimaryMs);
    advanceMs(limitMs);
    assertThat(link.isClosed()).isFalse();
    assertThat(world.probes()).isNotEmpty();
    advanceMs(TICK_MS);
    assertThat(link.closedBecause()).isEqualTo("no reply");
    assertThat(relay.replyDelayMs()).isBetween(limitMs, limitMs + TICK_MS);
  }

  @Test
  void noTimeoutRunsWhileThePrimaryIsInASlowCommand() {
    primaryBusy = true;
    advanceMs(2 * timeoutMs);
    assertThat(link.isClosed()).isFalse();
    link.hangUp();
    advanceMs(2 * timeoutMs);
    assertThat(relay.hasTimedOut()).isFalse();
    primaryBusy = false;
    advanceMs(timeoutMs);
    assertThat(relay.hasTimedOut()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "true, false, 2000, 3000",
    "false, true, 2000, 3000",
    "false, false, 2000, 5000",
    "true, false, 6000, 5000"
  })
  void aNewPrimaryRestartsTheTimeoutUnlessSomeoneStillWaits(
      boolean hasClient, boolean processWaits, long outageMs, long leftMs) {
    if (hasClient) {
      connect(PLAIN);
    }
    awaitsWelcome = processWaits;
    losePrimary();
    advanceMs(outageMs);
    primary = new Address("127.0.0.1", 7001);
    relay.review();
    advanceMs(leftMs - 1);
    assertThat(relay.hasTimedOut()).isFalse();
    advanceMs(1);
    assertThat(relay.hasTimedOut()).isTrue();
  }

  @Test
  void aCommandOrATickFindsTheNextPrimary() {
    Address first = primary;
    losePrimary();
    primary = first;
    connect().send(GET);
    assertThat(world.outgoing()).hasSize(2);
    primary = new Address("127.0.0.1", 7001);
    advanceMs(TICK_MS);
    assertThat(world.outgoing().getLast().remoteAddress()).isEqualTo("127.0.0.1:7001");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyAProxyTakesTheIdleTimeoutFromThePrimary(boolean isNode) {
    node = isNode;
    send(Frame.PONG, generation, 0, 0, /* timeout */ 30);
    assertThat(sessions.settings().timeoutSeconds.get()).isEqualTo(isNode ? 0 : 30);
  }

  @Test
  void anotherShardSetsNoTimeoutAndItsMessagesStopLocalReadsUntilTheNextPing() {
    TestClient home = link;
    Relay sibling = relay.sibling(this);
    sibling.review();
    welcome();
    send(Frame.PONG, generation, 0, 0, /* timeout */ 30);
    assertThat(sessions.settings().timeoutSeconds.get()).isZero();
    sibling.delivered(1);
    sibling.stop();
    link = home;
    send(Frame.PONG, generation);
    assertThat(relay.readFloor().isReachedAt(1, 500)).isFalse();
    advanceMs(TICK_MS);
    assertThat(relay.readFloor().isReachedAt(1, 500)).isFalse();
    send(Frame.PONG, generation, 0, 0, 0, 0, /* offset */ 500);
    assertThat(relay.readFloor().isReachedAt(1, 500)).isTrue();
    assertThat(relay.readFloor().isReachedAt(1, 499)).isFalse();
  }

  @Test
  void thePrimaryHearsOfActivityThatItCannotSee() {
    TestSocket client = connect(PLAIN);
    client.send("INFO");
    advanceMs(3 * TICK_MS);
    assertThat(frames().takeTypes()).isEqualTo("ACTIVE");
  }

  @Test
  void aRollCallDescribesTheClientsThatThePrimaryDoesNotKnow() {
    connect(PLAIN).session().readOnly(true);
    TestSocket unopened = connect().send("PING");
    connect();
    connect(PLAIN).session().monitor(true);
    TestSocket leaving = connect().reads(false).send("PING");
    leaving.session().closeAfterReply("quit");
    advanceMs(40);
    send(Frame.ROLL_CALL);
    List<FrameLog.Received> reports = frames().take(Frame.CLIENT);
    assertThat(reports)
        .extracting(each -> each.number(0))
        .as("channel")
        .containsExactly(1L, 0L, 0L, 0L);
    assertThat(reports)
        .extracting(each -> each.number(3))
        .as("READONLY")
        .containsExactly(1L, 0L, 0L, 0L);
    assertThat(reports)
        .extracting(each -> each.after(4).remaining() > 10)
        .as("with an opening")
        .containsExactly(false, true, true, true);
    assertThat(frames().takeTypes()).isEqualTo("REPORTED");
    LongStream.of(0, unopened.session().id(), leaving.session().id())
        .forEach(id -> send(Frame.KILL, id));
    send(Frame.RESET_ACL_LOG);
    assertThat(unopened.closeReason()).isEqualTo("client kill");
    assertThat(leaving.closeReason()).isNull();
  }

  @Test
  void aGroupThatIsFormedAnewLowersTheReadFloor() {
    failOver();
    relay.delivered(900);
    epoch = 1;
    reconnect();
    send(Frame.PONG, generation, 0, 0, 0, 0, /* offset */ 5);
    assertThat(relay.readFloor().isReachedAt(1, 5)).isTrue();
  }
}
