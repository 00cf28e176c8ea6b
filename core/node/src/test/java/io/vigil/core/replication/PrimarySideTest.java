package io.vigil.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.lifecycle.ShutdownSequence;
import io.vigil.core.node.CommandTester;
import io.vigil.core.node.TestClient;
import io.vigil.core.session.ClientPause;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A primary of ours whose replicas are played by the test. */
class PrimarySideTest {
  private static final Pattern FULL =
      Pattern.compile("\\+FULLRESYNC ([0-9a-f]{40}) (\\d+)\r\n", Pattern.DOTALL);

  private CommandTester tester;

  @BeforeEach
  void start() {
    tester = new CommandTester();
    tester.configure("repl-diskless-sync-delay", "0", "save", "");
    tester.run("SET", "a", "1");
  }

  private TestClient replica() {
    TestClient replica = tester.connect();
    replica.send("REPLCONF", "listening-port", "7001");
    replica.send("REPLCONF", "capa", "eof", "capa", "psync2");
    assertThat(replica.takeText()).isEqualTo("+OK\r\n+OK\r\n");
    return replica;
  }

  /** Asks for everything, takes the streamed snapshot and acknowledges it; returns the offset. */
  private long synchronise(TestClient replica) {
    replica.send("PSYNC", "?", "-1");
    replica.pump();
    String text = replica.takeText();
    Matcher full = FULL.matcher(text);
    assertThat(full.lookingAt()).as(text).isTrue();
    String payload = text.substring(full.end());
    assertThat(payload).startsWith("$EOF:");
    String mark = payload.substring(5, 45);
    assertThat(payload).endsWith(mark).contains("REDIS0010");
    long offset = Long.parseLong(full.group(2));
    replica.send("REPLCONF", "ACK", Long.toString(offset));
    replica.pump();
    return offset;
  }

  private void shutDown(boolean noSave) {
    new ShutdownSequence(
            tester.world().env(tester.disk()), tester.node().shutdownOwner(null, () -> {}))
        .request(new ShutdownSequence.Options(false, noSave, false, false), null);
  }

  @Test
  void aReplicaGetsTheSnapshotAndThenExactlyTheEffects() {
    TestClient replica = replica();
    long offset = synchronise(replica);
    assertThat(replica.takeText()).isEmpty();
    tester.run("SET", "b", "2");
    tester.run("GET", "b");
    tester.run("SET", "c", "3", "EX", "100");
    replica.pump();
    String deadline = Long.toString(tester.world().wallMs() + 100_000);
    String expected =
        TestClient.encode("SELECT", "0")
            + TestClient.encode("SET", "b", "2")
            + TestClient.encode("SET", "c", "3", "PXAT", deadline);
    assertThat(replica.takeText()).isEqualTo(expected);
    assertThat(tester.node().stream().offset()).isEqualTo(offset + expected.length());
  }

  /** A process killed after it answered has lost no write that its replicas could have had. */
  @Test
  void aReplicaHearsOfAWriteBeforeItsClientDoes() {
    TestClient replica = replica();
    synchronise(replica);
    assertThat(replica.isWrittenFirst()).isTrue();
    assertThat(tester.client().isWrittenFirst()).isFalse();
  }

  @Test
  void writesDuringTheSnapshotFollowItAfterTheAcknowledgement() {
    TestClient replica = replica();
    replica.stopReading();
    replica.send("PSYNC", "?", "-1");
    tester.run("SET", "meanwhile", "yes");
    replica.startReading();
    replica.pump();
    String text = replica.takeText();
    assertThat(text).doesNotContain("meanwhile");
    replica.send("REPLCONF", "ACK", "0");
    replica.pump();
    assertThat(replica.takeText()).contains(TestClient.encode("SET", "meanwhile", "yes"));
  }

  @Test
  void aReplicaThatComesBackGetsWhatItMissed() {
    TestClient replica = replica();
    long offset = synchronise(replica);
    String id = tester.node().stream().id();
    replica.hangUp();
    tester.run("SET", "b", "2");
    String missed = TestClient.encode("SELECT", "0") + TestClient.encode("SET", "b", "2");
    TestClient again = replica();
    again.send("PSYNC", id, Long.toString(offset + 1));
    again.pump();
    assertThat(again.takeText()).isEqualTo("+CONTINUE " + id + "\r\n" + missed);
    // From the middle on.
    TestClient third = replica();
    third.send("PSYNC", id, Long.toString(offset + 24));
    third.pump();
    assertThat(third.takeText()).isEqualTo("+CONTINUE " + id + "\r\n" + missed.substring(23));
  }

  @Test
  void waitsForFilesOfReplicas() {
    TestClient replica = replica();
    synchronise(replica);
    tester.run("SET", "b", "2");
    String end = Long.toString(tester.node().stream().offset());
    TestClient waiting = tester.connect();
    assertThat(waiting.raw("WAITAOF", "0", "1", "0")).isEmpty();
    replica.send("REPLCONF", "ACK", end);
    assertThat(waiting.takeText()).isEmpty();
    replica.send("REPLCONF", "ACK", end, "FACK", "1");
    assertThat(waiting.takeText()).isEmpty();
    String all = Long.toString(tester.node().stream().offset());
    replica.send("REPLCONF", "ACK", all, "FACK", all);
    assertThat(waiting.takeText()).isEqualTo("*2\r\n:0\r\n:1\r\n");
    assertThat(waiting.raw("WAITAOF", "0", "2", "100")).isEmpty();
    tester.world().advanceMs(101);
    assertThat(waiting.takeText()).startsWith("*2\r\n:0\r\n:");
    assertThat(waiting.raw("WAITAOF", "1", "0", "0"))
        .isEqualTo(
            "-ERR WAITAOF cannot be used when numlocal is set but appendonly is disabled.\r\n");
    assertThat(waiting.raw("WAITAOF", "2", "0", "0"))
        .isEqualTo("-ERR value is out of range, value must between 0 and 1\r\n");
    assertThat(waiting.raw("WAITAOF", "0", "-1", "0"))
        .isEqualTo("-ERR value is out of range, must be positive\r\n");
  }

  /** Writes before the first replica do not advance the stream, so they are at offset 0. */
  @Test
  void theFirstReplicaCountsForWaitOnlyOnceItHasLoadedTheSnapshot() {
    TestClient replica = replica();
    replica.send("PSYNC", "?", "-1");
    replica.pump();
    assertThat(tester.node().stream().offset()).isZero();
    TestClient waiting = tester.connect();
    assertThat(waiting.raw("WAIT", "1", "0")).isEmpty();
    replica.send("REPLCONF", "ACK", "0");
    assertThat(waiting.takeText()).isEqualTo(":1\r\n");
  }

  @Test
  void theFirstReplicaCountsForWaitAofOnlyOnceItHasReportedAnFsync() {
    TestClient replica = replica();
    assertThat(synchronise(replica)).isZero();
    TestClient waiting = tester.connect();
    assertThat(waiting.raw("WAITAOF", "0", "1", "0")).isEmpty();
    replica.send("REPLCONF", "ACK", "0", "FACK", "0");
    assertThat(waiting.takeText()).isEqualTo("*2\r\n:0\r\n:1\r\n");
  }

  @Test
  void whatTheBacklogCannotServeIsSentWhole() {
    TestClient replica = replica();
    long offset = synchronise(replica);
    String id = tester.node().stream().id();
    for (String[] wrong :
        new String[][] {
          {"0".repeat(40), "1"},
          {id, Long.toString(offset + 2)},
          {id, "0"},
          {id, "-5"},
          {id, Long.toString(Long.MAX_VALUE)}
        }) {
      TestClient asking = replica();
      asking.send("PSYNC", wrong[0], wrong[1]);
      asking.pump();
      assertThat(asking.takeText())
          .as("PSYNC %s %s", wrong[0], wrong[1])
          .startsWith("+FULLRESYNC ");
    }
  }

  @Test
  void theSecondIdIsGoodUpToThePromotionAndNotOneByteFurther() {
    TestClient replica = replica();
    synchronise(replica);
    tester.run("SET", "b", "2");
    String oldId = tester.node().stream().id();
    long promotedAt = tester.node().stream().offset();
    tester.run("REPLICAOF", "10.0.0.1", "7000");
    tester.run("REPLICAOF", "NO", "ONE");
    assertThat(tester.node().stream().secondId()).isEqualTo(oldId);
    TestClient behind = replica();
    behind.send("PSYNC", oldId, Long.toString(promotedAt + 1));
    behind.pump();
    assertThat(behind.takeText()).isEqualTo("+CONTINUE " + tester.node().stream().id() + "\r\n");
    tester.run("SET", "c", "3");
    TestClient ahead = replica();
    ahead.send("PSYNC", oldId, Long.toString(promotedAt + 2));
    ahead.pump();
    assertThat(ahead.takeText()).startsWith("+FULLRESYNC ");
  }

  @Test
  void nonsenseGetsAnErrorAndHarmsNobody() {
    TestClient client = tester.connect();
    assertThat(client.raw("REPLCONF", "listening-port")).startsWith("-ERR syntax error");
    assertThat(client.raw("REPLCONF", "listening-port", "x"))
        .startsWith("-ERR value is not an integer");
    assertThat(client.raw("REPLCONF", "nonsense", "x"))
        .isEqualTo("-ERR Unrecognized REPLCONF option: nonsense\r\n");
    assertThat(client.raw("REPLCONF", "ip-address", "x".repeat(300)))
        .startsWith("-ERR REPLCONF ip-address provided by");
    assertThat(client.raw("REPLCONF", "ACK", "12")).isEmpty();
    assertThat(client.raw("PSYNC", "?", "x")).startsWith("-ERR value is not an integer");
    assertThat(client.raw("GET", "a")).isEqualTo("$1\r\n1\r\n");
  }

  @Test
  void aSilentReplicaIsDropped() {
    TestClient replica = replica();
    synchronise(replica);
    tester.world().advanceMs(58_000);
    assertThat(replica.isClosed()).isFalse();
    tester.world().advanceMs(5_000);
    assertThat(replica.isClosed()).isTrue();
    assertThat(tester.world().logged())
        .contains("Disconnecting timedout replica (streaming sync): 127.0.0.1:7001");
  }

  @Test
  void theBacklogIsGivenUpWithoutReplicasAndTheIdWithIt() {
    TestClient replica = replica();
    synchronise(replica);
    String id = tester.node().stream().id();
    tester.configure("repl-backlog-ttl", "10");
    replica.hangUp();
    tester.world().advanceMs(13_000);
    assertThat(tester.node().stream().isActive()).isFalse();
    assertThat(tester.node().stream().id()).isNotEqualTo(id);
  }

  @Test
  void anObserverGetsTheStreamAndCountsForNothing() {
    TestClient observer = replica();
    observer.send("REPLCONF", "capa", "vigil-observer");
    observer.takeText();
    synchronise(observer);
    tester.run("SET", "b", "2");
    observer.pump();
    assertThat(observer.takeText()).contains(TestClient.encode("SET", "b", "2"));
    assertThat(tester.node().primary().replicasInSync()).as("SHUTDOWN need not wait").isTrue();

    observer.send("REPLCONF", "ACK", Long.toString(tester.node().stream().offset()));
    assertThat(tester.text("WAIT", "0", "0")).isEqualTo(":0\r\n");
    assertThat(tester.text("INFO", "replication"))
        .contains("connected_slaves:0", "vigil_observers:1")
        .doesNotContain("slave0");
    assertThat(tester.text("FAILOVER")).contains("requires connected replicas");
    tester.configure("min-replicas-to-write", "1");
    assertThat(tester.text("SET", "x", "1")).startsWith("-NOREPLICAS");
  }

  @Test
  void anObserverKeepsTheBacklog() {
    tester.configure("repl-backlog-ttl", "1");
    TestClient observer = replica();
    observer.send("REPLCONF", "capa", "vigil-observer");
    observer.takeText();
    synchronise(observer);
    tester.world().advanceMs(5000);
    assertThat(tester.node().stream().isActive()).isTrue();
  }

  @Test
  void aReplicaIsPingedAndTooFewReplicasRefuseWrites() {
    tester.configure("min-replicas-to-write", "1", "min-replicas-max-lag", "5");
    assertThat(tester.text("SET", "x", "1"))
        .startsWith("-NOREPLICAS Not enough good replicas to write.");
    TestClient replica = replica();
    long offset = synchronise(replica);
    assertThat(tester.text("SET", "x", "1")).isEqualTo("+OK\r\n");
    replica.pump();
    replica.takeText();
    tester.world().advanceMs(10_500);
    replica.pump();
    assertThat(replica.takeText()).contains(TestClient.encode("PING"));
    assertThat(tester.text("SET", "x", "2")).startsWith("-NOREPLICAS");
    replica.send("REPLCONF", "ACK", Long.toString(offset));
    assertThat(tester.text("SET", "x", "2")).isEqualTo("+OK\r\n");
  }

  @Test
  void aReplicaIsPingedWhileClientsArePaused() {
    TestClient replica = replica();
    synchronise(replica);
    tester.run("CLIENT", "PAUSE", "100000", "WRITE");
    tester.world().advanceMs(10_500);
    replica.pump();
    assertThat(replica.takeText()).contains(TestClient.encode("PING"));
  }

  /** By FAILOVER or by a cluster: the next primary waits for an offset that must not move. */
  @Test
  void noReplicaIsPingedWhileAFailoverPausesWrites() {
    TestClient replica = replica();
    synchronise(replica);
    long offset = tester.node().stream().offset();
    tester
        .node()
        .sessions()
        .pause()
        .pause(ClientPause.Purpose.FAILOVER, ClientPause.Mode.WRITE, 100_000);
    tester.world().advanceMs(10_500);
    assertThat(tester.node().stream().offset()).isEqualTo(offset);
  }

  @Test
  void aReplicaThatSynchronisesIsNoReasonToPingNorToDelayShutdownNosave() {
    tester.configure("rdb-key-save-delay", "30000000");
    tester.run("SET", "b", "2");
    TestClient replica = replica();
    replica.send("PSYNC", "?", "-1");
    tester.world().advanceMs(12_000);
    replica.pump();
    assertThat(replica.takeText()).contains("+FULLRESYNC ").doesNotContain("PING");
    assertThat(tester.node().stream().offset()).isZero();
    shutDown(true);
    assertThat(tester.world().exitStatus()).isZero();
    assertThat(tester.world().logged())
        .contains("0 of 1 replicas are in sync when shutting down.")
        .anyMatch(line -> line.startsWith("Lagging replica"));
  }

  @Test
  void aFirstSyncAtOffsetZeroDoesNotDelayTheOnlySave() {
    tester.configure("save", "3600 1");
    TestClient replica = replica();
    replica.send("PSYNC", "?", "-1");
    replica.pump();
    assertThat(tester.node().stream().offset()).isZero();
    shutDown(false);
    assertThat(tester.world().exitStatus()).isZero();
    assertThat(tester.world().logged())
        .contains("0 of 1 replicas are in sync when shutting down.", "DB saved on disk");
  }

  @ParameterizedTest
  @CsvSource({"no, '', false", "yes, '', false", "yes, 3600 1, false", "yes, 3600 1, true"})
  void aShutdownWaitsForAFirstSyncAtOffsetZero(String appendOnly, String save, boolean noSave) {
    tester.configure("appendonly", appendOnly, "save", save);
    tester.world().advanceMs(1_000);
    TestClient replica = replica();
    replica.send("PSYNC", "?", "-1");
    replica.pump();
    assertThat(tester.node().stream().offset()).isZero();
    shutDown(noSave);
    tester.world().advanceMs(3_000);
    assertThat(tester.world().exitStatus()).isEqualTo(-1);
    replica.send("REPLCONF", "ACK", Long.toString(tester.node().stream().offset()));
    tester.world().advanceMs(100);
    assertThat(tester.world().exitStatus()).isZero();
    assertThat(tester.world().logged()).contains("1 of 1 replicas are in sync when shutting down.");
  }

  @Test
  void aShutdownAtOffsetZeroWaitsNeitherForAConfirmedReplicaNorForOneThatNeverConfirms() {
    assertThat(synchronise(replica())).isZero();
    TestClient tool = tester.connect();
    tool.send("SYNC");
    tool.pump();
    assertThat(tester.node().primary().replicas()).hasSize(2);
    shutDown(false);
    assertThat(tester.world().exitStatus()).isZero();
  }

  @Test
  void anOldReplicaGetsAFileOfKnownLength() {
    tester.configure("repl-diskless-sync", "no");
    TestClient old = tester.connect();
    old.sendRaw("SYNC\r\n");
    old.pump();
    String text = old.takeText();
    Matcher header = Pattern.compile("\n*\\$(\\d+)\r\n").matcher(text);
    assertThat(header.lookingAt()).as(text).isTrue();
    assertThat(text.substring(header.end())).hasSize(Integer.parseInt(header.group(1)));
    tester.run("SET", "b", "2");
    old.pump();
    assertThat(old.takeText())
        .isEqualTo(TestClient.encode("SELECT", "0") + TestClient.encode("SET", "b", "2"));
  }

  @Test
  void oneSnapshotServesAllThatWait() {
    tester.configure("repl-diskless-sync-delay", "3");
    TestClient one = replica();
    TestClient two = replica();
    one.send("PSYNC", "?", "-1");
    two.send("PSYNC", "?", "-1");
    one.pump();
    two.pump();
    assertThat(one.takeText()).isEmpty();
    tester.world().advanceMs(4_000);
    one.pump();
    two.pump();
    String first = one.takeText().replaceFirst("^\n*", "");
    assertThat(first).startsWith("+FULLRESYNC ");
    assertThat(two.takeText().replaceFirst("^\n*", "")).isEqualTo(first);
    assertThat(
            tester.world().logged().stream()
                .filter(l -> l.startsWith("Starting BGSAVE for SYNC"))
                .count())
        .isEqualTo(1);
  }

  /** Without the empty lines before the snapshot. */
  private static String withoutSignsOfLife(String text) {
    return text.replaceFirst("^\n+", "").replaceFirst("\n+\\$", "\\$");
  }

  @Test
  void aLateReplicaJoinsTheSnapshotThatIsBeingWritten() {
    tester.configure("repl-diskless-sync", "no", "rdb-key-save-delay", "1000000");
    tester.configure("repl-backlog-size", "16384");
    for (int i = 0; i < 5; i++) {
      tester.run("SET", "key:" + i, "1");
    }
    TestClient one = replica();
    one.send("PSYNC", "?", "-1");
    tester.world().advanceMs(1500);
    String later = "x".repeat(100_000);
    tester.run("SET", "later", later);
    TestClient two = replica();
    two.send("PSYNC", "?", "-1");
    tester.world().advanceMs(10_000);
    one.pump();
    two.pump();
    String first = withoutSignsOfLife(one.takeText());
    String second = withoutSignsOfLife(two.takeText());
    assertThat(first).startsWith("+FULLRESYNC ").contains(TestClient.encode("SET", "later", later));
    assertThat(second).isEqualTo(first);
    assertThat(
            tester.world().logged().stream()
                .filter(line -> line.startsWith("Starting BGSAVE for SYNC"))
                .count())
        .isEqualTo(1);
  }

  @Test
  void aSnapshotThatNoReplicaWaitsForAnyMoreIsNotJoined() {
    tester.configure("repl-diskless-sync", "no", "rdb-key-save-delay", "1000000");
    tester.configure("save", "3600 1000");
    for (int i = 0; i < 5; i++) {
      tester.run("SET", "key:" + i, "1");
    }
    TestClient one = replica();
    one.send("PSYNC", "?", "-1");
    tester.world().advanceMs(1500);
    one.hangUp();
    tester.run("SET", "later", "yes");
    long written = tester.node().stream().offset();
    TestClient two = replica();
    two.send("PSYNC", "?", "-1");
    assertThat(tester.node().persistence().isRunningToFile()).isTrue();
    assertThat(two.takeText()).doesNotContain("FULLRESYNC");
    tester.world().advanceMs(20_000);
    two.pump();
    String text = two.takeText().replaceFirst("^\n+", "");
    Matcher full = FULL.matcher(text);
    assertThat(full.lookingAt()).as(text).isTrue();
    assertThat(Long.parseLong(full.group(2))).isEqualTo(written).isPositive();
    assertThat(text).contains("later");
  }

  private long snapshotsStarted() {
    return tester.world().logged().stream()
        .filter(line -> line.equals("Starting BGSAVE for SYNC with target: replicas sockets"))
        .count();
  }

  @Test
  void aReplicaThatIsLateForAStreamedSnapshotGetsTheNextOne() {
    tester.configure("rdb-key-save-delay", "1000000");
    for (int i = 0; i < 5; i++) {
      tester.run("SET", "key:" + i, "1");
    }
    TestClient one = replica();
    one.send("PSYNC", "?", "-1");
    tester.world().advanceMs(1500);
    tester.run("SET", "later", "yes");
    long written = tester.node().stream().offset();
    TestClient two = replica();
    two.send("PSYNC", "?", "-1");
    tester.world().advanceMs(500);
    two.pump();
    assertThat(two.takeText()).doesNotContain("FULLRESYNC");
    assertThat(tester.world().logged())
        .contains("Current BGSAVE has socket target. Waiting for next BGSAVE for SYNC");
    assertThat(snapshotsStarted()).isEqualTo(1);
    tester.world().advanceMs(20_000);
    one.pump();
    two.pump();
    assertThat(snapshotsStarted()).isEqualTo(2);
    assertThat(FULL.matcher(one.takeText()).lookingAt()).isTrue();
    String text = two.takeText().replaceFirst("^\n+", "");
    Matcher full = FULL.matcher(text);
    assertThat(full.lookingAt()).as(text).isTrue();
    // The write is in the second snapshot, so its stream begins behind it.
    assertThat(Long.parseLong(full.group(2))).isEqualTo(written).isPositive();
    assertThat(text).contains("later");
  }

  @Test
  void functionsAloneNeedNoSnapshot() {
    tester.run(
        "FUNCTION",
        "LOAD",
        "#!lua name=lib\nredis.register_function('f', function() return 1 end)");
    TestClient tool = tester.connect();
    assertThat(tool.raw("REPLCONF", "rdb-filter-only", "keys")).startsWith("-ERR Unsupported");
    tool.raw("REPLCONF", "rdb-only", "1", "rdb-filter-only", "functions");
    tool.send("SYNC");
    assertThat(tool.takeText()).startsWith("$").contains("REDIS0010", "#!lua name=lib");
    assertThat(tool.isClosed()).isTrue();
    // As redis-cli --replica asks, which reads the stream alone.
    TestClient reader = tester.connect();
    reader.raw("REPLCONF", "rdb-filter-only", "");
    reader.send("SYNC");
    assertThat(reader.takeText()).startsWith("$").contains("REDIS0010").doesNotContain("lib");
    assertThat(tester.world().logged()).noneMatch(line -> line.contains("Starting BGSAVE"));
  }

  @Test
  void aSecondReaderIsToldTheDatabaseThatTheStreamHasAlreadySelected() {
    synchronise(replica());
    tester.run("SELECT", "3");
    tester.run("SET", "b", "1");
    TestClient second = replica();
    synchronise(second);
    tester.run("SET", "b", "2");
    second.pump();
    assertThat(second.takeText())
        .isEqualTo(TestClient.encode("SELECT", "3") + TestClient.encode("SET", "b", "2"));
  }
}
