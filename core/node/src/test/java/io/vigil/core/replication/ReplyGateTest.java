package io.vigil.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.CommandTester;
import io.vigil.core.node.TestClient;
import io.vigil.core.spec.ArgumentSpec;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandFlag;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A primary that answers a write once its replica, played by the test, has acknowledged it. */
class ReplyGateTest {
  private final CommandTester tester =
      new CommandTester("repl-diskless-sync-delay 0\nvigil-min-replicas-to-answer 1");
  private final TestClient replica = tester.follower();
  private final TestClient client = tester.connect();

  private String written() {
    return Long.toString(tester.node().stream().offset());
  }

  private void acknowledge(String offset) {
    replica.send("REPLCONF", "ACK", offset);
  }

  @Test
  void theAnswerToAWriteWaitsForTheReplica() {
    client.sendRaw(TestClient.encode("SET", "a", "1") + TestClient.encode("GET", "a"));
    assertThat(client.takeText()).isEmpty();
    acknowledge("1");
    assertThat(client.takeText()).isEmpty();
    acknowledge(written());
    assertThat(client.takeText()).isEqualTo("+OK\r\n$1\r\n1\r\n");
    assertThat(client.raw("GET", "a")).isEqualTo("$1\r\n1\r\n");
  }

  /** What it was given is a write too, and a later one. */
  @Test
  void whoWritesAndThenPopsGetsEachReplyOnceItIsCommitted() {
    client.sendRaw(TestClient.encode("SET", "a", "1") + TestClient.encode("BLPOP", "l", "0"));
    String first = written();
    tester.connect().send("RPUSH", "l", "x");
    acknowledge(first);
    assertThat(client.takeText()).isEqualTo("+OK\r\n");
    acknowledge(written());
    assertThat(client.takeText()).isEqualTo("*2\r\n$1\r\nl\r\n$1\r\nx\r\n");
    assertThat(client.raw("GET", "a")).isEqualTo("$1\r\n1\r\n");
  }

  @Test
  void whoGetsNoAnswerInTimeIsCutOff() {
    client.send("SET", "a", "1");
    tester.world().advanceMs(9_999);
    assertThat(client.isClosed()).isFalse();
    tester.world().advanceMs(1);
    assertThat(client.isClosed()).isTrue();
    assertThat(client.takeText()).startsWith("-INDOUBT");
  }

  private void holdOthersAfterACommitOf(long commitMs, int others) {
    client.send("SET", "a", "1");
    tester.world().advanceMs(commitMs);
    heldUntilAcknowledged(client);
    for (int i = 0; i < others; i++) {
      tester.connect().send("SET", "other", "1");
    }
  }

  private void sendReadAndWrite() {
    client.takeFlushes();
    client.sendRaw(TestClient.encode("GET", "a") + TestClient.encode("SET", "a", "2"));
  }

  @Test
  void aBusyNodeSendsAPipelinesRepliesInOneWrite() {
    holdOthersAfterACommitOf(1, 4);
    sendReadAndWrite();
    acknowledge(written());
    assertThat(client.takeText()).isEqualTo("$1\r\n1\r\n+OK\r\n");
    tester.world().advanceMs(10);
    assertThat(client.takeFlushes()).isOne();
  }

  @Test
  void earlierRepliesDoNotWaitForACommitThatStalls() {
    holdOthersAfterACommitOf(1, 4);
    client.stopReading();
    sendReadAndWrite();
    assertThat(client.takeFlushes()).isZero();
    tester.world().advanceMs(5);
    assertThat(client.takeFlushes()).isOne();
    client.startReading();
    assertThat(client.takeText()).isEqualTo("$1\r\n1\r\n");
  }

  @ParameterizedTest
  @CsvSource({"1, 3", "6, 4"})
  void earlierRepliesLeaveAtOnceWithFewWritersOrSlowCommits(long commitMs, int others) {
    holdOthersAfterACommitOf(commitMs, others);
    sendReadAndWrite();
    assertThat(client.takeFlushes()).isOne();
  }

  @Test
  void amongManyHeldRepliesAShortOneKeepsNoBlock() {
    holdOthersAfterACommitOf(1, 64);
    client.send("SET", "a", "2");
    assertThat(client.written().heldBytes()).isLessThan(256);

    String text = "x".repeat(500);
    client.send("ECHO", text);
    assertThat(heldUntilAcknowledged(client)).isEqualTo("+OK\r\n$500\r\n" + text + "\r\n");
    assertThat(client.written().chargedBytes()).isZero();
  }

  private String heldUntilAcknowledged(TestClient receiver) {
    assertThat(receiver.takeText()).isEmpty();
    acknowledge(written());
    return receiver.takeText();
  }

  /**
   * Each command meets a missing key and a key of each type: it changes data, does nothing or
   * fails.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "DEL k",
        "SET k 1",
        "RPUSH k 1",
        "SADD k 1",
        "HSET k 1 1",
        "ZADD k 1 1",
        "XADD k 1 1 1"
      })
  void everyWriteCommandIsHeld(String setup) {
    List<Command> writes =
        tester.node().services().table().all().stream()
            .filter(command -> command.spec().has(CommandFlag.WRITE))
            .toList();
    assertThat(writes).hasSizeGreaterThan(110);
    for (Command command : writes) {
      for (boolean inTransaction : List.of(false, true)) {
        client.send("FLUSHALL").send(setup.split(" "));
        TestClient writer = tester.connect();
        String[] request = example(command);
        if (inTransaction) {
          assertThat(writer.send("MULTI").raw(request)).isEqualTo("+OK\r\n+QUEUED\r\n");
          writer.send("EXEC");
        } else {
          writer.send(request);
        }
        assertThat(writer.takeText()).as(command.fullName()).isEmpty();
        boolean blocked = tester.text("CLIENT", "LIST").contains("flags=b");
        acknowledge(written());
        assertThat(writer.next() == null).as(command.fullName()).isEqualTo(blocked);
        assertThat(writer.takeText()).as(command.fullName()).isEmpty();
        writer.hangUp();
        tester.world().advanceMs(1);
      }
    }
  }

  private static String[] example(Command command) {
    List<String> request = new ArrayList<>(List.of(command.fullName().split("\\|")));
    command.spec().arguments().forEach(argument -> addRequired(request, argument));
    while (!command.acceptsCount(request.size()) && request.size() < 20) {
      request.add("1");
    }
    return request.toArray(String[]::new);
  }

  private static void addRequired(List<String> request, ArgumentSpec argument) {
    if (argument.isOptional()) {
      return;
    }
    if (argument.tokenWord() != null) {
      request.add(argument.tokenWord());
    }
    switch (argument.type()) {
      case PURE_TOKEN -> {}
      case KEY -> request.add("k");
      case BLOCK -> argument.parts().forEach(part -> addRequired(request, part));
      case ONEOF -> addRequired(request, argument.parts().getFirst());
      default -> request.add("1");
    }
  }

  @Test
  void laterCommandsRunWhileEarlierRepliesWait() {
    client.sendRaw("PING\r\nINCR a\r\n");
    String first = written();
    client.send("INCR", "a").send("QUIT");
    assertThat(tester.text("GET", "a")).isEqualTo("$1\r\n2\r\n");
    assertThat(client.takeText()).isEqualTo("+PONG\r\n");
    acknowledge(first);
    assertThat(client.takeText()).isEqualTo(":1\r\n");
    assertThat(heldUntilAcknowledged(client)).isEqualTo(":2\r\n+OK\r\n");
    assertThat(client.isClosed()).isTrue();
  }

  @Test
  void aScriptThatOnlyReadsWaitsForEarlierWritesUnlessDeclaredReadOnly() {
    String script = "return redis.call('EXISTS', 'a')";
    tester.connect().send("SET", "a", "1");
    assertThat(client.raw("EVAL_RO", script, "0")).isEqualTo(":1\r\n");
    assertThat(heldUntilAcknowledged(client.send("EVAL", script, "0"))).isEqualTo(":1\r\n");
    replica.hangUp();
    assertThat(client.raw("EVAL", script, "0")).isEqualTo(":1\r\n");
  }

  @Test
  void aTransactionWithALongScriptLeaksNothing() {
    client.send("MULTI").send("INCR", "a").raw("EVAL", "for i=1,3e6 do end return 7", "0");
    String before = written();
    tester.world().eachLookTakes(1_000_000);
    client.arrives("EXEC\r\n");
    tester.world().eachLookTakes(0);
    assertThat(tester.node().sessions().exclusive().isActive()).isTrue();
    replica.arrives(TestClient.encode("REPLCONF", "ACK", before));
    assertThat(client.takeText()).isEmpty();
    tester.world().runTurns();
    assertThat(heldUntilAcknowledged(client)).isEqualTo("*2\r\n:1\r\n:7\r\n");
  }

  @Test
  void aBlockedClientTimesOutOnlyOnceItIsServed() {
    client.send("BLPOP", "l", "0");
    tester.world().advanceMs(11_000);
    assertThat(client.isClosed()).isFalse();
    acknowledge(written());
    tester.connect().send("RPUSH", "l", "x");
    tester.world().advanceMs(10_000);
    assertThat(client.isClosed()).isTrue();
    assertThat(client.takeText()).startsWith("-INDOUBT");
    assertThat(tester.text("INFO", "replication"))
        .contains("vigil_held_answers:0\r\nvigil_unanswered_writes:2\r\n");
  }

  @Test
  void clientUnblockDoesNotTouchAHeldReply() {
    String id = client.raw("CLIENT", "ID").substring(1).trim();
    client.send("SET", "a", "1");
    assertThat(tester.text("CLIENT", "UNBLOCK", id, "ERROR")).isEqualTo(":0\r\n");
    assertThat(heldUntilAcknowledged(client)).isEqualTo("+OK\r\n");
  }

  @Test
  void migrateWaitsForItsDeletion() {
    heldUntilAcknowledged(client.send("SET", "a", "1"));
    client.send("MIGRATE", "10.0.0.9", "7009", "a", "0", "5000");
    TestClient target = tester.world().outgoing().getLast();
    target.accept();
    acknowledge(written());
    target.sendRaw("+OK\r\n+OK\r\n");
    assertThat(heldUntilAcknowledged(client)).isEqualTo("+OK\r\n");
  }

  @Test
  void messagesWaitOnlyForTheWritesOfTheirPublisher() {
    tester.notifyEvents("E$");
    TestClient subscriber = tester.connect();
    subscriber.raw("SUBSCRIBE", "news", "__keyevent@0__:set");
    client.send("SET", "a", "1");
    assertThat(heldUntilAcknowledged(subscriber)).contains("__keyevent@0__:set");
    client.send("DEL", "a");
    assertThat(tester.text("PUBLISH", "news", "unrelated")).isEqualTo(":1\r\n");
    assertThat(subscriber.takeText()).contains("unrelated");
    client.send("PUBLISH", "news", "deleted");
    assertThat(heldUntilAcknowledged(subscriber)).contains("deleted");
  }

  @Test
  void demotionClosesWritersEvenInsideTheirTransaction() {
    TestClient earlier = tester.connect().send("SET", "a", "1");
    client.send("MULTI").send("SET", "b", "1").raw("REPLICAOF", "10.0.0.2", "6379");
    assertThat(client.raw("EXEC") + earlier.takeText()).matches("(-INDOUBT.*\r\n){2}");
    assertThat(List.of(client, earlier)).allMatch(TestClient::isClosed);
  }

  @Test
  void turningTheSettingOffReleasesReplies() {
    client.send("SET", "a", "1");
    tester.run("CONFIG", "SET", "vigil-min-replicas-to-answer", "0");
    assertThat(client.takeText()).isEqualTo("+OK\r\n");
  }
}
