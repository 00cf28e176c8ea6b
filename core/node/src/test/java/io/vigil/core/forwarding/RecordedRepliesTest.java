package io.vigil.core.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.ByteString;
import io.vigil.core.node.TestClient;
import io.vigil.core.node.TestSocket;
import io.vigil.core.relay.CloseCode;
import io.vigil.core.relay.Frame;
import io.vigil.core.relay.FrameLog;
import io.vigil.core.relay.Relay;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.session.Sessions;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which replies a primary records for a relay that may miss them, and for how long. */
class RecordedRepliesTest extends PrimaryFixture {
  private final PlayedRelay.Client client = relay.open();

  @Test
  void readsBeforeAWriteAreRecordedAndLaterOnesRunAgain() {
    String big = storeBig(6 * KIB);
    relay.deaf = true;
    client.send("GET n").send("GET big").send("INCR n").send("GET n").send("INCR n").send("GET n");
    own.call("INCR n");
    assertThat(resume(client)).isEqualTo("$-1 " + big + " :1 $1 1 :2 $1 3");
    assertThat(resumeAfter(client, "INCR n")).isEqualTo(":4");
    assertThat(entry(client).output.size()).isEqualTo(":4\r\n".length());
    assertThat(entry(client).state).isNull();
  }

  @Test
  void aSecondLossOfTheSameRepliesChangesNothing() {
    relay.deaf = true;
    client.send("SELECT 1", "INCR n");
    relay.connect();
    relay.deaf = true;
    client.open();
    assertThat(resumeAfter(client, "INCR n")).isEqualTo("+OK :1 :2");
    assertThat(client.call("GET n")).isEqualTo("$1 2");
  }

  @Test
  void longReadsBehindTheLastWriteStayOutOfTheStreamUnlessTheStateChanges() {
    String big = storeBig(Frame.ACKNOWLEDGED_BYTES);
    client.call("PING");
    long before = forwarding.offset();
    assertThat(resumeAfter(client, "INCR n", "GET big", "GET n")).isEqualTo(":1 " + big + " $1 1");
    assertThat(forwarding.offset() - before).isLessThan(KIB);
    assertThat(resumeAfter(client, "INCR n", "GET big", "INCR n")).isEqualTo(":2 " + big + " :3");
    assertThat(resumeAfter(client, "INCR n", "GET big", "MULTI", "INCR n"))
        .isEqualTo(":4 " + big + " +OK +QUEUED");
    assertThat(resumeAfter(client, "EXEC", "GET big", "SELECT 1"))
        .isEqualTo("*1 :5 " + big + " +OK");
  }

  @Test
  void aReplyThatMayHoldAPasswordClosesItsClientInsteadOfBeingRecorded() {
    for (String secret :
        List.of(
            TestSocket.encode("CONFIG GET port"),
            TestSocket.encode("AUHT pw"),
            TestSocket.encode("AUTH pw"),
            TestSocket.encode("MULTI", "ACL WHOAMI", "EXEC"),
            TestClient.encode(Relay.SPOOL, "pw"))) {
      var each = relay.open();
      assertThat(each.sendBytes(secret).read()).isNotEmpty();
      assertThat(resumeAfter(each, "SET k v")).isEqualTo("+OK");
      relay.deaf = true;
      assertThat(resumeAfter(each.sendBytes(secret), "SET k v")).isEmpty();
      assertThat(each.closeReason).as(secret).isEqualTo(CloseCode.REPLY_LOST.text);
    }
    var harmless = relay.open();
    relay.deaf = true;
    harmless.sendBytes(TestClient.encode(Relay.REFUSED, "ERR no", ""));
    assertThat(resumeAfter(harmless, "ACL WHOAMI", "INCR k", "DEL k"))
        .startsWith("-ERR no $7 default -ERR")
        .endsWith(":1");
  }

  @Test
  void aWriteWaitsUntilTheRelayHasRepliesThatAreTooLongToRecord() {
    String big = storeBig(256 * KIB);
    assertThat(client.call("GET big", "GET n", "MULTI", "INCR n", "EXEC"))
        .isEqualTo(big + " $-1 +OK +QUEUED");
    advanceMs(3_000);
    assertThat(client.read()).isEmpty();
    assertThat(client.acknowledge().read()).isEqualTo("*1 :1");
    assertThat(client.call("GET big", "NOPE", "INCR n"))
        .contains("unknown command")
        .doesNotContain(":2");
    relay.send(Frame.FINISH, client.number);
    assertThat(client.read()).isEqualTo(":2");
    relay.send(Frame.CLOSE, relay.open().send("GET big", "INCR n").number);
    assertThat(own.call("GET n")).isEqualTo("$1 3");
  }

  @Test
  void aClientThatReadsOnlyAfterItsPipelineIsNotKeptWaiting() {
    storeBig(256 * KIB);
    client.outputLimit = KIB;
    client.send("GET big", "INCR n", "INCR n");
    advanceMs(1_000);
    assertThat(own.call("GET n")).isEqualTo("$-1");
    advanceMs(1_000);
    assertThat(own.call("GET n")).isEqualTo("$1 2");
    client.outputLimit = 1_024 * KIB;
    assertThat(client.acknowledge().read()).endsWith(":1 :2");
    assertThat(client.call("GET big", "INCR n")).endsWith("x");
  }

  @Test
  void underPressureSentRepliesAreNotKeptSoTheNextWriteWaits() {
    storeBig(6 * KIB);
    causePressure();
    relay.deaf = true;
    client.send("GET big").send("INCR n");
    assertThat(own.call("GET n")).isEqualTo("$-1");
    relay.send(Frame.FINISH, client.number);
    assertThat(resume(client)).isEmpty();
    assertThat(client.closeReason).isEqualTo(CloseCode.REPLY_LOST.text);
  }

  @Test
  void aFullTableTakesOnlyShortRepliesAndDropsAbsentRelaysEarly() {
    int third = (int) (forwarding.sessions.budget().capacityBytes() / 8 / 3);
    String longReply = "EVAL redis.call('incr','n')return(('x'):rep(ARGV[1])) 0 ";
    own.call("INCR n");
    storeBig(6 * KIB);
    PlayedRelay other = new PlayedRelay(group, "other");
    other.deaf = true;
    for (long room = 3L * third;
        room > 8 * KIB;
        room = forwarding.sessions.budget().capacityBytes() / 8 - forwarding.table.heapBytes()) {
      var each = other.open().send(longReply + room / 3);
      assertThat(forwarding.table.entry(other.id, each.number).output.size()).isPositive();
    }
    assertThat(client.call("GET big", "DEL n")).endsWith("x");
    assertThat(resumeAfter(client)).isEqualTo(":1");
    resumeAfter(client, longReply + 16 * KIB);
    assertThat(client.closeReason).isEqualTo(CloseCode.REPLY_LOST.text);
    other.link.hangUp();
    advanceMs(1_000);
    assertThat(forwarding.table.has(other.id)).isTrue();
    advanceMs(1_000);
    assertThat(forwarding.table.relays()).containsExactly(relay.id);
  }

  @Test
  void aWriteWhoseClientIsClosedForItsReplyDoesNotRunAgain() {
    storeBig(40 * KIB);
    node.configure("client-output-buffer-limit", "normal 20000 0 0");
    assertThat(resumeAfter(client, "GETDEL big")).isEmpty();
    assertThat(client.closeReason).isEqualTo(CloseCode.REPLY_LOST.text);
  }

  @Test
  void aRecordShrinksOnceItIsAcknowledgedAndItsClientIsIdle() {
    var named = relay.open().send("CLIENT SETNAME me", "INCR n");
    var small = relay.open().send("PING").send("INCR n").acknowledge();
    storeBig(2 * KIB);
    client.send("PING").send("GETDEL big");
    advanceMs(2_000);
    assertThat(info("vigil_reply_table_bytes")).isGreaterThan(2 * KIB);
    client.send("PING");
    named.acknowledge();
    advanceMs(1_000);
    assertThat(entry(named).state).isNull();
    assertThat(entry(client).output.size()).isPositive();
    advanceMs(1_000);
    assertThat(entry(client).output.size()).isZero();
    assertThat(entry(small).output.size()).as("not worth a record").isPositive();
  }

  @Test
  void aRecordGoesWithItsChannelButNotDuringAPause() {
    client.send("INCR n");
    var closed = relay.open().send("INCR n");
    var killed = relay.open().send("INCR n", "QUIT");
    relay.open().send("INCR n");
    relay.send(Frame.CLOSE, closed.number);
    relay.send(Frame.ACTIVE, killed.number);
    own.call("CLIENT PAUSE 9000 WRITE");
    long paused = forwarding.offset();
    advanceMs(1_000);
    assertThat(forwarding.offset()).isEqualTo(paused);
    own.call("CLIENT UNPAUSE");
    advanceMs(1_000);
    assertThat(info("vigil_reply_table_entries")).isEqualTo(3);
    relay.send(Frame.CLOSE, killed.number);
    advanceMs(1_000);
    assertThat(entry(killed)).isNull();
    resume(client);
    relay.send(Frame.RESUMED);
    advanceMs(1_000);
    assertThat(forwarding.table.channelsOf(relay.id)).containsExactly(client.number);
    long idle = forwarding.offset();
    relay.send(Frame.CLOSE, relay.open().number);
    advanceMs(1_000);
    assertThat(forwarding.offset()).isEqualTo(idle);
  }

  @Test
  void aSilentRelayLosesItsLinkAndLaterItsRecords() {
    client.send("INCR n");
    group.skipMs(30_000);
    assertThat(relay.link.closeReason()).isNull();
    group.skipMs(1_000);
    assertThat(relay.link.closeReason()).isEqualTo("the relay is silent");
    group.skipMs(Relay.RETENTION_MS - 1_000);
    assertThat(forwarding.table.generation()).isZero();
    group.skipMs(1_000);
    assertThat(entry(client)).isNull();
    assertThat(forwarding.table.generation()).isPositive();
  }

  @Test
  void theCommandsOfOneReadShareATransactionThatAnAdministrativeCommandEnds() {
    var other = relay.open();
    String incr = TestSocket.encode("INCR n");
    relay.write(client.frameWith(incr) + other.frameWith(incr));
    assertThat(entry(client).messagesFrom).isEqualTo(entry(other).messagesFrom);
    for (String between : List.of("DBSIZE", "CLIENT UNPAUSE", "EXEC")) {
      relay.write(client.frameWith(incr + TestSocket.encode(between)) + other.frameWith(incr));
      assertThat(entry(client).messagesFrom).as(between).isLessThan(entry(other).messagesFrom);
      assertThat(client.done - entry(client).done).isEqualTo(TestSocket.encode(between).length());
    }
    relay.write(
        client.frameWith(TestSocket.encode("EVAL redis.call('set','k',('x'):rep(270000)) 0"))
            + other.frameWith(incr));
    assertThat(entry(client).messagesFrom)
        .as("a long transaction")
        .isLessThan(entry(other).messagesFrom);
  }

  @Test
  void noCheckpointAndNoWelcomePrecedesTheCommit() {
    var silent = relay.open().send("CLIENT REPLY OFF");
    relay.frames.takeTypes();
    commits(false);
    client.send("INCR n");
    silent.send("INCR n");
    assertThat(relay.frames.takeTypes()).isEmpty();
    commits(true);
    assertThat(relay.frames.takeTypes()).isEqualTo("CHECKPOINT CHECKPOINT");
    commits(false);
    client.send("INCR n");
    TestSocket earlier = relay.link;
    relay.connect();
    assertThat(earlier.closeReason()).contains("reconnected");
    relay.ping();
    assertThat(relay.link.closeReason()).isEqualTo("protocol error");
    relay.connect();
    own.send("INCR n");
    assertThat(relay.frames.takeTypes()).isEmpty();
    commits(true);
    assertThat(relay.frames.takeTypes()).startsWith("WELCOME");
  }

  @Test
  void aSlowScriptIsReportedWhileItRunsAndRecordedWhenItEnds() {

    var other = relay.open();
    assertThat(relay.link.busyMessage(false)).isNull();
    startScript(() -> client.send(SLOW_SCRIPT));
    other.send("GET n");
    relay.frames.takeTypes();
    advanceMs(50);
    FrameLog.Received report = relay.frames.takeOnly(Frame.RUNNING);
    assertThat(IntStream.range(0, 3).mapToLong(report::number))
        .containsExactly(client.number, (long) TestSocket.encode(SLOW_SCRIPT).length(), 0L);
    assertThat(relay.link.busyMessage(true)).endsWith(1);
    relay.deaf = true;
    finishScript();
    assertThat(relay.link.busyMessage(false)).isNull();
    assertThat(resume(client)).isEqualTo(":2");
  }

  @Test
  void aTransactionWithASlowScriptIsAnsweredAsAWhole() {
    client.call("MULTI", "SELECT 1", SLOW_SCRIPT, "INCR n");
    startScript(() -> client.send("EXEC"));
    assertThat(client.read()).isEmpty();
    assertThat(client.state.database()).isZero();
    relay.deaf = true;
    finishScript();
    assertThat(resume(client)).isEqualTo("*3 +OK :2 :3");
    assertThat(client.call("GET n")).isEqualTo("$1 3");
  }

  @Test
  void aRelayIsNotWelcomedWhileItsEarlierScriptRuns() {
    startScript(() -> client.send(SLOW_SCRIPT));
    relay.frames.takeTypes();
    relay.connect();
    assertThat(relay.frames.takeTypes()).isEmpty();
    finishScript();
    relay.frames.takeOnly(Frame.WELCOME);
    relay.ping();
    assertThat(client.open().closeReason).isEqualTo(CloseCode.REPLY_LOST.text);
    assertThat(own.call("GET n")).isEqualTo("$1 2");
  }

  @Test
  void scriptsAreRecordedForTheNextPrimaryUntilTheyAreFlushed() {
    own.call(
        "EVAL return(1) 0",
        "EVAL --" + "x".repeat(EvalScripts.MAX_SCRIPT_BYTES) + " 0",
        "CLIENT PAUSE 9000 WRITE",
        "EVAL_RO return(2) 0",
        "CLIENT UNPAUSE");
    assertThat(forwarding.table.scripts()).containsExactly(ByteString.of("return(1)"));
    own.call("SCRIPT FLUSH");
    assertThat(forwarding.table.scripts()).isEmpty();
  }

  @Test
  void aRelayThatNeverClosesItsChannelsGetsNoNewOnes() {
    client.call("INCR n");
    ByteQueue entries = new ByteQueue();
    for (int number = 0; number < 20_000; number++) {
      ReplyTable.progress(entries, number, 1, 1, null, null);
      ReplyTable.output(entries, 0, 0, 0);
    }
    forwarding.table.apply(entries.array(), 0, entries.size(), false);
    assertThat(relay.open().read()).isEqualTo(Sessions.NO_MEMORY.strip());
    assertThat(resumeAfter(client, "INCR n")).isEqualTo(":2");
  }
}
