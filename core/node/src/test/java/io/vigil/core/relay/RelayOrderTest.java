package io.vigil.core.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Latin1;
import io.vigil.core.node.TestClient;
import io.vigil.core.node.TestSocket;
import io.vigil.core.session.BlockedReason;
import io.vigil.core.session.NoConnection;
import io.vigil.core.session.Session;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Local commands, refusals and a shutdown keep their places among the forwarded commands. */
class RelayOrderTest extends RelayFixture {
  private static final String LOCAL = "+local";
  private int drains;

  @ParameterizedTest
  @ValueSource(strings = {"INFO", "STRLEN k"})
  void aLocalCommandWaitsForAllEarlierReplies(String local) {
    TestSocket client = connect().send(GET, GET, local, INCR);
    checkpoint(client, length(GET), 0, null, "1 ");
    assertThat(takeInput()).isEqualTo(TestSocket.encode(GET, GET));
    assertThat(client.session().input().isReadingPaused()).isFalse();
    answer(client, "2 ");
    assertThat(client.read()).isEqualTo("1 2 " + LOCAL);
    assertThat(takeInput()).isEqualTo(TestSocket.encode(INCR));
    assertThat(relay.forwardedCommands()).isEqualTo(3);
  }

  @Test
  void aLocalCommandWaitsForTheRestOfAPush() {
    TestSocket client = connect(PLAIN);
    output(client, "pu");
    assertThat(client.call("INFO")).isEmpty();
    answer(client, "sh ");
    assertThat(client.read()).isEqualTo("push " + LOCAL);
  }

  @Test
  void stateOnThePrimaryTakesLocalCommandsThere() {
    assertThat(connect(state(ConnectionState.WATCHING)).call("INFO", "STRLEN k")).isEqualTo(LOCAL);
    assertThat(takeInput()).contains("STRLEN");
    assertThat(connect(state(ConnectionState.RESP3, "a")).call("INFO", "STRLEN k"))
        .isEqualTo(LOCAL);
    assertThat(connect(state(0, "a")).call("INFO")).isEmpty();
    assertThat(connect(state(ConnectionState.IN_TRANSACTION)).call("INFO")).isEmpty();
  }

  @Test
  void aLocalCommandUsesUpClientReplySkip() {
    TestSocket client = connect(state(ConnectionState.REPLY_SKIP));
    assertThat(client.call("INFO")).isEmpty();
    assertThat(takeInput()).contains(Relay.REFUSED);
    assertThat(localCommands).isEqualTo(1);
    checkpoint(client, channel(client).input().end(), 0, PLAIN, "");
    assertThat(client.call("INFO")).isEqualTo(LOCAL);
  }

  @Test
  void probesAndHandshakesAreAnsweredHereWhileThereIsNoPrimary() {
    TestSocket client = connect();
    assertThat(client.call("PING", "TIME", "PING")).isEqualTo(LOCAL);
    assertThat(takeInput()).isEqualTo(TestSocket.encode("TIME", "PING"));
    answer(client, "");
    assertThat(client.call("PING")).isEmpty();
    answer(client, "");
    link.hangUp();
    assertThat(client.call("PING", "TIME")).isEqualTo(LOCAL + " " + LOCAL);
    losePrimary();
    assertThat(client.call("PING", "TIME")).isEqualTo(LOCAL + " " + LOCAL);
  }

  @Test
  void diagnosticsTravelAlone() {
    TestSocket client = connect().send(GET, "SLOWLOG LEN", "SLOWLOG GET", INCR);
    assertThat(takeInput()).isEqualTo(TestSocket.encode(GET));
    answer(client, "");
    advanceMs(TICK_MS);
    assertThat(takeInput()).isEqualTo(TestSocket.encode("SLOWLOG LEN", "SLOWLOG GET"));
    answer(client, "");
    assertThat(takeInput()).isEqualTo(TestSocket.encode(INCR));
  }

  @Test
  void aDiagnosticThatLosesItsPrimaryIsRoutedAgain() {
    TestSocket client = connect().send("SLOWLOG LEN", INCR);
    TestSocket watching = connect(state(ConnectionState.WATCHING)).send("SLOWLOG GET");
    losePrimary();
    advanceMs(TICK_MS);
    assertThat(client.read()).isEqualTo(LOCAL);
    assertThat(watching.read()).isEmpty();
    failOver();
    assertThat(takeInput()).isEqualTo(TestSocket.encode("SLOWLOG GET", INCR));
  }

  @Test
  void aProtocolErrorFollowsTheEarlierReplies() {
    assertThat(connect().write("*x\r\n").read()).startsWith("-ERR Protocol");
    assertThat(connect(state(ConnectionState.WATCHING)).write("*x\r\n").read())
        .startsWith("-ERR Protocol");
    TestSocket client = connect().send(GET).write("*x\r\n");
    assertThat(takeInput()).containsSubsequence("GET", Relay.REFUSED, "ERR Protocol", "close");
    assertThat(client.call(INCR) + takeInput()).isEmpty();
  }

  @Test
  void aRefusalReachesThePrimaryIfItMustFailATransaction() {
    assertThat(relay.refuses(connect(PLAIN).session(), "ERR no", false)).isFalse();
    TestSocket client = connect(state(ConnectionState.IN_TRANSACTION));
    assertThat(relay.refuses(client.session(), null, false)).isTrue();
    client.send("EXEC");
    assertThat(takeInput())
        .isEqualTo(TestClient.encode(Relay.REFUSED, "", "") + TestSocket.encode("EXEC"));
  }

  @Test
  void aSpooledReplyIsNoWrite() {
    assertThat(channel(connect().write(TestClient.encode(Relay.SPOOL, "x"))).hasUnansweredWrite())
        .isFalse();
    assertThat(channel(connect().write(TestClient.encode(Relay.SPOOL))).hasUnansweredWrite())
        .isTrue();
    assertThat(channel(connect().send("INCRBYFLOAT k")).hasUnansweredWrite()).isTrue();
  }

  private boolean offer(TestSocket client, String command, int writesLength) {
    boolean taken =
        relay.offer(
            client.session(),
            Latin1.bytes(TestSocket.encode(command)),
            0,
            length(command),
            writesLength,
            1);
    relay.endOffers(client.session());
    return taken;
  }

  @Test
  void aRoutersCommandsSkipTheParserUnlessTheyWouldOvertakeOrOverflow() {
    TestSocket client = connect(PLAIN);
    advanceMs(10);
    assertThat(offer(client, GET, 0) && offer(client, GET, 0)).isTrue();
    assertThat(channel(client).hasUnansweredWrite()).isFalse();
    assertThat(offer(client, INCR, length(INCR))).isTrue();
    assertThat(channel(client).hasUnansweredWrite()).isTrue();
    assertThat(takeInput()).isEqualTo(TestSocket.encode(GET, GET, INCR));
    assertThat(client.session().lastInteractionMs()).isEqualTo(world.monotonicMs());
    assertThat(
            List.of(
                connect(),
                connect().send(GET, "INFO"),
                connect(PLAIN).write("*1"),
                connect().send(set(Frame.INPUT_WINDOW_BYTES))))
        .noneMatch(each -> offer(each, GET, 0));
    leaveSlack(-1);
    assertThat(offer(client, GET, 0)).isFalse();
  }

  private void drain(TestSocket... clients) {
    Drain.start(
        world.env(null),
        Stream.of(clients).map(TestSocket::session).toList(),
        2_000,
        () -> drains++);
    advanceMs(20);
  }

  @Test
  void aDrainAnswersWhatHasBeenReadAndIgnoresTheRest() {
    TestSocket idle = connect();
    TestSocket busy = connect().send(INCR);
    TestSocket blocked = connect();
    TestSocket waiting = connect();
    blocked.session().block(BlockedReason.KEYS, 0, null);
    waiting.session().block(BlockedReason.WAIT, 0, null);
    drain(idle, busy, blocked, waiting);
    assertThat(List.of(idle, blocked, waiting))
        .allMatch(each -> each.lingers() && "shutdown".equals(each.closeReason()));
    assertThat(frames().takeOnly(Frame.FINISH).after(1).remaining()).as("no deadline").isZero();
    busy.send(GET);
    advanceMs(1_500);
    failOver();
    assertThat(frames().take(Frame.FINISH)).hasSize(1);
    assertThat(takeInput()).isEqualTo(TestSocket.encode(INCR));
    assertThat(drains).isZero();
    answer(busy, ":1");
    advanceMs(10);
    advanceMs(10);
    assertThat(busy.read()).isEqualTo(":1");
    assertThat(drains).isEqualTo(1);
    assertThat(world.logged()).isEmpty();
  }

  @Test
  void aDrainWaitsForBusyClientsUntilItsTimeout() {
    TestSocket postponed = connect();
    postponed.session().input().suspend(null, false);
    TestSocket[] clients = {postponed, connect().send(INCR), connect().reads(false).send("PING")};
    losePrimary();
    drain(clients);
    advanceMs(1_979);
    assertThat(clients)
        .noneMatch(each -> each.session().isClosingAfterReply() || each.session().isClosing());
    advanceMs(1);
    assertThat(clients[1].read()).isEqualTo(inDoubt("shutdown"));
    advanceMs(10);
    assertThat(drains).isEqualTo(1);
    assertThat(world.logged())
        .filteredOn(line -> line.endsWith("the drain has timed out"))
        .hasSize(3);
  }

  @Test
  void aDrainClosesALingeringClientAfterASecondOfSilence() {
    Session pooled = sessions.open(new NoConnection());
    Session slow = sessions.open(new NoConnection());
    Session busy = sessions.open(new NoConnection());
    slow.reply().ok();
    slow.closeAfterReply("quit");
    busy.input().suspend(null, false);
    Drain.start(world.env(null), List.of(pooled, slow, busy), 9_000, () -> drains++);
    advanceMs(999);
    assertThat(pooled.isClosing()).isFalse();
    advanceMs(1);
    assertThat(pooled.isClosing()).isTrue();
    slow.connection().output().consume(5);
    busy.unblock();
    advanceMs(999);
    assertThat(List.of(slow, busy)).noneMatch(Session::isClosing);
    advanceMs(1);
    assertThat(drains).isEqualTo(1);
  }
}
