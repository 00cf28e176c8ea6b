package io.vigil.core.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Ascii;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.SharedBytes;
import io.vigil.core.relay.CloseCode;
import io.vigil.core.relay.Frame;
import io.vigil.core.relay.FrameLog;
import io.vigil.core.relay.Relay;
import io.vigil.core.resp.ByteQueue;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The messages that a primary sends a relay, at first and after the loss of its link. */
class SubscribersTest extends PrimaryFixture {
  private final PlayedRelay.Client client = subscriber(relay, "a");

  private static PlayedRelay.Client subscriber(PlayedRelay through, String channel) {
    var client = through.open();
    client.call("HELLO 3", "SUBSCRIBE " + channel);
    through.takeFeed();
    through.frames.takeTypes();
    return client;
  }

  @Test
  void aMessageCrossesTheLinkOnceAfterItHasCommitted() {
    subscriber(relay, "a").send("SSUBSCRIBE s");
    relay.takeFeed();
    String large = "x".repeat(70 * KIB);
    commits(false);
    own.send("INCR n", "PUBLISH a " + large, "SPUBLISH s 2", "PUBLISH b 3");
    assertThat(relay.takeFeed()).isEmpty();
    assertThat(forwarding.relayed.bufferBytes()).isGreaterThan(70 * KIB);
    commits(true);
    assertThat(relay.takeFeed()).containsExactly("message a " + large, "shard message s 2");
    assertThat(relay.batchOffset).isEqualTo(forwarding.offset());
    assertThat(forwarding.relayed.bufferBytes()).isLessThan(8 * KIB);
    own.call("INCR n");
    assertThat(relay.batchOffset).isLessThan(forwarding.offset());
    advanceMs(1_000);
    assertThat(relay.batchOffset).isEqualTo(forwarding.offset());
  }

  @Test
  void repliesAndChangesOfSubscriptionsKeepTheirPlacesAmongMessages() {
    client.send("PUBLISH a 1", "SUBSCRIBE b", "PUBLISH b 2", "UNSUBSCRIBE a b");
    assertThat(relay.takeFeed())
        .containsExactly(
            ":1",
            "message a 1",
            ">3 $9 subscribe $1 b :2 :1",
            "message b 2",
            ">3 $11 unsubscribe $1 a :1 >3 $11 unsubscribe $1 b :0");
    assertThat(client.call("PING")).endsWith("+PONG");
    assertThat(relay.takeFeed()).isEmpty();
  }

  @Test
  void aSubscriberHasNoOutputWindowAndEndsAfterItsLastReply() {
    String big = storeBig(40 * KIB);
    client.outputLimit = 0;
    causePressure();
    assertThat(client.call("GET big", "QUIT")).isEqualTo(big + " +OK");
    assertThat(client.closeReason).isNotNull();
  }

  @Test
  void aKilledSubscriberDoesNotHoldUpTheFeed() {
    subscriber(relay, "a");
    commits(false);
    client.send("INCR n");
    own.send("PUBLISH a 1");
    client.session().close("killed");
    commits(true);
    assertThat(relay.takeFeed()).containsExactly("message a 1");
  }

  @Test
  void recordedRepliesAreReplayedAmongTheMissedMessages() {
    own.call("PUBLISH a seen");
    relay.takeFeed();
    relay.deaf = true;
    client.send("INCR n");
    own.call("PUBLISH a 1");
    client.send("GET n", "BLPOP l 0");
    own.call("PUBLISH a 2", "RPUSH l x", "PUBLISH a 3");
    long from = relay.batchOffset;
    long done = client.done;
    relay.frames.takeTypes();
    resume(client);
    assertThat(relay.takeFeed())
        .containsExactly(
            ":1",
            "replayed message a 1",
            "$1 1",
            "replayed message a 2",
            "*2 $1 l $1 x",
            "replayed message a 3");
    var checkpoints = relay.frames.take(Frame.SUBSCRIBER_CHECKPOINT);
    assertThat(checkpoints.getFirst().number(1)).isEqualTo(from);
    assertThat(checkpoints.get(1).number(1)).isZero();
    assertThat(checkpoints.get(1).number(2))
        .as("not answered before the last part")
        .isEqualTo(done);
    relay.frames.takeOnly(Frame.REPLAY_END);
    assertThat(client.call("GET n")).isEqualTo("$1 1");
  }

  @Test
  void aServedSubscriberGetsItsReplyBehindEarlierMessages() {
    client.send("BLPOP l 0");
    own.call("PUBLISH a 1", "RPUSH l x", "PUBLISH a 2");
    assertThat(relay.takeFeed()).containsExactly("message a 1", "*2 $1 l $1 x", "message a 2");
  }

  @Test
  void missedMessagesPrecedeTheNextCommandAndWaitForNone() {
    relay.link.hangUp();
    own.call("PUBLISH a 1");
    resumeAfter(client, "PING");
    assertThat(relay.takeFeed()).containsExactly("replayed message a 1", "+PONG");
    relay.connect();
    commits(false);
    own.send("INCR n", "PUBLISH a 2");
    ByteQueue fields = FrameLog.numbers(client.number);
    client.opening().encode(fields);
    relay.write(FrameLog.encode(Frame.OPEN, fields, ""));
    assertThat(relay.takeFeed()).isEmpty();
    commits(true);
    assertThat(relay.takeFeed()).containsExactly("replayed message a 2");
  }

  @Test
  void aSubscriberIsClosedIfTheLogCannotCoverItsGap() {
    long from = client.messagesFrom;
    relay.link.hangUp();
    own.call("PUBLISH a 1");
    group.skipMs(Relay.RETENTION_MS);
    assertThat(info("vigil_message_log_bytes")).isPositive();
    group.skipMs(1_000);
    assertThat(info("vigil_message_log_bytes")).isZero();
    relay.connect();
    for (long offset : List.of(from, forwarding.offset() + 2)) {
      client.messagesFrom = offset;
      assertThat(client.open().closeReason).contains("missed messages");
    }
    client.messagesFrom = forwarding.offset() + 1;
    assertThat(client.open().closeReason).isNull();
    from = forwarding.offset();
    own.call("INCR n");
    forwarding.subscribers.restartAt(forwarding.offset());
    relay.connect();
    client.messagesFrom = from;
    assertThat(client.open().closeReason).contains("missed messages");
  }

  @ParameterizedTest
  @CsvSource({
    "'PUBLISH other 1;SUBSCRIBE b;INCR n', true",
    "'SUBSCRIBE b;SUBSCRIBE c;INCR n', true",
    "'PUBLISH b 1;SUBSCRIBE b;INCR n', false",
    "'SUBSCRIBE b;PUBLISH b 1;UNSUBSCRIBE b;INCR n', false",
    "'MULTI;UNSUBSCRIBE a;PUBLISH a 1;SUBSCRIBE a;EXEC', false",
    "'MULTI;PUBLISH a 1;EXEC;SELECT 1;INCR n', true"
  })
  void aMissedChangeOfSubscriptionsIsResumedUnlessAMessageCouldLieOnEitherSide(
      String commands, boolean resumed) {
    resumeAfter(client, commands.split(";"));
    assertThat(client.closeReason).isEqualTo(resumed ? null : CloseCode.REPLY_LOST.text);
  }

  @Test
  void aTransactionThatSubscribesGetsItsMessagesInItsOwnOutput() {
    subscriber(relay, "b");
    PlayedRelay other = new PlayedRelay(group, "other");
    subscriber(other, "b");
    assertThat(
            client.call(
                "MULTI",
                "PUBLISH b early",
                "SUBSCRIBE b",
                "PUBLISH b late",
                "EXEC",
                "PUBLISH b after"))
        .contains("late")
        .doesNotContain("early", "after");
    assertThat(relay.takeFeed())
        .containsSubsequence(
            "not for 1: message b early", "not for 1: message b late", "message b after");
    assertThat(other.takeFeed())
        .containsExactly("message b early", "message b late", "message b after");
    assertThat(client.call("MULTI", "PUBLISH b plain", "EXEC")).doesNotContain("plain");
  }

  @Test
  void theSameHoldsAcrossASlowScriptWhoseMessagesWaitForItsEnd() {
    var joining = relay.open();
    joining.call("HELLO 3", "MULTI", "SUBSCRIBE a", SLOW_SCRIPT, "PUBLISH a late");
    startScript(() -> joining.send("EXEC"));
    assertThat(relay.takeFeed()).isEmpty();
    finishScript();
    own.call("PUBLISH a after");
    assertThat(joining.read()).contains("$1 s", "late").doesNotContain("after");
    assertThat(relay.takeFeed())
        .containsSubsequence(
            "not for 2: message a s", "not for 2: message a late", "message a after");
  }

  /** Queues messages that share one payload, and that neither the stream nor the log has. */
  private void flood(String channel, int count) {
    MessageFeed feed = ((RelayLink) relay.link.session().attachment()).feed;
    SharedBytes payload = new SharedBytes(Ascii.bytes("x".repeat(400 * KIB)), 1);
    for (int i = 0; i < count; i++) {
      feed.publish(false, ByteString.of(channel), payload);
    }
    group.settle();
  }

  @Test
  void aRelayThatFallsBehindLosesOnlyItsBusiestChannel() {
    relay.link.reads(false);
    flood("busy", 20);
    own.call("PUBLISH a 1");
    client.send("PING");
    assertThat(node.world().logged()).noneMatch(line -> line.contains("messages behind"));
    assertThat(relay.link.output().pendingBytes()).isLessThan(300 * KIB);
    flood("busy", 30);
    relay.link.reads(true);
    assertThat(relay.takeFeed())
        .containsExactly(
            "message busy " + "x".repeat(400 * KIB),
            "dropped busy",
            "message a 1",
            "+PONG",
            "dropped busy");
    assertThat(forwarding.relayed.bufferBytes()).isBetween(0L, 8L * KIB);
  }

  @Test
  void queuedMessagesAreChargedUntilTheirLinkCloses() {
    relay.link.hangUp();
    MemoryBudget budget = forwarding.sessions.budget();
    long before = budget.chargedBytes();
    relay.connect();
    relay.link.reads(false);
    flood("a", 2);
    flood("b", 2);
    assertThat(budget.chargedBytes() - before).isGreaterThan(800 * KIB);
    relay.link.hangUp();
    assertThat(budget.chargedBytes()).isEqualTo(before);
  }

  @Test
  void aRelayThatSheddingCannotHelpLosesItsLink() {
    commits(false);
    own.send("INCR n");
    MessageFeed feed = ((RelayLink) relay.link.session().attachment()).feed;
    SharedBytes payload = new SharedBytes(new byte[400 * KIB], 1);
    IntStream.range(0, 100).forEach(i -> feed.publish(false, ByteString.of("c" + i), payload));
    group.settle();
    assertThat(relay.link.closeReason()).contains("does not keep up");
  }
}
