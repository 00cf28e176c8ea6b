package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.vigil.core.base.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A message crosses each link once, and the subscribers' own process delivers it. */
@Tag("extended")
class MessageFeedTest implements GroupFixture {
  private final Scenario scenario = new Scenario(1);
  private final OneLineGroup group;
  private final SimMachine primary;
  private final SimMachine replica;
  private final SimMachine proxy;

  MessageFeedTest() {
    scenario.dataLimitBytes = 32 << 20;
    group = startGroup(scenario, "databases 1", ReadPortTest.LINE);
    primary = group.primary();
    replica = group.others(primary).getFirst();
    proxy = scenario.proxy("10.0.1.1", List.of(new Address(primary.address(), primary.port())));
  }

  private RawClient client(SimMachine at, String... commands) {
    RawClient client = new RawClient(scenario, at);
    client.call(commands);
    return client;
  }

  private void deafenProxy(long durationMs) {
    scenario.network.cut(
        SimNetwork.ways(primary.id(), List.of(proxy.id()), true, false), durationMs);
  }

  private static long bufferBytes(SimMachine node) {
    return node.node().sessions().budget().bufferBytes();
  }

  @ParameterizedTest
  @CsvSource({
    "SUBSCRIBE, PUBLISH, 500",
    "PSUBSCRIBE, PUBLISH, 500000",
    "SSUBSCRIBE, SPUBLISH, 50000"
  })
  void noNodeHoldsACopyPerSubscriber(String subscribe, String publish, int length) {
    List<RawClient> subscribers =
        IntStream.range(0, 20)
            .mapToObj(i -> client(replica, subscribe + " c d").stopReading())
            .toList();
    long before = bufferBytes(primary) + bufferBytes(replica);
    RawClient publisher = new RawClient(scenario, primary);
    StringBuilder expected = new StringBuilder();
    for (int i = 0; i < 1_000_000 / length; i++) {
      String channel = i % 2 == 0 ? "c" : "d";
      String payload = i + "x".repeat(length);
      publisher.send(publish + " " + channel + " " + payload);
      expected.append(
          subscribe.equals("PSUBSCRIBE")
              ? RawClient.encode("pmessage", channel, channel, payload)
              : RawClient.encode(
                  publish.equals("PUBLISH") ? "message" : "smessage", channel, payload));
    }
    assertThat(publisher.read(500).split(" ")).containsOnly(":20");
    // Each node also has the messages in its backlog and its message log.
    assertThat(bufferBytes(primary) + bufferBytes(replica) - before).isLessThan(9_000_000);
    assertThat(subscribers)
        .allMatch(each -> each.readAll(expected.length()).contentEquals(expected));
  }

  @ParameterizedTest
  @CsvSource({"CLIENT TRACKING ON BCAST", "MONITOR"})
  void otherPushesThatWaitForALinkEvictNoKeys(String command) {
    IntStream.range(0, 10).forEach(i -> client(proxy, "HELLO 3", command));
    primary.require("SET", "kept", "v", "EX", "1000");
    long limit = Long.parseLong(primary.info("used_memory")) + 3_000_000;
    primary.require("CONFIG", "SET", "maxmemory", "" + limit, "maxmemory-policy", "volatile-lru");
    deafenProxy(2_000);
    for (int i = 0; i < 100; i++) {
      primary.require("SET", "k".repeat(10_000), "v");
    }
    assertThat(primary.call("EXISTS", "kept")).isEqualTo("1");
    assertThat(bufferBytes(primary)).isGreaterThan(5_000_000);
  }

  @Test
  void messagesKeepTheirPlaceAmongReplies() {
    client(proxy, "SUBSCRIBE c");
    String[] commands = {
      "PUBLISH c 1",
      "SUBSCRIBE c",
      "PUBLISH c 2",
      "PSUBSCRIBE c*",
      "PUBLISH c 3",
      "UNSUBSCRIBE",
      "PUBLISH c 4",
      "PUNSUBSCRIBE",
      "PUBLISH c 5"
    };
    String direct = client(primary, "HELLO 3").call(commands);
    assertThat(client(proxy, "HELLO 3").call(commands)).contains("pmessage").isEqualTo(direct);
  }

  @ParameterizedTest
  @CsvSource({"PING", "EVAL for\ti=1;3e6\tdo\tend 0"})
  void aTransactionGetsItsMessagesWhileItIsSubscribed(String pause) {
    assumeFalse(this instanceof Routed, "a router refuses subscriptions in a transaction");
    RawClient other = client(proxy, "SUBSCRIBE c d e");
    List<String> outputs = new ArrayList<>();
    for (SimMachine at : List.of(primary, proxy)) {
      RawClient client = client(at, "HELLO 3", "SUBSCRIBE c");
      client.send(
          "MULTI",
          "PUBLISH c m1",
          "UNSUBSCRIBE c",
          "PUBLISH c m2",
          "PUBLISH d m3",
          pause.replace(';', ','),
          "PSUBSCRIBE d e",
          "PUBLISH d m4",
          "PUBLISH e m5",
          "PUNSUBSCRIBE e",
          "EXEC");
      outputs.add(client.read(2_000) + client.call("PUBLISH d m6", "PUNSUBSCRIBE"));
      assertThat(other.read(0)).containsSubsequence("m1", "m2", "m3", "m4", "m5", "m6");
    }
    assertThat(outputs.getLast())
        .contains("m1", "m4", "m5", "m6")
        .doesNotContain("m2", "m3", "ERR")
        .isEqualTo(outputs.getFirst());
  }

  @ParameterizedTest
  @CsvSource({
    "PUBLISH d m;PSUBSCRIBE d*, true",
    "PUBLISH c m;UNSUBSCRIBE, true",
    "SUBSCRIBE d;PUBLISH d m;UNSUBSCRIBE d, true",
    "MULTI;UNSUBSCRIBE c;PUBLISH c m;SUBSCRIBE c;EXEC, true",
    "PUBLISH c m;SUBSCRIBE d;SUBSCRIBE e, false"
  })
  void aFailoverClosesOnlyAClientWhoseMessagesAreInDoubt(String pipeline, boolean closes) {
    assumeFalse(this instanceof Routed, "a router sends nothing behind an unconfirmed SUBSCRIBE");
    RawClient client = client(proxy, "HELLO 3", "SUBSCRIBE c");
    deafenProxy(60_000);
    client.call((pipeline + ";INCRBY a 7").split(";"));
    primary.kill();
    assertThat(client.read(3_000))
        .matches(closes ? "(-INDOUBT [^-]*)+" : ":1 >3 .7 message .1 c .1 m [^m]* :7");
    assertThat(client.isClosed()).isEqualTo(closes);
    assertThat(group.primary().call("GET", "a")).contains("7");
  }

  @ParameterizedTest
  @CsvSource({"false, OFF", "false, ON", "true, OFF"})
  void recordedRepliesKeepTheirPlaceAmongReplayedMessages(boolean onSuccessor, String tracking) {
    assumeFalse(this instanceof Routed, "with shards, messages have no order relative to replies");
    group.others(primary).getLast().require("CONFIG", "SET", "replica-priority", "0");
    RawClient client =
        client(
            onSuccessor ? replica : proxy, "HELLO 3", "SUBSCRIBE c", "CLIENT TRACKING " + tracking);
    scenario.network.cut(
        SimNetwork.ways(
            primary.id(), List.of(onSuccessor ? replica.id() : proxy.id()), true, false),
        60_000);
    primary.call("PUBLISH", "c", "m1");
    client.send("STRLEN b").read(10);
    primary.call("PUBLISH", "c", "m2");
    client.send("INCRBY a 7", "PUBLISH c m3", "INCR a", "BLPOP q 0").read(10);
    client(primary, "PUBLISH c m4", "LPUSH q x", "PUBLISH c m5");
    assertThat(client.read(0)).isEmpty();
    primary.kill();

    String output = client.read(5_000).replace(">3 $7 message $1 c $2 ", "");
    assertThat(output.replace(" >2 $10 invalidate _", ""))
        .isEqualTo("m1 :0 m2 :7 :1 m3 :8 m4 *2 $1 q $1 x m5");
    assertThat(client.call("INCR a")).isEqualTo(":9");
  }

  @Test
  void aBlockedSubscriberIsServedAfterEarlierMessages() {
    assumeFalse(this instanceof Routed, "with shards, messages have no order relative to replies");
    RawClient client = client(proxy, "HELLO 3", "SUBSCRIBE c", "BLPOP q 0");
    client(primary, "PUBLISH c m1", "LPUSH q x", "PUBLISH c m2");
    assertThat(client.read(100)).containsSubsequence("m1", "x", "m2");
  }

  @Test
  void aSubscriptionWhoseConfirmationWasLostMissesNothing() {
    assumeFalse(this instanceof Routed, "a router sends nothing behind an unconfirmed SUBSCRIBE");
    RawClient client = client(proxy, "HELLO 3", "DEL a");
    deafenProxy(60_000);
    client.call("SUBSCRIBE c", "INCR a");
    primary.call("PUBLISH", "c", "m");
    client.call("INCR a");
    primary.kill();
    assertThat(client.read(3_000)).contains(":2").containsOnlyOnce("message $1 c $1 m");
  }

  @Test
  void thePrimarysLimitClosesOnlyTheSlowSubscriber() {
    group
        .nodes()
        .forEach(
            node ->
                node.require("CONFIG", "SET", "client-output-buffer-limit", "pubsub 300kb 0 0"));
    RawClient slow = client(proxy, "SUBSCRIBE c").stopReading();
    RawClient fast = client(proxy, "SUBSCRIBE c");
    for (int i = 0; i < 20; i++) {
      primary.call("PUBLISH", "c", "x".repeat(100_000));
      assertThat(fast.read(20)).hasSizeGreaterThan(100_000);
    }
    slow.readAll(2_000_000);
    assertThat(slow.isClosed()).isTrue();
  }

  @Test
  void aRelayThatFallsBehindLosesOnlyTheSubscribersOfTheFlood() {
    RawClient flooded = client(proxy, "SUBSCRIBE flood");
    RawClient quiet = client(proxy, "SUBSCRIBE c");
    primary
        .node()
        .sessions()
        .forEach(
            session -> {
              if (session.isRelayed()) {
                ((SimNetwork.SimConnection) session.connection().carrier()).boundSocketBuffers();
              }
            });
    deafenProxy(2_000);
    for (int i = 0; i < 60; i++) {
      primary.call("PUBLISH", "flood", "x".repeat(400_000));
    }
    primary.call("PUBLISH", "c", "m");
    assertThat(quiet.read(4_000)).isEqualTo("*3 $7 message $1 c $1 m");
    assertThat(flooded.isClosed()).isTrue();
  }

  private SimMachine smallProxy() {
    scenario.dataLimitBytes = 1 << 20;
    SimMachine small =
        scenario.proxy("10.0.1.2", List.of(new Address(primary.address(), primary.port())));
    scenario.run(300);
    return small;
  }

  @ParameterizedTest
  @CsvSource({"200000", "700000"})
  @Tag("slow")
  void aSubscriberThatFillsItsRelayCostsNoOther(int length) {
    SimMachine small = smallProxy();
    RawClient slow = client(small, "SUBSCRIBE flood").stopReading();
    RawClient fast = client(small, "SUBSCRIBE c");
    int encodedLength = RawClient.encode("message", "c", "x".repeat(length)).length();
    for (int i = 0; i < 20; i++) {
      primary.call("PUBLISH", "flood", "x".repeat(i < 4 ? 800_000 : 150_000));
      primary.call("PUBLISH", "c", "x".repeat(length));
      assertThat(fast.readAll(encodedLength).length()).isEqualTo(encodedLength);
    }
    slow.readAll(6_000_000);
    assertThat(slow.isClosed()).isTrue();
  }

  @Test
  void aBatchThatExceedsItsRelayClosesOnlyTheSubscribersOfTheFlood() {
    SimMachine small = smallProxy();
    RawClient flooded = client(small, "PSUBSCRIBE f*");
    RawClient quiet = client(small, "SUBSCRIBE c");
    String script = "for i = 1, 3000 do redis.call('PUBLISH', ARGV[1] .. i, '') end";
    primary.call("EVAL", script + " redis.call('PUBLISH', 'c', 'm')", "0", "f".repeat(2_000));
    assertThat(quiet.read(2_000)).isEqualTo("*3 $7 message $1 c $1 m");
    assertThat(flooded.isClosed()).isTrue();
  }

  @Test
  void anOversizedBatchWithASubscribersReplyClosesNoOther() {
    SimMachine small = smallProxy();
    RawClient flooded = client(small, "HELLO 3", "PSUBSCRIBE f*");
    RawClient quiet = client(small, "SUBSCRIBE c");
    String script = "for i = 1, 3000 do redis.call('PUBLISH', ARGV[1] .. i, '') end";
    flooded
        .send("PING", "EVAL " + script.replace(' ', '\t') + " 0 " + "f".repeat(2_000))
        .read(2_000);
    primary.call("PUBLISH", "c", "m");
    assertThat(quiet.read(100)).isEqualTo("*3 $7 message $1 c $1 m");
    assertThat(flooded.isClosed()).isTrue();
  }

  @Test
  void aReadIsNotOlderThanADeliveredMessage() {
    RawClient subscriber = client(replica, "SUBSCRIBE c");
    RawClient reader = new RawClient(scenario, replica, ReadPortTest.PORT);
    scenario.run(500);
    replica
        .node()
        .sessions()
        .forEach(
            session -> {
              if (session.isPrimary()) {
                session.connection().pauseReading();
              }
            });
    client(primary, "SET a new", "PUBLISH c m");
    assertThat(subscriber.read(0)).endsWith("m");
    assertThat(replica.node().stream().offset()).isLessThan(primary.node().stream().offset());
    assertThat(reader.call("GET a")).isEqualTo("$3 new");
  }
}
