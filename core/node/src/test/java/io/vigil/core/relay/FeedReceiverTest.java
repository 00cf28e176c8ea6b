package io.vigil.core.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.ByteString;
import io.vigil.core.node.TestClient;
import io.vigil.core.node.TestSocket;
import io.vigil.core.session.SubscriptionLog;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How a relay hands the messages of its link to its subscribers. */
class FeedReceiverTest extends RelayFixture {
  private static final String NO_MEMORY = "there was no memory for its messages";
  private static final int SHARD_CHANNEL = 2;

  private record Subscription(int kind, String name) {}

  private void publish(String channel, String payload) {
    publish(0, 0, false, channel, payload);
  }

  private void publish(
      long replayedAt, long excluded, boolean toShard, String channel, String payload) {
    send(
        Frame.MESSAGE,
        FrameLog.numbers(
            replayedAt, excluded, toShard ? 1 : 0, 0, channel.length(), payload.length()),
        channel + payload);
  }

  private static String message(String channel, String payload) {
    return TestClient.encode("message", channel, payload);
  }

  /** What Redis would write to one client. */
  private final class Subscriber {
    final TestSocket socket = connect(PLAIN);
    final Set<Subscription> subscriptions = new HashSet<>();
    final StringBuilder expected = new StringBuilder();
    SubscriptionLog log;
    boolean resp3;

    void toggle(Subscription one, boolean nextResp3) {
      boolean added = !subscriptions.remove(one) && subscriptions.add(one);
      ConnectionState before = current();
      log =
          subscriptions.isEmpty()
              ? null
              : new SubscriptionLog(log, one.kind, added, ByteString.of(one.name));
      resp3 = nextResp3;
      send(
          Frame.SUBSCRIBER_CHECKPOINT,
          FrameLog.numbers(channel(socket).number(), 0, length(GET), 0)
              .bytes(current().encode(before)),
          "+changed");
      expected.append("+changed");
    }

    ConnectionState current() {
      return new ConnectionState(
          "default", 0, resp3 ? ConnectionState.RESP3 : 0, null, null, null, log, 0, List.of());
    }

    void hear(boolean toShard, String channel, String payload) {
      if (subscriptions.contains(new Subscription(toShard ? SHARD_CHANNEL : 0, channel))) {
        push(toShard ? "smessage" : "message", channel, payload);
      }
      if (!toShard
          && subscriptions.contains(new Subscription(SubscriptionLog.PATTERN, channel + "*"))) {
        push("pmessage", channel + "*", channel, payload);
      }
    }

    void push(String... words) {
      expected.append(resp3 ? '>' : '*').append(TestClient.encode(words).substring(1));
    }
  }

  @Test
  void eachClientGetsWhatItWasSubscribedToAtThatPointOfTheBatch() {
    Random random = new Random(1);
    List<Subscriber> all = Stream.generate(Subscriber::new).limit(4).toList();
    for (int batch = 1; batch <= 40; batch++) {
      for (int step = 0; step < 20; step++) {
        String name = random.nextInt(4) == 0 ? "b" : "a";
        int kind = random.nextInt(SubscriptionLog.KINDS);
        if (random.nextInt(4) == 0) {
          all.get(random.nextInt(4))
              .toggle(
                  new Subscription(kind, kind == SubscriptionLog.PATTERN ? name + "*" : name),
                  random.nextInt(4) == 0);
          continue;
        }
        String payload = Integer.toString(step).repeat(List.of(0, 1, 300).get(random.nextInt(3)));
        long excluded = random.nextBoolean() ? 0 : random.nextInt(5);
        publish(0, excluded, kind == SHARD_CHANNEL, name, payload);
        all.stream()
            .filter(each -> channel(each.socket).number() != excluded)
            .forEach(each -> each.hear(kind == SHARD_CHANNEL, name, payload));
      }
      assertThat(all).allMatch(each -> each.socket.takeBytes().isEmpty());
      endBatch(batch);
      for (Subscriber each : all) {
        assertThat(each.socket.takeBytes())
            .as("batch %d of seed 1", batch)
            .isEqualTo(each.expected.toString());
        each.expected.setLength(0);
      }
    }
  }

  @Test
  void aMessageMaySpanFramesButNotExceedItsLength() {
    TestSocket client = connect(state(0, "abc"));
    for (int cut = 0; cut < 6; cut++) {
      send(Frame.MESSAGE, FrameLog.numbers(0, 0, 0, 0, 3, 3), "abcxyz".substring(0, cut));
      send(Frame.MESSAGE, FrameLog.numbers(), "abcxyz".substring(cut));
    }
    endBatch(1);
    assertThat(client.takeBytes()).isEqualTo(message("abc", "xyz").repeat(6));
    send(Frame.MESSAGE, FrameLog.numbers(0, 0, 0, 0, 3, 3), "abcxyz!");
    assertThat(link.closedBecause()).endsWith("longer than announced");
  }

  @Test
  void aSubscriberResumesAfterTheLastWholeBatchThatItWasPartOf() {
    TestSocket client = connect(state(0, "a"));
    publish("a", "1");
    endBatch(100);
    publish("a", "2");
    assertThat(relay.readFloor().isReachedAt(1, 99)).isFalse();
    assertThat(relay.readFloor().isReachedAt(1, 100)).isTrue();
    failOver();
    assertThat(takeOpening().messagesFrom()).isEqualTo(100);
    endBatch(200);
    failOver();
    assertThat(takeOpening().messagesFrom()).isEqualTo(100);
    assertThat(client.takeBytes()).isEqualTo(message("a", "1"));
    subscriberCheckpoint(client, 100, null, "");
    endBatch(300);
    assertThat(relay.readFloor().isReachedAt(epoch, 299)).isFalse();
    failOver();
    assertThat(takeOpening().messagesFrom()).isEqualTo(300);
  }

  @Test
  void aClientWhoseSubscribeIsUnansweredKeepsItsOffsetToo() {
    endBatch(100);
    connect().send("SUBSCRIBE a");
    failOver();
    endBatch(200);
    failOver();
    assertThat(takeOpening().messagesFrom()).isEqualTo(100);
  }

  @Test
  void replayedMessagesGoOnlyToThoseWhoHaveMissedThem() {
    TestSocket early = connect(state(0, "a"));
    TestSocket late = connect(state(0, "a"));
    TestSocket current = connect(state(0, "a"));
    subscriberCheckpoint(early, 10, null, "");
    subscriberCheckpoint(late, 20, null, "");
    publish(19, 0, false, "a", "1");
    publish(20, 0, false, "a", "2");
    send(Frame.REPLAY_END);
    publish(30, 0, false, "a", "for others");
    endBatch(40);
    assertThat(early.takeBytes()).isEqualTo(message("a", "1") + message("a", "2"));
    assertThat(late.takeBytes()).isEqualTo(message("a", "2"));
    assertThat(current.read()).isEmpty();
  }

  @Test
  void onlyTheFramesOfSubscribersWaitForTheBatch() {
    TestSocket subscriber = connect(state(0, "a"));
    TestSocket joining = connect(PLAIN);
    TestSocket leaving = connect(state(0, "a"));
    TestSocket former = connect(state(0, "a"));
    subscriberCheckpoint(former, 0, PLAIN, "");
    endBatch(1);
    subscriberCheckpoint(joining, 0, state(0, "a"), "");
    publish("a", "1");
    subscriberCheckpoint(leaving, 0, null, "late");
    leaving.hangUp();
    send(Frame.CLOSED, FrameLog.numbers(1).text("killed").number(0), "");
    send(Frame.CLOSED, FrameLog.numbers(2).text("killed").number(0), "");
    publish("a", "2");
    answer(former, "now");
    assertThat(former.read()).isEqualTo("now");
    endBatch(2);
    assertThat(List.of(subscriber, joining))
        .extracting(TestSocket::takeBytes)
        .containsOnly(message("a", "1"));
    assertThat(relay.forwardedClients()).isEqualTo(1);
  }

  @Test
  void theReportOfASlowCommandDoesNotWaitForTheBatch() {
    TestSocket client = connect(state(0, "a")).send(INCR);
    publish("a", "1");
    send(Frame.RUNNING, 1, length(GET, INCR), 1);
    failOver();
    assertThat(client.read()).isEqualTo(inDoubt(Suspicion.OBJECTION));
  }

  @Test
  void noMessageFollowsAClientsLastReply() {
    TestSocket client = connect(state(0, "a")).reads(false);
    answer(client, "+OK");
    client.session().closeAfterReply("quit");
    publish("a", "1");
    endBatch(1);
    assertThat(client.reads(true).read()).isEqualTo("+OK");
  }

  @Test
  void aMessageOfThisProcessReachesMatchingPatterns() {
    TestSocket client = connect(state(0, "+*", "-*"));
    channel(client).publish(ByteString.of("+up"), ByteString.of("m"));
    assertThat(client.read()).isEqualTo("*4 $8 pmessage $2 +* $3 +up $1 m");
  }

  @Test
  void thePrimarysOutputLimitAppliesToSubscribersOnly() {
    TestSocket subscriber = connect(state(0, "a"));
    TestSocket plain = connect(PLAIN);
    publish("a", "x".repeat(2 * KIB));
    send(Frame.BATCH_END, 1, /* hard limit */ 2 * KIB, 0, 0);
    answer(plain, "x".repeat(4 * KIB));
    assertThat(subscriber.closeReason()).isEqualTo("output buffer limit");
    assertThat(plain.closeReason()).isNull();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void subscribersShareOneCopyOfAMessage(boolean byPatterns) {
    List<TestSocket> all =
        IntStream.rangeClosed(1, 4)
            .mapToObj(i -> connect(state(0, byPatterns ? "*".repeat(i) : "a")).reads(false))
            .toList();
    long before = sessions.budget().chargedBytes();
    publish("a", "x".repeat(100 * KIB));
    endBatch(1);
    assertThat(sessions.budget().chargedBytes() - before).isBetween(100L * KIB, 250L * KIB);
    assertThat(largestDemand).isGreaterThan(100 * KIB);
    assertThat(all).allMatch(each -> each.reads(true).read().endsWith("x".repeat(100 * KIB)));
  }

  @Test
  void aMessageThatThePrimaryHasDroppedClosesItsSubscribersAfterTheEarlierOnes() {
    TestSocket client = connect(state(0, "a", "a*"));
    TestSocket other = connect(state(0, "b"));
    publish("a", "1");
    send(Frame.MESSAGE, FrameLog.numbers(0, 0, 0, /* dropped */ 1, 1, 0), "a");
    endBatch(1);
    assertThat(client.takeBytes()).startsWith(message("a", "1"));
    assertThat(client.closeReason()).isEqualTo(NO_MEMORY);
    assertThat(other.closeReason()).isNull();
    assertThat(world.logged()).filteredOn(line -> line.contains("subscribers")).hasSize(1);
  }

  @Test
  void aMessageThatDoesNotFitCostsOnlyItsOwnSubscribers() {
    TestSocket large = connect(state(0, "a"));
    TestSocket small = connect(state(0, "b"));
    leaveFree(400 * KIB);
    publish("b", "1");
    publish("a", "x".repeat(MIB));
    publish("b", "2");
    endBatch(1);
    assertThat(large.closeReason()).isEqualTo(NO_MEMORY);
    assertThat(small.takeBytes()).isEqualTo(message("b", "1") + message("b", "2"));
    assertThat(largestDemand).isGreaterThan(2 * MIB);
  }

  @ParameterizedTest
  @ValueSource(strings = {"busy", "unwanted"})
  void aBatchThatOutgrowsTheMemoryLosesItsBusiestChannel(String flooded) {
    TestSocket busy = connect(state(0, "busy"));
    TestSocket quiet = connect(state(0, "quiet"));
    leaveFree(MIB);
    publish("busy", "1");
    publish("quiet", "1");
    send(Frame.REPLAY_END);
    for (int i = 0; i < 5; i++) {
      publish(flooded, "x".repeat(100 * KIB));
    }
    assertThat(busy.closeReason()).isNull();
    String last = "x".repeat(50 * KIB);
    publish("quiet", last);
    endBatch(1);
    assertThat(busy.closeReason()).isEqualTo(flooded.equals("busy") ? NO_MEMORY : null);
    assertThat(quiet.takeBytes()).isEqualTo(message("quiet", "1") + message("quiet", last));
  }

  @Test
  void noMessageIsShedUnnoticedBehindANewSubscription() {
    TestSocket joining = connect(PLAIN);
    leaveFree(MIB);
    subscriberCheckpoint(joining, 0, state(0, "a"), "");
    String payload = "x".repeat(300 * KIB);
    publish("a", payload);
    publish("a", payload);
    endBatch(1);
    assertThat(joining.takeBytes()).isEqualTo(message("a", payload));
    assertThat(joining.closeReason()).isEqualTo(NO_MEMORY);
  }

  @Test
  void repliesThatOverfillABatchCostTheirOwnClient() {
    TestSocket talker = connect(state(0, "a"));
    TestSocket listener = connect(state(0, "a"));
    leaveFree(MIB);
    publish("a", "1");
    output(talker, "x".repeat(600 * KIB));
    output(talker, "x".repeat(600 * KIB));
    assertThat(talker.closeReason()).isEqualTo(NO_MEMORY);
    assertThat(sessions.budget().chargedBytes()).isLessThan(100 * KIB);
    endBatch(1);
    assertThat(listener.takeBytes()).isEqualTo(message("a", "1"));
  }

  @Test
  void aReplyMayTakeTheRoomOfTheBusiestChannel() {
    TestSocket busy = connect(state(0, "a"));
    TestSocket talker = connect(state(0, "b"));
    leaveFree(MIB);
    publish("a", "x".repeat(500 * KIB));
    output(talker, "x".repeat(600 * KIB));
    assertThat(busy.closeReason()).isEqualTo(NO_MEMORY);
    assertThat(talker.closeReason()).isNull();
  }

  @Test
  void aBatchThatCanNeverFitIsNotAskedForAgain() {
    TestSocket subscriber = connect(state(0, "a"));
    TestSocket plain = connect(PLAIN);
    leaveFree(MIB);
    send(Frame.MESSAGE, 0, 0, 0, 0, /* name */ 2 * MIB, 0);
    assertThat(link.closedBecause()).endsWith("exceeds the memory");
    assertThat(subscriber.closeReason()).isEqualTo(NO_MEMORY);
    assertThat(plain.closeReason()).isNull();
  }

  @ParameterizedTest
  @CsvSource({
    "2000, 600, true, false",
    "600, 600, true, true",
    "300, 1, true, true",
    "600, 2600, false, false"
  })
  void theSlowestSubscriberIsEvictedIfThatMakesRoom(
      int freeKib, int messageKib, boolean delivered, boolean evicted) {
    TestSocket slow = connect(state(0, "b")).reads(false);
    TestSocket slowest = connect(state(0, "b")).reads(false);
    TestSocket behind = connect(state(0, "b")).reads(false);
    TestSocket fast = connect(state(0, "a"));
    answer(slow, "x".repeat(1_030 * KIB));
    answer(slowest, "x".repeat(1_100 * KIB));
    answer(behind, "x".repeat(500 * KIB));
    leaveFree((long) freeKib * KIB);
    endBatch(1);
    assertThat(slowest.closeReason()).isNull();
    publish("a", "x".repeat(messageKib * KIB));
    endBatch(2);
    assertThat(fast.closeReason()).isEqualTo(delivered ? null : NO_MEMORY);
    assertThat(slowest.closeReason()).isEqualTo(evicted ? "evicted" : null);
    assertThat(List.of(slow, behind)).allMatch(each -> each.closeReason() == null);
  }

  @Test
  void aRunOfLongAndShortMessagesKeepsItsOrder() {
    TestSocket client = connect(state(0, "a"));
    List<String> payloads =
        Stream.of(256 * KIB, 1, 200 * KIB, 100 * KIB, 2).map("x"::repeat).toList();
    payloads.forEach(each -> publish("a", each));
    endBatch(1);
    assertThat(client.takeBytes())
        .isEqualTo(payloads.stream().map(each -> message("a", each)).collect(Collectors.joining()));
  }
}
