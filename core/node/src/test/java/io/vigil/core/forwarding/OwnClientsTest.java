package io.vigil.core.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.MemoryBudget;
import io.vigil.core.node.TestSocket;
import io.vigil.core.node.WiredGroup;
import io.vigil.core.relay.Channel;
import io.vigil.core.relay.CloseCode;
import io.vigil.core.relay.EpochEnd;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The clients of a node that stops or begins to serve. */
class OwnClientsTest extends FailoverFixture {
  private List<TestSocket> onEachNode(String... commands) {
    List<TestSocket> clients = nodes.stream().map(group::connect).toList();
    clients.forEach(each -> each.call(commands));
    return clients;
  }

  @Test
  void subscribersGetEverySurvivingMessageOnceAndNoOther() {
    call(primary, "CONFIG SET notify-keyspace-events E$");
    List<TestSocket> subscribers = onEachNode("SUBSCRIBE a __keyevent@0__:set", "SSUBSCRIBE s");
    call(primary, "PUBLISH a committed");
    holdAcknowledgements();
    call(primary, "PUBLISH a replicated", "SET event 1", "SPUBLISH s sharded");
    isolatePrimary();
    group.connect(primary).send("PUBLISH a lost").hangUp();
    call(primary, "PUBLISH a resent");
    awaitSuccessor();
    call(successor, "PUBLISH a meanwhile");
    failOver();
    for (TestSocket each : subscribers) {
      assertThat(each.read().split(" "))
          .filteredOn(word -> word.matches("[a-z]{4,}") && !word.equals("message"))
          .containsExactly(
              "committed", "replicated", "event", "smessage", "sharded", "meanwhile", "resent");
    }
    assertThat(primary.node().sessions().byId(subscribers.getFirst().session().id()).isSubscribed())
        .isFalse();
  }

  @Test
  void blockedCommandsGoOnWaitingForWhatTheyHaveWaitedFor() {
    List<TestSocket> readers = new ArrayList<>(onEachNode("XREAD BLOCK 0 STREAMS s $"));
    List<TestSocket> poppers = onEachNode("BLPOP l 0", "PING");
    List<TestSocket> timed = new ArrayList<>(onEachNode("BLPOP none 4"));
    timed.addAll(onEachNode("WAIT 9 4000"));

    long timeoutMs = primary.world().monotonicMs() + 4_000;
    holdAcknowledgements();
    readers.add(group.connect(primary).send("XADD s2 1-1 f v", "XREAD BLOCK 0 STREAMS s $"));
    group.heal();
    isolatePrimary();
    TestSocket unresolved =
        group.connect(primary).send("XADD t 1-1 f v", "XREAD BLOCK 0 STREAMS t $");
    group.connect(primary).send("XADD s 9-9 f lost", "RPUSH l lost").hangUp();
    awaitSuccessor();
    call(successor, "XADD s 2-2 f kept", "RPUSH l x x x");
    failOver();
    assertThat(readers).extracting(TestSocket::read).allMatch(reply -> reply.endsWith("kept"));
    assertThat(poppers).extracting(TestSocket::read).containsOnly("*2 $1 l $1 x +PONG");
    assertThat(unresolved.read()).isEqualTo("$3 1-1");
    assertThat(unresolved.closeReason()).isNull();
    group.advanceMs(timeoutMs - primary.world().monotonicMs() - 1);
    assertThat(timed).extracting(TestSocket::read).containsOnly("");
    group.advanceMs(1 + 125); // The successor has paused writes for one step, which does not count.
    assertThat(timed).extracting(TestSocket::read).doesNotContain("");
  }

  @Test
  void onlyConnectionsThatCannotMoveAreClosed() {
    List<TestSocket> closed =
        Stream.of("MONITOR", "HIMPORT PREPARE f a", "SUBSCRIBE +switch-master a")
            .flatMap(command -> onEachNode(command).stream())
            .toList();
    List<TestSocket> sentinelClients = onEachNode("SUBSCRIBE +switch-master +other -other");
    List<TestSocket> caching =
        onEachNode("HELLO 3", "CLIENT TRACKING ON OPTIN", "CLIENT CACHING YES", "GET k");
    TestSocket localMonitor = group.connect(successor).send("READONLY", "MONITOR");
    TestSocket idle = group.connect(successor).send("INCR n");
    Channel channel = (Channel) idle.session().attachment();
    failOver();
    group.advanceMs(500); // The former primary lets Sentinel clients leave first.
    assertThat(closed).extracting(TestSocket::closeReason).doesNotContainNull();
    assertThat(localMonitor.closeReason()).isNull();
    assertThat(sentinelClients)
        .allMatch(each -> each.call("PING").matches(".*switch-master.*pong.*"));
    assertThat(caching).extracting(TestSocket::read).containsOnly(">2 $10 invalidate _");
    assertThat(caching).noneMatch(each -> each.call("CLIENT TRACKINGINFO").contains("caching-yes"));
    assertThat(caching.getFirst().session().cacheMode()).isNull();
    assertThat(channel.isForwarded()).isFalse();
  }

  @Test
  void aKilledClientStillGetsTheReplyOfACommittedWrite() {
    for (TestSocket client : onEachNode("GET n")) {
      client.reads(false).send("INCR n");
      client.session().close("killed");
      assertThat(client.reads(true).read()).matches(":[1-3]");
      assertThat(client.closeReason()).isEqualTo("killed");
    }
  }

  @Test
  void anUnfinishedTransactionBehindAWriteInDoubtIsLeftToBeResentWhole() {
    primary.configure("vigil-group-client-timeout", "1000");
    primary.configure("vigil-group-outage-errors", "yes");
    isolatePrimary();
    TestSocket client = group.connect(primary).send("SET a 1", "MGET a b", "MULTI", "INCR n");
    group.await(() -> client.closeReason() != null);
    assertThat(client.read()).matches("(-INDOUBT [^-]*){2}");
  }

  @Test
  void aWriteInDoubtWaitsForTheEndOfItsEpochButNotBeyondTheTimeout() {
    primary.configure("vigil-group-client-timeout", "1000");
    primary.configure("vigil-group-outage-errors", "yes");
    TestSocket answered = group.connect(primary).send("INCR a");
    isolatePrimary();
    TestSocket writer = group.connect(primary).send("INCR n");
    TestSocket reader = group.connect(primary).send("GET n");
    TestSocket quitter = group.connect(primary).send("INCR n", "QUIT");
    group.await(() -> !WiredGroup.serves(primary));
    assertThat(writer.call("GET n")).isEmpty();
    assertThat(answered.call("PING")).isEqualTo(":1 +PONG");
    assertThat(writer.session().attachment().isExemptFromTimeout()).isTrue();
    assertThat(quitter.closeReason()).isNotNull();
    group.advanceMs(875);
    assertThat(writer.closeReason()).isNull();
    group.advanceMs(375);
    assertThat(writer.read()).matches("-INDOUBT [^-]*-MASTERDOWN [^-]*");
    assertThat(quitter.read()).startsWith("-INDOUBT");
    assertThat(writer.closeReason()).contains("no primary");
    assertThat(reader.read()).startsWith("-MASTERDOWN");
    assertThat(WiredGroup.forwarding(primary).awaitsWelcome()).isFalse();
  }

  @Test
  void commandsThatWereWaitingOrArriveInDoubtRunOnceOnTheSuccessor() {
    TestSocket routed = group.connect(primary);
    JournalTest.Routed router = new JournalTest.Routed();
    WiredGroup.forwarding(primary).own.begin(routed.session()).routed = router;
    isolatePrimary();
    TestSocket writer = group.connect(primary).send("SET big " + "x".repeat(20_000));
    TestSocket gone = group.connect(primary).send("INCR gone");
    TestSocket halfClosed = group.connect(primary).send("INCR gone");
    halfClosed.shutdownOutput();
    TestSocket paused = group.connect(primary).send("INCR p", "CLIENT PAUSE 1500 WRITE", "INCR p");
    awaitSuccessor();
    writer.send("STRLEN big");
    gone.hangUp();
    failOver();
    assertThat(writer.read()).isEqualTo("+OK :20000");
    assertThat(paused.read()).isEqualTo(":1 +OK :2");
    assertThat(call(successor, "GET gone")).isEqualTo("$-1");
    assertThat(routed.session().attachment()).isSameAs(router);
    assertThat(router.attempts).isNotNull();
  }

  @Test
  void aCommandThatWasTooLargeToKeepIsInDoubt() {
    String set = tooLargeToKeep();
    holdAcknowledgements();
    TestSocket client = group.connect(primary).send(set);
    isolatePrimary();
    failOver();
    assertThat(client.call("INCR n")).matches("-INDOUBT [^-]* :1");
  }

  private String tooLargeToKeep() {
    MemoryBudget budget = primary.node().sessions().budget();
    budget.charge(budget.slackBytes() - (5 << 20));
    return "SREM k " + "x".repeat(1 << 20);
  }

  @Test
  void aLargeCommandGetsItsReplyIfItHasSurvivedOrStillWaited() {
    String set = tooLargeToKeep();
    holdAcknowledgements();
    TestSocket survived = group.connect(primary).send(set, "INCR s");
    isolatePrimary();
    TestSocket waiting = group.connect(primary).send("INCR l", set);
    TestSocket small = group.connect(primary).send("INCR n");
    failOver();
    assertThat(survived.call("PING")).isEqualTo(":0 :1 +PONG");
    assertThat(small.read()).isEqualTo(":1");
    assertThat(waiting.read()).isEqualTo(":1 :0");
  }

  private TestSocket frozenInDoubt() {
    isolatePrimary();
    TestSocket writer = group.connect(primary).send("INCR n");
    group.await(() -> !WiredGroup.serves(primary));
    return writer;
  }

  @ParameterizedTest
  @CsvSource({"false, unknown", "true, lost data"})
  void aWriteInDoubtIsNotResentIfItsEpochsEndIsForgottenOrDataWereLost(
      boolean loss, String reason) {
    TestSocket writer = frozenInDoubt();
    Forwarding deposed = WiredGroup.forwarding(primary);
    long epoch = deposed.epoch();
    deposed.own.thaw(0, new TreeMap<>(Map.of(epoch, new EpochEnd(Long.MAX_VALUE, "", ""))), epoch);
    assertThat(deposed.own.hasFrozen()).isTrue();
    deposed.own.thaw(epoch + 1, new TreeMap<>(), loss ? epoch + 1 : 0);
    assertThat(writer.read()).startsWith("-INDOUBT");
    assertThat(writer.closeReason()).contains(reason);
  }

  @Test
  void aNewPrimaryJudgesItsOwnClientsAsItWouldAnotherRelays() {
    call(primary, "ACL SETUSER app on >pw +@all ~*");
    TestSocket loggedIn = group.connect(successor);
    loggedIn.call("AUTH app pw");
    holdAcknowledgements();
    TestSocket unrecorded = group.connect(successor).send("INCR a", "CONFIG GET timeout", "INCR a");
    loggedIn.send("INCR b");
    TestSocket immovable = group.connect(successor).send("HIMPORT PREPARE f a", "INCR c");
    isolatePrimary();
    TestSocket unrepeatable = group.connect(successor).send("MIGRATE 127.0.0.1 7000 none 0 1");
    failOver();
    assertThat(unrecorded.closeReason()).isEqualTo(CloseCode.REPLY_LOST.text);
    assertThat(unrepeatable.closeReason()).contains("unknown");
    assertThat(immovable.read()).isEqualTo("+OK :1");
    assertThat(immovable.closeReason()).contains("cannot be moved");
    assertThat(loggedIn.call("ACL WHOAMI")).isEqualTo(":1 $3 app");
  }

  @Test
  void aLoginOnAnIsolatedNodeIsCheckedAgainByThePrimary() {
    call(primary, "ACL SETUSER app on >old >kept +@all ~*");
    awaitSuccessor();
    call(successor, "ACL SETUSER app <old");
    List<TestSocket> outdated =
        Stream.of("AUTH app old", "HELLO 2 SETNAME AUTH AUTH app old SETNAME x")
            .map(login -> group.connect(primary).send(login, "SELECT 1"))
            .toList();
    TestSocket valid =
        group
            .connect(primary)
            .send(
                "HELLO 2 AUTH app kept SETNAME me",
                "AUTH app wrong",
                "HELLO 2 SETNAME you",
                "NOPE");
    TestSocket anonymous = group.connect(primary).send("SELECT 1");
    assertThat(outdated).allMatch(each -> each.read().endsWith("+OK"));
    failOver();
    assertThat(outdated)
        .allMatch(
            each -> each.call("GET k").isEmpty() && each.closeReason().contains("no longer valid"));
    assertThat(valid.call("CLIENT INFO")).contains("name=you", "user=app");
    assertThat(anonymous.call("CLIENT INFO")).contains("db=1");
  }
}
