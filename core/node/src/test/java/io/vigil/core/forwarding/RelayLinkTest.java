package io.vigil.core.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.MemoryBudget;
import io.vigil.core.node.TestClient;
import io.vigil.core.node.TestSocket;
import io.vigil.core.relay.CloseCode;
import io.vigil.core.relay.ConnectionState;
import io.vigil.core.relay.Frame;
import io.vigil.core.relay.FrameLog;
import io.vigil.core.relay.Greeting;
import io.vigil.core.relay.NodeReport;
import io.vigil.core.relay.Relay;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.router.LocalSlots;
import io.vigil.core.session.Session;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The primary's end of a link: who may open one, the lease, the windows, and how channels end. */
class RelayLinkTest extends PrimaryFixture {
  private final PlayedRelay.Client client = relay.open();

  private static String greeting(long epoch, boolean isNode, long revision) {
    return TestClient.encode(
        "AUTH", Greeting.USER, new Greeting("new", epoch, isNode, revision, null).encode());
  }

  private String replyTo(String request) {
    return group.connect(node).write(request).read();
  }

  @Test
  void onlyAFreshConnectionToACurrentPrimaryBecomesALink() {
    String valid = greeting(forwarding.epoch(), false, Frame.REVISION);
    for (String request :
        List.of(valid, TestClient.encode("AUTH", Greeting.USER, NodeReport.REQUEST))) {
      assertThat(group.connect(node).send("PING").write(request).read()).startsWith("+PONG -ERR");
      assertThat(relay.open().sendBytes(request).read()).startsWith("-ERR");
      assertThat(
              group
                  .connect(node)
                  .send("CLIENT REPLY OFF", "MULTI")
                  .write(request)
                  .send("EXEC")
                  .call("CLIENT REPLY ON"))
          .isEqualTo("+OK");
    }
    for (String earlier : List.of("MONITOR", "CLIENT TRACKING ON")) {
      assertThat(
              group.connect(node).send("CLIENT REPLY OFF", earlier).write(valid).session().peer())
          .isNull();
    }
    assertThat(replyTo(TestClient.encode("AUTH", Greeting.USER, "nonsense"))).startsWith("-ERR");
    assertThat(replyTo(greeting(forwarding.epoch() + 1, false, Frame.REVISION)))
        .contains("not the primary");
    assertThat(replyTo(greeting(0, false, Frame.REVISION - 1))).contains("upgrade it to 0.9.0");
    assertThat(replyTo(greeting(0, true, Frame.REVISION))).contains("not heard from");
    node.configure("slowlog-log-slower-than", "0");
    assertThat(group.connect(node).write(valid).session().name()).hasToString("vigil-relay");
    assertThat(own.call("SLOWLOG GET")).doesNotContain("new");
  }

  @Test
  void newRulesForRelaysAlsoEndTheLinksThatBreakThem() {
    PlayedRelay router = new PlayedRelay(group, "new");
    forwarding.restrictRelays(greeting -> greeting.secret().equals("new") ? "ERR foreign" : null);
    assertThat(router.link.closeReason()).isEqualTo("ERR foreign");
    assertThat(replyTo(greeting(0, false, Frame.REVISION))).isEqualTo("-ERR foreign");
    assertThat(relay.link.closeReason()).isNull();
  }

  @Test
  void aChannelThatIsOpenedTwiceOrLeavesItsWindowEndsTheLink() {
    String full = "\n".repeat(Frame.INPUT_WINDOW_BYTES);
    assertThat(client.sendBytes(full).call("PING")).isEqualTo("+PONG");
    for (Runnable breach :
        List.<Runnable>of(
            client::open,
            () -> relay.send(Frame.INPUT, relay.open().number, 0, 0, 0, /* position */ 1),
            () -> relay.open().sendBytes(full + "\n"))) {
      breach.run();
      assertThat(relay.link.closeReason()).isEqualTo("protocol error");
      relay.connect();
    }
  }

  @Test
  void afterASecondOfSilenceCommandsWaitForAPingThatFollowsALaterPong() {
    var blocked = relay.open().send("BLPOP l 0");
    var late = relay.open();
    var prompt = relay.open();
    group.advanceMs(750);
    assertThat(client.call("INCR n")).isEqualTo(":1");
    assertThat(relay.frames.takeOnly(Frame.PONG).number(2)).as("lapsed").isZero();
    group.advanceMs(1_000);
    client.send("INCR n").send("GET n");
    own.call("RPUSH l x");
    relay.send(Frame.FINISH, late.send("INCR late").number, 1_749);
    relay.send(Frame.FINISH, prompt.send("INCR prompt").number, 1_750);
    relay.ping();
    assertThat(relay.frames.takeOnly(Frame.PONG).number(2)).as("lapsed").isOne();
    assertThat(client.read() + blocked.read()).isEmpty();
    relay.ping();
    assertThat(client.read()).isEqualTo(":2 $1 2");
    assertThat(blocked.read()).isEqualTo("*2 $1 l $1 x");
    assertThat(late.closeReason).endsWith("have come late");
    assertThat(own.call("MGET late prompt")).isEqualTo("*2 $-1 $1 1");
  }

  @Test
  void trafficWithoutPingsDoesNotExtendTheLease() {
    for (int ms = 500; ms <= 3_000; ms += 500) {
      group.advanceMs(500);
      assertThat(client.call("PING")).isEqualTo(ms < 3_000 ? "+PONG" : "");
    }
  }

  @Test
  void outputStopsAtTheRelaysLimitAndAtAFullLink() {
    storeBig(200 * KIB);
    relay.frames.takeTypes();
    client.outputLimit = 10;
    assertThat(client.call("GET big")).isEqualTo("$204800 x");
    assertThat(relay.frames.takeTypes()).isEqualTo("OUTPUT");
    relay.link.reads(false);
    var readers = Stream.generate(() -> relay.open().send("GET big")).limit(3).toList();
    assertThat(relay.link.output().pendingBytes())
        .isLessThan(Frame.BACKLOG_BYTES + Frame.CHUNK_BYTES);
    Session killed = client.session();
    killed.close("killed");
    assertThat(info("vigil_relayed_clients")).isEqualTo(3);
    assertThat(killed.connection().output().isEmpty()).isTrue();
    relay.link.reads(true);
    assertThat(readers).allMatch(each -> each.read().length() > 200 * KIB);
    assertThat(client.closeReason).isEqualTo("killed");
  }

  @Test
  void inputIsCreditedIfNoCheckpointOpensTheWindow() {
    String set = "SET k " + "x".repeat(Frame.MIN_INPUT_WINDOW_BYTES);
    client.send(set);
    assertThat(relay.frames.take(Frame.CREDIT)).isEmpty();
    client.send("MULTI");
    assertThat(relay.frames.takeOnly(Frame.CREDIT).number(1)).isEqualTo(client.done);
    client.send("PING");
    assertThat(relay.frames.take(Frame.CREDIT)).isEmpty();
    relay.open(each -> each.outputLimit = 0).send(set);
    relay.frames.takeOnly(Frame.CREDIT);
    relay.open().send("SET k " + "x".repeat(64 * KIB));
    relay.frames.takeOnly(Frame.CREDIT);
    relay.open().sendBytes("*2\r\n$4\r\nECHO\r\n$100000\r\n" + "x".repeat(70_000));
    assertThat(relay.frames.takeOnly(Frame.CREDIT).number(2))
        .as("reserved")
        .isBetween(1L, 100_000L);
  }

  @Test
  void aStateIsSentOnlyWhenItChanges() {
    ConnectionState first = client.send("PING").state;
    assertThat(client.send("PING").state).isSameAs(first);
  }

  @Test
  void inputBehindAPausedSessionWaitsAndItsBuffersAreFreedLater() {
    group.advanceMs(1_000);
    String echo = "ECHO " + "x".repeat(20 * KIB);
    client.send("PING");
    long charged = forwarding.sessions.budget().chargedBytes();
    client.send(echo);
    assertThat(client.session().parser().pendingBytes()).isZero();
    assertThat(forwarding.sessions.budget().chargedBytes() - charged).isGreaterThan(20 * KIB);
    relay.ping();
    relay.ping();
    assertThat(client.read()).startsWith("+PONG $20480");
    assertThat(info("vigil_relay_buffer_bytes")).isGreaterThan(40 * KIB);
    client.acknowledge();
    advanceMs(2_000);
    assertThat(client.session().attachment().heapBytes())
        .isEqualTo(relay.open().session().attachment().heapBytes());
  }

  @Test
  void aThrottledClientGoesOnAsItsOutputLeavesOrEndsWithItsChannel() {
    String big = storeBig(9 * KIB);
    causePressure();
    assertThat(client.call("GET big", "GET big", "PING")).isEqualTo(big + " " + big + " +PONG");
    relay.send(
        Frame.CLOSE, relay.open(each -> each.outputLimit = 0).send("GET big", "GET big").number);
    assertThat(info("vigil_relayed_clients")).isOne();
  }

  @Test
  void allInputOfAClosedChannelStillRuns() {
    String pipeline = TestSocket.encode("INCR n").repeat(100);
    group.advanceMs(1_000);
    client.sendBytes(pipeline).sendBytes(pipeline);
    var single = relay.open().send("INCR n");
    relay.send(Frame.CLOSE, client.number);
    relay.send(Frame.CLOSE, single.number);
    relay.ping();
    relay.ping();
    assertThat(own.call("GET n")).isEqualTo("$3 201");
    assertThat(info("vigil_relayed_clients")).isZero();
    assertThat(client.closeReason).isNull();
  }

  @Test
  void aBlockedClientThatMayHaveGoneTakesNothing() {
    for (Frame end : List.of(Frame.FINISH, Frame.CLOSE)) {
      var blocked = relay.open().send("BLPOP l 0");
      relay.write(
          FrameLog.encode(end, FrameLog.numbers(blocked.number), "")
              + client.frameWith(TestSocket.encode("RPUSH l x", "DEL l")));
      assertThat(client.read()).isEqualTo(":1 :1");
      assertThat(blocked.session()).isNull();
    }
  }

  @Test
  void aBlockedCommandIsReportedOnceWithIdsThatHaveCommitted() {
    relay.open().send("WAIT 1 0").acknowledge();
    assertThat(relay.frames.take(Frame.WAITING)).hasSize(1);
    commits(false);
    relay.open().send("XADD s 5-5 f v", "BLPOP l 0");
    client.send("XREAD BLOCK 0 STREAMS s $");
    assertThat(relay.frames.take(Frame.WAITING)).isEmpty();
    commits(true);
    assertThat(relay.frames.take(Frame.WAITING))
        .hasSize(2)
        .anyMatch(each -> each.body().toString().contains("5-5"));
  }

  @Test
  void quitAndProtocolErrorsEndAChannelAfterItsReplies() {
    commits(false);
    client.send("INCR n", "QUIT").send("INCR n");
    assertThat(client.closeReason).isNull();
    commits(true);
    assertThat(client.read()).isEqualTo(":1 +OK");
    assertThat(client.closeReason).isNotNull();
    for (String error : List.of("", "ERR bad")) {
      var each = relay.open().sendBytes(TestClient.encode(Relay.REFUSED, error, "close"));
      assertThat(each.read()).isEqualTo(error.isEmpty() ? "" : "-ERR bad");
      assertThat(each.closeReason).isEqualTo("protocol error");
    }
  }

  @Test
  void aRefusalFailsItsTransactionAndCannotInventAnErrorCode() {
    assertThat(
            client
                .send("MULTI")
                .sendBytes(TestClient.encode(Relay.REFUSED, LocalSlots.CROSS_SLOT, ""))
                .call("EXEC"))
        .contains("-CROSSSLOT", "-EXECABORT");
    for (String request :
        List.of(
            TestClient.encode(Relay.REFUSED, "NEW code", ""),
            TestClient.encode(Relay.REFUSED, "ERR no"),
            TestClient.encode("other refused", "ERR no", ""))) {
      assertThat(client.sendBytes(request).read()).contains("unknown command");
    }
    assertThat(client.call("PSYNC ? -1")).contains("concerns a single node");
    assertThat(client.call("MULTI", "PSYNC ? -1")).contains("inside a transaction");
  }

  @Test
  void aMoveIsPromisedOnlyWithAllEarlierReplies() {
    var killed = relay.open();
    commits(false);
    for (var each : List.of(client, killed)) {
      Forwarding.closeBeforeCommand(each.send("INCR n", "BLPOP l 0").session(), CloseCode.MOVED);
    }
    killed.session().close("killed");
    own.send("RPUSH l x");
    commits(true);
    assertThat(client.read()).isEqualTo(":1");
    assertThat(client.done).isEqualTo(TestSocket.encode("INCR n").length());
    assertThat(client.closeReason).isEqualTo(CloseCode.MOVED.text);
    assertThat(killed.closeReason).isEqualTo("killed");
  }

  @Test
  void thePrimaryLeavesTheIdleTimeoutToTheRelay() {
    node.configure("timeout", "1");
    group.advanceMs(4_000);
    assertThat(client.session()).isNotNull();
  }

  @Test
  void aRefusedClientGetsTheErrorOnlyInPlaceOfItsFirstReply() {
    assertThat(relay.open(each -> each.address = "192.0.2.1:1").read()).startsWith("-DENIED");
    var silent = relay.open().send("CLIENT REPLY OFF");
    client.call("PING");
    for (var each : List.of(client, silent)) {
      each.address = "192.0.2.1:1";
      assertThat(resume(each)).isEmpty();
      assertThat(each.closeReason).startsWith("-DENIED");
    }
  }

  @Test
  void whenMemoryRunsOutALinkNeedsALoggedInClientToHoldMuch() {
    PlayedRelay stranger = new PlayedRelay(group, "new");
    PlayedRelay modest = new PlayedRelay(group, "modest");
    String start =
        FrameLog.encode(Frame.PING, new ByteQueue(), "x".repeat(2_000 * KIB))
            .substring(0, 20 * KIB);
    MemoryBudget budget = forwarding.sessions.budget();
    long charged = budget.chargedBytes();
    stranger.write(start);
    assertThat(stranger.link.closeReason()).isNull();
    assertThat(budget.chargedBytes() - charged).isGreaterThanOrEqualTo(20 * KIB);
    budget.charge(budget.availableBytes() + 100 * KIB);
    stranger.write("x");
    modest.ping();
    relay.write(start);
    assertThat(stranger.link.closeReason()).endsWith("too much memory");
    assertThat(modest.link.closeReason()).isNull();
    assertThat(relay.link.closeReason()).isNull();
  }

  @Test
  void aWatchingProxyGetsEachShardMapOnceAndMustRead() {
    TestSocket proxy =
        group.connect(node).write(TestClient.encode("AUTH", Greeting.USER, NodeReport.REQUEST));
    assertThat(proxy.read()).startsWith("*3").contains("127.0.0.1:7000");
    assertThat(proxy.busyMessage(false)).isNotEmpty();
    NodeReport.Sharding sharding =
        new NodeReport.Sharding("0-9", 0, "the-map", true, Map.of(), false);
    forwarding.announce(sharding);
    assertThat(proxy.read()).contains("the-map");
    forwarding.announce(sharding);
    assertThat(proxy.read()).isEmpty();
    node.configure("vigil-group-open-discovery", "no");
    assertThat(proxy.write("?").read()).contains("0-9", "7000").doesNotContain("the-map");
    own.call("CONFIG SET requirepass pw");
    TestSocket stranger =
        group.connect(node).write(TestClient.encode("AUTH", Greeting.USER, NodeReport.REQUEST));
    assertThat(stranger.read()).doesNotContain(":7000", "the-map");
    node.configure("vigil-group-open-discovery", "yes");
    assertThat(stranger.write("?").read()).contains(":7000", "the-map");
    proxy.reads(false);
    forwarding.announce(
        new NodeReport.Sharding("", 0, "x".repeat(32 * KIB), true, Map.of(), false));
    assertThat(proxy.write("?").closeReason()).isEqualTo("the proxy does not read");
  }
}
