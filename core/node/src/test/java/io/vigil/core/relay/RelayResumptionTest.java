package io.vigil.core.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.ByteString;
import io.vigil.core.base.Latin1;
import io.vigil.core.node.TestSocket;
import io.vigil.core.session.NoConnection;
import io.vigil.core.session.Session;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a relay sends to the next primary, and when it closes the client instead. */
class RelayResumptionTest extends RelayFixture {

  @Test
  void theNextPrimaryContinuesFromTheLastCheckpoint() {
    TestSocket client = connect().send(GET, "MULTI", INCR, "EXEC");
    assertThat(takeOpening().presumed()).isTrue();
    ConnectionState queueing = state(ConnectionState.IN_TRANSACTION | ConnectionState.RESP3);
    checkpoint(client, length(GET, "MULTI"), length("MULTI"), queueing, "first");
    output(client, "lost");
    assertThat(client.read()).isEqualTo("first");
    assertThat(client.session().protocol()).isEqualTo(3);
    failOver();
    assertThat(takeOpening())
        .isEqualTo(
            new Opening(
                Greeting.firstClientId(Greeting.idOf("secret")),
                client.remoteAddress(),
                client.localAddress(),
                queueing,
                false,
                null,
                length(GET),
                length(GET, "MULTI"),
                "first".length(),
                Wait.NONE,
                0));
    assertThat(takeInput()).isEqualTo(TestSocket.encode("MULTI", INCR, "EXEC"));
    output(client, "sec");
    answer(client, "ond");
    assertThat(client.read()).isEqualTo("second");
    assertThat(channel(client).input().size()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "INCR k, 0, false, true",
    "INCR k, 1, true, true",
    "INCR k, 1, false, false",
    "GET k, 1, false, true",
    "MIGRATE h, 0, true, false"
  })
  void aWriteIsResentOnlyIfTheGroupWouldRememberIt(
      String command, long nextGeneration, boolean remembersRelay, boolean resent) {
    TestSocket client = connect().send(command);
    TestSocket answered = connect().send(command);
    answer(answered, "");
    answered.send(GET);
    TestSocket unsent = connect(PLAIN);
    losePrimary();
    unsent.send(command);
    generation = nextGeneration;
    hasReplies = remembersRelay;
    failOver();
    assertThat(client.read()).isEqualTo(resent ? "" : inDoubt(UNKNOWN_OUTCOME));
    assertThat(takeInput())
        .isEqualTo(
            resent ? TestSocket.encode(command, GET, command) : TestSocket.encode(GET, command));
    assertThat(relay.forwardedClients()).isEqualTo(3);
  }

  @Test
  void theExpiryOfAnotherRelayCostsNoClient() {
    TestSocket client = connect().send(INCR);
    send(Frame.PONG, ++generation);
    failOver();
    assertThat(client.closeReason()).isNull();
    assertThat(client.read()).isEmpty();
  }

  @Test
  void aCommandReachesThreePrimariesHoweverOftenTheLinkBreaks() {
    TestSocket client = connect().send(INCR);
    reconnect();
    failOver();
    failOver();
    reconnect();
    checkpoint(client, 0, 0, null, "a push is no progress");
    assertThat(takeInput()).isEqualTo(TestSocket.encode(INCR));
    failOver();
    assertThat(client.read()).contains(inDoubt("3 primaries"));
    assertThat(takeInput()).isEmpty();
  }

  @Test
  void eachCommandHasItsOwnCountOfPrimaries() {
    node = true;
    TestSocket blocked = connect().send("BLPOP k 0");
    TestSocket pipelining = connect().send(INCR, INCR);
    TestSocket queueing = connect().send("MULTI");
    failOver();
    failOver();
    send(Frame.WAITING, 1);
    checkpoint(pipelining, length(INCR), 0, null, "");
    checkpoint(queueing, length("MULTI"), length("MULTI"), null, "");
    failOver();
    failOver();
    assertThat(pipelining.closeReason()).isNull();
    queueing.send("EXEC");
    failOver();
    assertThat(pipelining.closeReason()).startsWith("3 primaries");
    assertThat(blocked.closeReason()).isNull();
    failOver();
    assertThat(queueing.closeReason()).isNull();
  }

  @ParameterizedTest
  @CsvSource({"1, true, true", "15, false, false", "16, false, true"})
  void aCommandThatHasStoppedItsPrimaryIsNotResent(int reports, boolean certain, boolean closed) {
    TestSocket client = connect().send(INCR);

    checkpoint(client, 0, 0, FrameLog.state("app", 0), "");
    client.session().name(certain ? ByteString.of("job") : null);
    for (int i = 0; i < reports; i++) {
      send(Frame.RUNNING, 1, length(INCR), certain ? 1 : 0);
    }
    failOver();
    assertThat(client.read()).isEqualTo(closed ? inDoubt(Suspicion.OBJECTION) : "");
    assertThat(world.logged())
        .filteredOn(line -> line.contains((certain ? "name=job" : "name=") + " user=app"))
        .hasSize(closed ? 1 : 0);
  }

  @Test
  void aBlockedCommandKeepsItsWaitingTimeAndResolvedIds() {
    TestSocket client = connect().send("XREAD BLOCK 0 STREAMS s $");
    send(Frame.WAITING, FrameLog.numbers(1).text("resolved"), "");
    advanceMs(300);
    send(Frame.WAITING, 1);
    advanceMs(100);
    assertThat(channel(client).transitBytes()).isZero();
    failOver();
    assertThat(takeOpening().blocked()).isEqualTo(new Wait(400, ByteString.of("resolved")));
    answer(client, "");
    failOver();
    assertThat(takeOpening().blocked()).isEqualTo(Wait.NONE);
  }

  @Test
  void stateThatCannotMoveClosesItsClient() {
    TestSocket client = connect(state(ConnectionState.INCOMPLETE));
    failOver();
    assertThat(client.closeReason()).contains("cannot be moved");
    assertThat(client.session().attachment()).isNull();
    assertThat(world.logged()).singleElement().asString().startsWith("Closing the relayed client");
  }

  @Test
  void clientsThatListenAreExemptFromTheIdleTimeout() {
    node = true;
    TestSocket reader = connect().send("XREAD");
    send(Frame.WAITING, FrameLog.numbers(1).text("resolved"), "");
    List<TestSocket> listeners =
        List.of(reader, connect(state(0, "a")), connect(state(ConnectionState.MONITOR)));
    TestSocket plain = connect(PLAIN);
    assertThat(listeners).allMatch(each -> channel(each).isExemptFromTimeout());
    assertThat(channel(plain).isExemptFromTimeout()).isFalse();
  }

  @Test
  void aLossOfWritesClosesOnlyTheClientsOfEarlierEpochs() {
    List<Long> losses = new ArrayList<>();
    relay.onLoss(() -> losses.add(epoch));
    TestSocket earlier = connect(PLAIN);
    TestSocket silent = connect();
    losePrimary();
    TestSocket waiting = connect().send(INCR);
    lossEpoch = 2;
    failOver();
    failOver();
    relay.closeOutdated(0);
    assertThat(earlier.closeReason()).isEqualTo(Relay.DATA_LOST);
    assertThat(List.of(silent, waiting)).allMatch(each -> each.closeReason() == null);
    assertThat(losses).containsExactly(2L);
  }

  @Test
  void aClientOfTheDeposedPrimaryIsOpenedAtOnceOnlyIfItHasState() {
    relay.takeOver(connect().session(), 1, PLAIN, new byte[0], Wait.NONE, 0, new Attempts());
    assertThat(frames().takeTypes()).isEmpty();
    TestSocket client = connect();
    Wait blocked = new Wait(70, ByteString.of("resolved"));
    relay.takeOver(
        client.session(),
        1,
        state(ConnectionState.IN_TRANSACTION | ConnectionState.RESP3),
        Latin1.bytes("MULTI\n"),
        blocked,
        55,
        new Attempts());
    assertThat(takeOpening())
        .extracting(Opening::keepFrom, Opening::done, Opening::blocked, Opening::messagesFrom)
        .containsExactly(0L, 6L, blocked, 55L);
    assertThat(takeInput()).isEqualTo("MULTI\n");
    assertThat(client.session().protocol()).isEqualTo(3);
    relay.takeOver(
        connect().session(),
        1,
        state(ConnectionState.WATCHING),
        new byte[0],
        Wait.NONE,
        0,
        new Attempts());
    assertThat(takeOpening().blocked()).isEqualTo(Wait.NONE);
  }

  @Test
  void aPasswordIsKeptOnlyUntilAPrimaryHasCheckedIt() {
    TestSocket client = connect();
    relay.begin(client.session(), state(ConnectionState.RESP3), "pw");
    assertThat(client.session().protocol()).isEqualTo(3);
    client.send(GET);
    assertThat(takeOpening())
        .extracting(Opening::password, Opening::presumed)
        .containsExactly("pw", false);
    answer(client, "");
    failOver();
    assertThat(takeOpening().password()).isNull();
    TestSocket anonymous = connect();
    relay.begin(anonymous.session(), PLAIN, null);
    anonymous.send(GET);
    assertThat(takeOpening().presumed()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"9, 4", "21, 0", "10, 6"})
  void aCheckpointThatGoesBackOrBeyondTheInputFailsTheLink(long done, long transactionBytes) {
    TestSocket client = connect().send(GET);
    checkpoint(client, 10, 5, null, "");
    checkpoint(client, done, transactionBytes, null, "x");
    assertThat(link.closedBecause()).contains("outside the input");
    assertThat(client.read()).isEmpty();
    assertThat(client.closeReason()).isNull();
  }

  // ---- without a primary

  @Test
  void afterTheTimeoutANodeAnswersItsClientsAndClosesThem() {
    giveErrors();
    node = true;
    TestSocket writer = connect().send(INCR);
    TestSocket reader = connect().send(GET, GET);
    TestSocket idle = connect(PLAIN);
    TestSocket watching = connect(state(ConnectionState.WATCHING));
    TestSocket silent = connect(state(ConnectionState.REPLY_OFF)).send(GET);
    losePrimary();
    TestSocket late = connect().send(INCR);
    advanceMs(timeoutMs - 1);
    assertThat(relay.forwardedClients()).isEqualTo(6);
    advanceMs(1);
    String error = "-MASTERDOWN No primary: no majority";
    assertThat(reader.read()).isEqualTo(error + " " + error);
    assertThat(late.read()).isEqualTo(error);
    assertThat(silent.read() + watching.read()).isEmpty();
    assertThat(writer.read()).isEqualTo(inDoubt(CloseCode.REFUSED.text));
    assertThat(List.of(writer, reader, late, watching, silent))
        .extracting(TestSocket::closeReason)
        .containsOnly(CloseCode.REFUSED.text);
    assertThat(idle.call(INCR)).isEqualTo(error);
    failOver();
    assertThat(greeting.epoch()).as("the group may have been formed anew").isZero();
  }

  @Test
  void aWriterIsKeptForAsLongAsThePrimaryWasPromised() {
    giveErrors();
    node = true;
    TestSocket writer = connect().send(INCR);
    TestSocket reader = connect().send(GET);
    long promisedMs = timeoutMs;
    timeoutMs = 500;
    link.hangUp();
    advanceMs(timeoutMs);
    assertThat(reader.read())
        .isEqualTo("-MASTERDOWN No primary: 127.0.0.1:7000 does not serve: peer");
    advanceMs(promisedMs - timeoutMs - 1);
    assertThat(writer.closeReason()).isNull();
    acceptLink();
    assertThat(greeting.epoch()).isEqualTo(1);
    advanceMs(1);
    assertThat(writer.read()).isEqualTo(inDoubt(CloseCode.REFUSED.text));
  }

  @Test
  void aWaitingWriteIsNotSentToAGroupThatWasFormedAnew() {
    silent = true;
    failOver();
    TestSocket writer = connect().send(INCR);
    advanceMs(3 * timeoutMs);
    assertThat(writer.read()).isEmpty();
    epoch = 0;
    failOver();
    assertThat(writer.read()).isEqualTo(inDoubt(Relay.DATA_LOST));
    assertThat(takeInput()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"0, ''", "1, -INDOUBT.* -MASTERDOWN.*", "2, -INDOUBT.* -INDOUBT.*"})
  void aClientThatThePrimaryClosesGetsErrorsOnlyIfAWriteMayHaveRun(long ran, String replies) {
    TestSocket client = connect().send(INCR, INCR);
    send(Frame.CLOSED, FrameLog.numbers(1).text("killed").number(ran * length(INCR)), "");
    assertThat(client.read()).matches(replies);
    assertThat(client.closeReason()).isEqualTo("killed");
  }

  // ---- clients that leave

  @ParameterizedTest
  @CsvSource({"1000, true", "1001, false"})
  void theCommandOfAClientThatHasLeftMayStartForASecond(long outageMs, boolean runs) {
    losePrimary();
    connect().send(INCR).hangUp();
    advanceMs(outageMs);
    failOver();
    assertThat(frames().takeTypes()).isEqualTo(runs ? "OPEN FINISH INPUT CLOSE" : "");
    assertThat(relay.channels()).isEmpty();
    assertThat(world.logged()).isEmpty();
  }

  @Test
  void aClientThatHasLeftIsForgottenOnceNothingCanBeSent() {
    connect(PLAIN).hangUp();
    assertThat(frames().takeTypes()).isEqualTo("FINISH CLOSE");
    TestSocket sent = connect().send(INCR);
    losePrimary();
    sent.hangUp();
    assertThat(relay.channels()).isEmpty();
    connect().send(INCR).hangUp();
    advanceMs(1_000);
    assertThat(relay.channels()).hasSize(1);
    advanceMs(TICK_MS);
    assertThat(relay.channels()).isEmpty();
  }

  @Test
  void aHalfClosedClientStillGetsItsReplies() {
    send(Frame.PONG, generation, 7_000);
    advanceMs(100);
    TestSocket client = connect().send(INCR);
    client.shutdownOutput();
    assertThat(frames().takeOnly(Frame.FINISH).number(1))
        .as("a second later, on the link's clock")
        .isEqualTo(8_100);
    advanceMs(2_000);
    answer(client, ":1");
    assertThat(client.read()).isEqualTo(":1");
    assertThat(client.closeReason()).isNotNull();
    assertThat(frames().take(Frame.FINISH)).isEmpty();
  }

  @Test
  void aBlockedCommandIsNotResentForAClientThatMayHaveLeft() {
    TestSocket client = connect().send("BLPOP k 0");
    send(Frame.WAITING, 1);
    losePrimary();
    client.shutdownOutput();
    failOver();
    assertThat(client.closeReason()).isEqualTo(Channel.ABANDONED);
  }

  @ParameterizedTest
  @CsvSource({
    "1000, false, 0, true",
    "1001, false, 0, false",
    "1000, true, 0, true",
    "1001, true, 250, false",
    "1001, true, 251, true"
  })
  void inputThatWasReadJustAfterAStallIsOfUnknownAge(
      long stallMs, boolean ticked, long laterMs, boolean mayStart) {
    world.passMs(stallMs);
    if (ticked) {
      advanceMs(laterMs);
    }
    assertThat(relay.startDeadlineMs(connect().session()) > world.monotonicMs())
        .isEqualTo(mayStart);
  }

  // ---- promises to a router

  private static final class Lane extends NoConnection implements CloseCode.Receiver {
    CloseCode promise;

    @Override
    public void closes(CloseCode value) {
      promise = value;
    }
  }

  private Session lane(String command) {
    Session session = sessions.open(new Lane());
    session.received(Latin1.bytes(TestSocket.encode(command)), 0, length(command));
    return session;
  }

  private static CloseCode promiseTo(Session lane) {
    assertThat(lane.isClosingAfterReply()).isTrue();
    lane.close("done");
    return ((Lane) lane.connection()).promise;
  }

  @Test
  void thePrimarysPromiseIsPassedOnOnlyWithAllOutput() {
    List<Session> lanes = List.of(lane(INCR), lane(INCR), lane(INCR), lane(INCR));
    send(Frame.OUTPUT, FrameLog.numbers(2), "part");
    lanes.get(2).closeAfterReply("quit");
    for (int number = 1; number <= 4; number++) {
      send(
          Frame.CLOSED,
          FrameLog.numbers(number)
              .text("any words")
              .number(0)
              .number((number == 4 ? CloseCode.OTHER : CloseCode.MOVED).ordinal()),
          "");
    }
    assertThat(lanes.stream().map(RelayResumptionTest::promiseTo))
        .containsExactly(CloseCode.MOVED, null, null, null);
  }

  @Test
  void aRouterMayResendWhatTheRelayHasNeitherSentNorAnswered() {
    giveErrors();
    node = true;
    Session sent = lane(INCR);
    losePrimary();
    Session withdrawn = lane(INCR);
    relay.channels().forEach(Channel::withdraw);
    assertThat(promiseTo(withdrawn)).isEqualTo(CloseCode.MOVED);
    Session refused = lane(INCR);
    advanceMs(timeoutMs);
    assertThat(promiseTo(refused)).isEqualTo(CloseCode.REFUSED);
    assertThat(sent.pushWriter().errors()).isOne();
    assertThat(promiseTo(sent)).isEqualTo(CloseCode.REFUSED);
  }
}
