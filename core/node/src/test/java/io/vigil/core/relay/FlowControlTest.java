package io.vigil.core.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.node.TestSocket;
import io.vigil.core.session.RequestStream;
import io.vigil.core.session.Session;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a relay buffers in each direction, and what it gives up when memory is short. */
class FlowControlTest extends RelayFixture {
  private static final int WINDOW = Frame.INPUT_WINDOW_BYTES;
  private static final String SET = set(4 * KIB);

  private long takeOutputLimit() {
    return frames().take(Frame.INPUT).getLast().number(3);
  }

  /** Takes the first channel's input until none comes, without answering it. */
  private long takeAll() {
    long taken = 0;
    for (int bytes = takeInput().length(); bytes > 0; bytes = takeInput().length()) {
      taken += bytes;
      send(Frame.CREDIT, 1, taken);
    }
    return taken;
  }

  @Test
  void aPipelineAdvancesByOneWindowOfUnansweredCommands() {
    TestSocket client = connect().send(times(100, SET));
    assertThat(takeAll()).isEqualTo(WINDOW);
    assertThat(client.unsentBytes()).isPositive();
    assertThat(channel(client).transitBytes()).isEqualTo(WINDOW);
    checkpoint(client, length(SET), 0, null, "");
    assertThat(takeInput()).isEqualTo(TestSocket.encode(SET));
  }

  @Test
  void memoryPressureShrinksTheWindowUntilItEnds() {
    leaveSlack(-MIB);
    connect().send(times(5, SET));
    assertThat(takeInput()).hasSize(FlowControl.MIN_WINDOW_BYTES);
    losePrimary();
    leaveSlack(MIB);
    advanceMs(TICK_MS);
    assertThat(relay.channels().getFirst().input().size()).isEqualTo(5 * length(SET));
  }

  @Test
  void aCongestedRelayTakesOneCommandPerClient() {
    connect().send(set(600 * KIB));
    leaveSlack(-MIB);
    takeInput();
    connect().send(GET, GET);
    assertThat(takeInput()).isEqualTo(TestSocket.encode(GET));
  }

  @Test
  void channelsShareTheLinksWindowButEachMaySendALittle() {
    TestSocket first = connect().send(set(WINDOW));
    assertThat(takeInput().length()).isEqualTo(WINDOW);
    TestSocket second = connect().send(set(64 * KIB));
    assertThat(takeInput().length()).isEqualTo(Frame.MIN_INPUT_WINDOW_BYTES);
    send(Frame.CREDIT, 2, 2 * KIB, /* reserved */ 10 * KIB);
    assertThat(takeInput().length()).isEqualTo(10 * KIB);
    first.hangUp();
    second.send(GET);
    assertThat(takeInput().length()).isEqualTo(52 * KIB + length(GET));
    connect().send(set(WINDOW));
    int sent = takeInput().length();
    send(Frame.PONG, generation, 0, 0, 0, 0, 0, /* window */ MIB);
    assertThat(takeInput().length()).isPositive().isEqualTo(WINDOW - sent);
  }

  @Test
  void channelsWaitInTurnWhileTheLinkIsFull() {
    send(Frame.PONG, generation);
    link.stopReading();
    for (int i = 0; i < 3; i++) {
      connect().send(set(WINDOW)).hangUp();
    }
    assertThat(link.output().pendingBytes()).isLessThan(Frame.BACKLOG_BYTES + Frame.CHUNK_BYTES);
    link.startReading();
    assertThat(takeInput().length()).isEqualTo(3 * WINDOW);
    assertThat(frames().take(Frame.CLOSE))
        .extracting(each -> each.number(0))
        .containsExactly(1L, 2L, 3L);
  }

  @Test
  void anEvictedClientsUnsentCommandsAreDropped() {
    TestSocket client = connect().send(set(2 * WINDOW));
    output(client, "x".repeat(WINDOW));
    channel(client).discard();
    assertThat(relay.channels()).isEmpty();
    assertThat(channel(client).heapBytes()).isLessThan(KIB);
  }

  @Test
  void littleOutputIsAcknowledgedOnlyAtTheNextTick() {
    TestSocket client = connect(PLAIN).send(INCR);
    takeInput();
    checkpoint(client, length(GET), 0, null, "x".repeat(Frame.ACKNOWLEDGED_BYTES - 1));
    assertThat(frames().takeTypes()).isEmpty();
    checkpoint(client, length(GET), 0, null, "x");
    assertThat(frames().takeOnly(Frame.INPUT).number(2)).isEqualTo(Frame.ACKNOWLEDGED_BYTES);
    answer(client, "x");
    advanceMs(2 * TICK_MS);
    assertThat(frames().takeOnly(Frame.INPUT).number(2)).isEqualTo(Frame.ACKNOWLEDGED_BYTES + 1);
  }

  @Test
  void longRepliesInTurnCostNoFramesBesideTheirCommands() {
    TestSocket client = connect(PLAIN);
    int bytes = relay.outputWindow() / 4;
    for (int i = 0; i < 8; i++) {
      client.send(GET);
      var input = frames().takeOnly(Frame.INPUT);
      assertThat(input.number(2)).as("acknowledged").isEqualTo((long) i * bytes);
      assertThat(input.number(3)).as("limit").isEqualTo((long) (i + 4) * bytes);
      answer(client, "x".repeat(bytes));
      assertThat(frames().takeTypes()).isEmpty();
    }
  }

  @Test
  void aSlowReadersOutputStaysOnThePrimary() {
    int window = 64 * KIB;
    leaveSlack(64L * window);
    failOver();
    TestSocket client = connect().reads(false).send(GET);
    assertThat(takeOutputLimit()).isEqualTo(window);
    assertThat(channel(client).isExemptFromTimeout()).isTrue();
    for (int expected : new int[] {1, 2, 2, 2}) {
      checkpoint(client, 0, 0, null, "x".repeat(window / 2));
      assertThat(takeOutputLimit()).isEqualTo((long) expected * window);
    }
    assertThat(channel(client).isExemptFromTimeout()).isFalse();
    assertThat(channel(client).transitBytes()).isZero();
    client.reads(true);
    assertThat(takeOutputLimit()).isEqualTo(3L * window);
  }

  @Test
  void aLongReplyDoesNotCrawlUnderMemoryPressure() {
    leaveFree(2 * MIB);
    advanceMs(TICK_MS);
    TestSocket client = connect().send(GET);
    assertThat(takeOutputLimit()).isEqualTo(Relay.MIN_OUTPUT_WINDOW);
    output(client, "x".repeat(4 * KIB));
    advanceMs(TICK_MS);
    output(client, "x".repeat(4 * KIB));
    assertThat(takeOutputLimit()).isBetween(100L * KIB, 140L * KIB);
  }

  @Test
  void aClientThatWritesBeforeItReadsGetsMoreInThreeSteps() {
    leaveSlack(2 * MIB);
    advanceMs(TICK_MS);
    TestSocket client = connect().reads(false).send(times(100, SET));
    takeInput();
    checkpoint(client, 0, 0, null, "x".repeat(64 * KIB));
    assertThat(takeOutputLimit()).as("its replies are buffered").isBetween(65L * KIB, 96L * KIB);
    assertThat(channel(client).input().size()).isEqualTo(WINDOW);
    assertThat(channel(client).isExemptFromTimeout()).isTrue();
    checkpoint(client, 0, 0, null, "x".repeat(192 * KIB));
    assertThat(takeOutputLimit()).isLessThanOrEqualTo(96 * KIB);
    assertThat(channel(client).isExemptFromTimeout()).isFalse();
    assertThat(channel(client).input().size()).isEqualTo(WINDOW + FlowControl.MIN_WINDOW_BYTES);
    send(Frame.CREDIT, 1, WINDOW);
    client.send(times(28, SET));
    assertThat(takeInput().length()).as("its commands pass the window").isEqualTo(WINDOW);
    assertThat(channel(client).unanswered.hasGap()).isFalse();
    client.send(SET);
    failOver();
    advanceMs(1_000);
    assertThat(client.reads(true).closeReason()).endsWith("a large pipeline");
    assertThat(client.read()).contains(inDoubt("its primary was lost"));
  }

  @ParameterizedTest
  @CsvSource({"512, 100, true", "513, 100, false", "600, 1800, true", "600, 1799, false"})
  void aTransactionIsKeptUpToTwoWindowsOrAThirdOfTheSlack(int sizeKib, int slackKib, boolean kept) {
    TestSocket client = connect().send(set(sizeKib * KIB));
    long bytes = takeAll();
    leaveSlack((long) slackKib * KIB);
    checkpoint(client, bytes, bytes, state(ConnectionState.IN_TRANSACTION), "");
    failOver();
    assertThat(client.closeReason() == null).isEqualTo(kept);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aClientThatCanNeitherWriteNorReadIsEvictedOnlyUnderPressure(boolean pressure) {
    primaryBusy = true;
    TestSocket stalled = connect().reads(false).send(times(70, SET));
    TestSocket reading = connect().send(times(70, SET));
    TestSocket idle = connect(PLAIN).reads(false);
    checkpoint(stalled, 0, 0, null, "unread");
    answer(idle, "unread");
    leaveSlack(pressure ? -MIB : MIB);
    advanceMs(9_999);
    assertThat(stalled.closeReason()).isNull();
    advanceMs(1);
    assertThat(stalled.closeReason()).isEqualTo(pressure ? "evicted" : null);
    assertThat(List.of(reading, idle)).allMatch(each -> each.closeReason() == null);
  }

  /** Starts a reply that has to be passed on before it is complete. */
  private TestSocket tear(TestSocket client) {
    leaveFree(MIB);
    output(client, "x".repeat(MemoryBudget.SMALL_BYTES));
    assertThat(client.read()).isEmpty();
    output(client, "y");
    assertThat(client.read()).isEqualTo("x".repeat(MemoryBudget.SMALL_BYTES) + "y");
    leaveSlack(MIB);
    output(client, "z");
    assertThat(client.read()).isEqualTo("z");
    return client;
  }

  @Test
  void aReplyThatDoesNotFitIsPassedOnAndCannotSurviveAFailover() {
    TestSocket whole = tear(connect().send(GET));
    answer(whole, "");
    TestSocket torn = tear(connect().send("SLOWLOG GET"));
    TestSocket kept = connect().send(GET);
    long charged = sessions.budget().chargedBytes();
    output(kept, "x".repeat(64 * KIB));
    assertThat(largestDemand).isEqualTo(3 * 64 * KIB);
    assertThat(sessions.budget().chargedBytes() - charged).isGreaterThanOrEqualTo(64 * KIB);
    failOver();
    assertThat(torn.closeReason()).endsWith("a large reply");
    assertThat(List.of(whole, kept)).allMatch(each -> each.closeReason() == null);
  }

  @Test
  void nothingIsWrittenIntoTheMiddleOfAReply() {
    TestSocket client = tear(connect(state(0, "*")).send(GET));
    channel(client).publish(ByteString.of("a"), ByteString.of("m"));
    losePrimary();
    advanceMs(timeoutMs);
    assertThat(client.read()).isEmpty();
    assertThat(client.closeReason()).isEqualTo(CloseCode.REFUSED.text);
  }

  @Test
  void aPipelineThatAKillCutsShortIsCounted() {
    TestSocket whole = connect().send(INCR);
    TestSocket cut = connect().send(times(70, SET));
    whole.session().close("client kill");
    assertThat(sessions.counters().unansweredCloses).isZero();
    cut.session().close("client kill");
    assertThat(cut.read()).startsWith(inDoubt("client kill"));
    assertThat(sessions.counters().unansweredCloses).isOne();
  }

  @Test
  void aWriteThatCanGetNoErrorIsLoggedAndCounted() {
    TestSocket client = tear(connect().send(INCR));
    failOver();
    assertThat(client.read()).isEmpty();
    assertThat(sessions.counters().unansweredCloses).isOne();
    assertThat(world.logged()).anyMatch(line -> line.contains("its library may repeat it"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void buffersAreFreedAfterAnIdleTickOrAtOnceUnderPressure(boolean pressure) {
    TestSocket client = connect().send(SET);
    output(client, SET);
    checkpoint(client, 0, 0, null, "");
    leaveSlack(pressure ? -MIB : MIB);
    long charged = sessions.budget().chargedBytes();
    answer(client, "");
    advanceMs(TICK_MS);
    assertThat(relay.bufferBytes() < KIB).isEqualTo(pressure);
    advanceMs(TICK_MS);
    assertThat(relay.bufferBytes()).isLessThan(KIB);
    assertThat(sessions.budget().chargedBytes()).isLessThan(charged);
  }

  @Test
  void aLongPipelinesBufferServesTheNextUntilATickFindsItUnused() {
    TestSocket client = connect().send(times(60, SET));
    byte[] buffer = channel(client).input().array();
    answer(client, "");
    client.send(GET);
    assertThat(channel(client).input().array()).isSameAs(buffer);
    long charged = sessions.budget().chargedBytes();
    advanceMs(TICK_MS);
    assertThat(relay.bufferBytes()).isLessThan(KIB);
    assertThat(sessions.budget().chargedBytes()).isLessThan(charged - 200 * KIB);
  }

  @Test
  void aLargeCommandWithoutRoomForItsCopyIsRefusedInItsTurn() {
    TestSocket client = connect();
    leaveFree(sessions.budget().floorBytes());
    client.send(GET, set(20 * KIB));
    assertThat(takeInput()).isEqualTo(TestSocket.encode(GET));
    answer(client, "");
    assertThat(takeInput()).contains(Relay.REFUSED, "OOM").doesNotContain("SET");
  }

  @ParameterizedTest
  @ValueSource(strings = {"SET", "GET"})
  void aStreamedRequestIsNotKeptAndIsPacedByThePrimary(String command) {
    TestSocket client = connect();
    Session session = client.session();
    assertThat(relay.stream(session, Arguments.of("MIGRATE"))).isNull();
    RequestStream stream = relay.stream(session, Arguments.of(command));
    int written = 0;
    for (; !session.isBlocked() && written < MIB; written += 32 * KIB) {
      stream.write(new byte[32 * KIB], 0, 32 * KIB);
      relay.endBurst(session);
      stream.pace();
    }
    assertThat(written).isEqualTo(WINDOW + RequestStream.WINDOW_BYTES);
    assertThat(channel(client).input().size()).isEqualTo(RequestStream.WINDOW_BYTES);
    assertThat(takeAll()).isEqualTo(written);
    assertThat(session.isBlocked()).isFalse();
    assertThat(channel(client).hasUnansweredWrite()).isEqualTo(command.equals("SET"));
    stream.end();
    answer(client, "");
    assertThat(channel(client).hasUnansweredWrite()).isFalse();
    client.send(INCR);
    failOver();
    assertThat(takeInput()).isEqualTo(TestSocket.encode(INCR));
  }
}
