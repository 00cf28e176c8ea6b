package io.vigil.core.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.TestSocket;
import io.vigil.core.relay.Attempts;
import io.vigil.core.relay.CloseCode;
import io.vigil.core.relay.ConnectionState;
import io.vigil.core.relay.FrameLog;
import io.vigil.core.relay.Suspicion;
import io.vigil.core.router.Bypass;
import io.vigil.core.session.BlockedReason;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a serving primary keeps for its own clients, and how it closes them. */
class JournalTest extends PrimaryFixture {
  private static final String SET = "SET k " + "x".repeat(20 * KIB);

  /** Stands for a router's client. */
  static final class Routed implements Bypass.Client {
    Attempts attempts;

    @Override
    public long heapBytes() {
      return 7;
    }

    @Override
    public boolean hasBacklog() {
      return true;
    }

    @Override
    public void routeAgain(Attempts value) {
      attempts = value;
    }
  }

  private Journal journal() {
    return (Journal) own.session().attachment();
  }

  @Test
  void commandsAreKeptOnlyUntilTheirRepliesLeave() {
    own.call("HELLO 3", "SUBSCRIBE a");
    assertThat(journal().heapBytes()).isZero();
    assertThat(journal().isExemptFromTimeout()).isFalse();
    commits(false);
    own.send(SET, "GET n");
    relay.open().send("PUBLISH a 1");
    assertThat(journal().transitBytes()).isEqualTo(TestSocket.encode(SET, "GET n").length());
    commits(true);
    assertThat(journal().input().size()).isZero();
    assertThat(journal().listed).isFalse();
    assertThat(journal().heapBytes()).isPositive();
    long charged = forwarding.sessions.budget().chargedBytes();
    advanceMs(1_000);
    assertThat(journal().heapBytes()).isZero();
    assertThat(forwarding.sessions.budget().chargedBytes()).isLessThan(charged - 16 * KIB);
    own.send("BLPOP l 0");
    assertThat(journal().transitBytes()).isZero();
  }

  @Test
  void aCommandThatCrashesTheNodeIsInDoubtLikeTheUncommittedOnes() {
    commits(false);
    own.send("INCR n");
    forwarding.own.crashed(own.session(), own.session().connection().written().writtenBytes());
    own.session().flush();
    assertThat(own.read()).matches("(-INDOUBT [^-]+){2}");
    assertThat(node.world().logged()).anyMatch(line -> line.contains("user=default"));
  }

  @Test
  void aCloseInDoubtAnswersABlockedCommandAndThoseBehindItUpToAnUnfinishedTransaction() {
    commits(false);
    own.send("INCR n", "BLPOP l 0", "MULTI", "INCR n", "EXEC", "MULTI", "INCR n");
    own.session().close("killed");
    assertThat(own.read()).matches("(-INDOUBT [^-]+){2}(-MASTERDOWN [^-]+){3}");
    assertThat(node.world().logged()).anyMatch(line -> line.contains("replies missing"));
  }

  @Test
  void aCongestedPrimaryLetsALongPipelineWaitForItsCommit() {
    commits(false);
    group.connect(node).send("SET big " + "x".repeat(600 * KIB));
    own.send(SET, "INCR n");
    assertThat(own.session().isBlocked()).isFalse();
    causePressure();
    own.send("INCR n");
    assertThat(own.session().input().isReadingPaused()).isTrue();
    assertThat(journal().hasBacklog()).isFalse();
    assertThat(group.connect(node).send("INCR m", "INCR m").session().isBlocked()).isFalse();
    commits(true);
    assertThat(own.read()).isEqualTo("+OK :1 :2");
  }

  @Test
  void aRouterGetsItsClientBackOnceNothingIsInDoubt() {
    Routed routed = new Routed();
    own.call("PING");
    assertThat(journal().mayStream()).isFalse();
    Journal journal = journal();
    journal.routed = routed;
    assertThat(journal.mayStream()).isTrue();
    assertThat(journal.heapBytes()).isEqualTo(7);
    commits(false);
    own.send("INCR n");
    assertThat(journal.hasBacklog()).isFalse();
    assertThat(journal.end(null)).isFalse();
    assertThat(own.call("PING")).isEmpty();
    assertThat(journal.hasBacklog()).isTrue();
    assertThat(own.session().isBlocked()).isTrue();
    commits(true);
    assertThat(own.read()).isEqualTo(":1 +PONG");
    assertThat(journal.end(null)).isTrue();
    assertThat(own.session().attachment()).isSameAs(routed);
  }

  @Test
  void closingBeforeABlockedCommandWaitsForEarlierRepliesAndLapsesWithThatCommand() {
    TestSocket settled = group.connect(node).send("BLPOP l 0");
    commits(false);
    own.send("INCR n", "BLPOP l 0");
    TestSocket timed = group.connect(node).send("INCR n", "BLPOP l 0.1");
    TestSocket next = group.connect(node).send("INCR n", "BLPOP l 0.1", "BLPOP l 0");
    List.of(settled, own, timed, next)
        .forEach(each -> Forwarding.closeBeforeCommand(each.session(), CloseCode.MOVED));
    advanceMs(125);
    assertThat(settled.closeReason()).isEqualTo("moved");
    assertThat(own.session().isClosingAfterReply()).isFalse();
    commits(true);
    assertThat(own.read()).isEqualTo(":1");
    assertThat(Stream.of(own, timed, next).map(TestSocket::closeReason))
        .containsExactly("moved", null, null);
  }

  @Test
  void refusalsAreAnsweredInTheirTurn() {
    own.call("MULTI");
    assertThat(forwarding.refuses(own.session(), "ERR too large", false)).isTrue();
    assertThat(own.call("EXEC")).startsWith("-ERR too large -EXECABORT");
    assertThat(own.write("*x\r\n").closeReason()).isEqualTo("protocol error");
  }

  @Test
  void aDrainClosesOwnClientsAndLeavesLinksAndOperators() {
    own.call("PING");
    var relayed = relay.open();
    TestSocket silent = group.connect(node);
    TestSocket stopping = group.connect(node).send("PING");
    stopping.session().block(BlockedReason.SHUTDOWN, 0, null);
    TestSocket routed = group.connect(node);
    forwarding.own.begin(routed.session()).routed = new Routed();
    TestSocket quitting = group.connect(node);
    quitting.session().closeAfterReply("quit");
    List<String> events = new ArrayList<>();
    forwarding.drain(List::of, 5_000, () -> events.add("done"));
    advanceMs(250);
    assertThat(events).hasSize(1);
    assertThat(own.closeReason()).isEqualTo("shutdown");
    assertThat(quitting.lingers()).isTrue();
    assertThat(List.of(silent, stopping, routed, relay.link)).noneMatch(TestSocket::lingers);
    assertThat(relayed.call("INCR n")).isEqualTo(":1");
    assertThat(silent.call("PING", "INCR n")).isEqualTo("+PONG");
    assertThat(silent.closeReason()).isEqualTo("shutdown");
    forwarding.endDrain();
    assertThat(group.connect(node).call("INCR n")).isEqualTo(":2");
  }

  @Test
  void aRoutersLaneStartsWithItsClientsStateAndACheckedPassword() {
    own.call("ACL SETUSER app on >pw +@all");
    ConnectionState state = FrameLog.state("app", ConnectionState.RESP3 | ConnectionState.TRACKING);
    for (String password : Arrays.asList(null, "pw", "wrong")) {
      TestSocket lane = group.connect(node);
      new HomeShard(forwarding, null).open(lane.session(), state, password);
      assertThat(lane.call("ACL WHOAMI"))
          .isEqualTo("wrong".equals(password) ? "" : ">2 $10 invalidate _ $3 app");
    }
  }

  /** The node stops serving, and goes on in the same epoch once all has committed. */
  private void interruptService() {
    node.node().replication().gate.abandon("interrupted");
    group.settle();
  }

  @Test
  void aReplyBehindASilentCommandIsNotRepeatedWhileOthersWritesAreInDoubt() {
    commits(false);
    own.send("INCR n");
    TestSocket skipping = group.connect(node);
    TestSocket muted = group.connect(node);
    assertThat(
            skipping.call("CLIENT REPLY SKIP", "PING", "ECHO a")
                + muted.call("CLIENT REPLY OFF", "CLIENT REPLY ON"))
        .isEqualTo("$1 a+OK");
    interruptService();
    assertThat(own.read()).isEmpty();
    commits(true);
    assertThat(own.read()).isEqualTo(":1");
    assertThat(skipping.call("PING") + muted.call("PING")).isEqualTo("+PONG+PONG");
  }

  @Test
  void aRunningScriptCannotBeMoved() {
    TestSocket queueing = group.connect(node).send("MULTI", "INCR m");
    TestSocket waiting = group.connect(node);
    startScript(() -> own.send(SLOW_SCRIPT));
    waiting.send("INCR w");
    interruptService();
    finishScript();
    assertThat(own.read()).startsWith("-INDOUBT").endsWith("cannot be moved");
    assertThat(own.closeReason()).contains("cannot be moved");
    assertThat(node.world().logged())
        .filteredOn(line -> line.contains(Suspicion.OBJECTION))
        .hasSize(1);
    assertThat(queueing.call("EXEC")).isEqualTo("+OK +QUEUED *1 :1");
    assertThat(waiting.read()).isEqualTo(":1");
  }

  @Test
  void transactionsAndBlockedCommandsOutlastAnyNumberOfInterruptions() {
    own.call("MULTI", "INCR n");
    TestSocket blocked = group.connect(node).send("BLPOP l 1");
    TestSocket restarted = group.connect(node);
    for (int i = 0; i < 4; i++) {
      commits(false);
      restarted.send("INCR m", "CLIENT INFO");
      interruptService();
      commits(true);
      group.advanceMs(200);
      assertThat(restarted.read()).containsOnlyOnce("cmd=");
    }
    assertThat(own.call("EXEC")).isEqualTo("*1 :1");
    assertThat(blocked.read()).isEmpty();
    group.advanceMs(200);
    assertThat(blocked.read()).isEqualTo("*-1");
  }

  @Test
  void aCommandThatWaitsForAPauseRunsOnce() {
    commits(false);
    own.send("INCR n", "CLIENT PAUSE 100 WRITE", "INCR n");
    interruptService();
    commits(true);
    group.advanceMs(250);
    assertThat(own.call("GET n")).isEqualTo(":1 +OK :2 $1 2");
  }

  @Test
  void aMigrationThatIsUnderWayIsNotStartedAgain() {
    own.call("INCR n");
    group.hold(traffic -> true);
    own.send("MIGRATE 127.0.0.1 7000 n 1 250");
    group.advanceMs(200);
    assertThat(own.session().blockedReason()).isEqualTo(BlockedReason.WORK);
    interruptService();
    group.advanceMs(200);
    assertThat(own.call("PING")).containsOnlyOnce("-IOERR").endsWith("+PONG");
  }

  @Test
  void anXreadWaitsFromItsIdsOnceTheyHaveCommitted() {
    commits(false);
    own.send("XADD s 1-1 f v", "XREAD BLOCK 0 STREAMS s $");
    commits(true);
    commits(false);
    group.connect(node).send("XADD s 2-2 f next");
    interruptService();
    commits(true);
    assertThat(own.read()).endsWith("next");
  }
}
