package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.MemoryBudget;
import io.vigil.core.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The degradation order, on a node with 32 MiB for data and a reserve of 4 MiB. */
class MemoryPressureTest {
  private static final int MIB = 1 << 20;
  private static final String OK = "+OK\r\n";
  private static final String REFUSED = "vigil_memory_budget (37748736 bytes)";

  private final CommandTester tester = new CommandTester("save \"\"\nrepl-diskless-sync-delay 0");
  private final MemoryBudget budget = tester.node().sessions().budget();
  private final List<TestClient> clients = new ArrayList<>();

  MemoryPressureTest() {
    tester.node().keyspace().memory().setLimitBytes(32 * MIB);
  }

  @AfterEach
  void everythingChargedIsReturned() {
    clients.forEach(TestClient::hangUp);
    tester.client().hangUp();
    tester.world().advanceMs(200);
    assertThat(budget.bufferBytes()).isEqualTo(tester.node().memory.serverBufferBytes());
    tester.node().keyspace().verify();
  }

  private List<TestClient> connect(int count) {
    List<TestClient> made = IntStream.range(0, count).mapToObj(i -> tester.connect()).toList();
    clients.addAll(made);
    return made;
  }

  /** Sends as a socket would, within read limits and pauses, and returns each client's reply. */
  private List<String> upload(List<TestClient> senders, String request) {
    return upload(senders, request, 1);
  }

  private List<String> upload(List<TestClient> senders, String request, int msPerRead) {
    int[] sent = new int[senders.size()];
    List<String> replies = new ArrayList<>();
    for (int step = 0; step < 100_000 && replies.size() < sent.length; step++) {
      for (int i = 0; i < sent.length; i++) {
        TestClient sender = senders.get(i);
        if (sent[i] < request.length() && !sender.isReadingPaused()) {
          int length = Math.min(Math.min(65_536, sender.readLimit()), request.length() - sent[i]);
          sender.arrives(request.substring(sent[i], sent[i] + length));
          sent[i] += length;
        }
        assertThat(budget.freeBytes()).isNotNegative();
        String reply = sender.takeText();
        if (!reply.isEmpty()) {
          replies.add(reply);
        }
      }
      tester.world().advanceMs(msPerRead);
    }
    assertThat(replies.size()).as("replies").isEqualTo(sent.length);
    return replies;
  }

  private String call(String... request) {
    return upload(List.of(tester.client()), TestClient.encode(request)).getFirst();
  }

  private void write(int mib, int valueBytes) {
    String value = "v".repeat(valueBytes);
    for (int i = 0; i < mib * MIB / valueBytes; i++) {
      assertThat(call("SET", valueBytes + ":" + i, value)).isEqualTo(OK);
    }
  }

  private void fillCache() {
    tester.configure("maxmemory-policy", "allkeys-random");
    write(40, 8000);
  }

  @Test
  void uploadsLeaveARunningScriptItsShare() {

    connect(1).getFirst().arrives(TestClient.encode("EVAL", "for i = 1, 3e6 do end", "0"));
    for (TestClient uploader : connect(40)) {
      uploader.arrives("*2\r\n$4\r\nECHO\r\n$900000\r\n" + "v".repeat(65_536));
    }

    assertThat(tester.node().sessions().exclusive().isActive()).isTrue();
    assertThat(budget.freeBytes()).isGreaterThan(budget.capacityBytes() / 2);
    tester.world().advanceMs(100);
    assertThat(call("SCRIPT", "FLUSH")).isEqualTo(OK);
  }

  @Test
  void aPayloadThatExpandsLeavesRoomForItsPropagation() {
    Random random = new Random(1);
    byte[] noise = new byte[10_000];
    for (int i = 0; i < 2_200; i++) {
      random.nextBytes(noise);
      call(
          "HSET",
          "k",
          "f" + i,
          i < 550 ? new String(noise, StandardCharsets.ISO_8859_1) : "v".repeat(noise.length));
    }
    String payload = ((Reply.Bulk) tester.run("DUMP", "k")).text();
    call("FLUSHALL");
    tester.configure("appendonly", "yes");
    tester.node().stream().activate();
    tester.world().advanceMs(1000);

    assertThat(call("RESTORE", "k", "0", payload)).startsWith("-OOM");
    assertThat(call("EXISTS", "k")).isEqualTo(":0\r\n");
  }

  @Test
  void halfReadRequestsTakeTurns() {
    write(20, 8000);
    List<String> request = new ArrayList<>(List.of("EXISTS"));
    request.addAll(Collections.nCopies(100, "k".repeat(10_000)));
    assertThat(upload(connect(20), TestClient.encode(request.toArray(String[]::new))))
        .containsOnly(":0\r\n");
    assertThat(upload(connect(20), TestClient.encode("SET", "k", "v".repeat(MIB))))
        .containsOnly(OK);
  }

  @Test
  void aRequestThatCanNeverFitIsRefusedAndTheConnectionStaysUsable() {
    fillCache();
    String keys = call("DBSIZE");
    assertThat(call("SET", "k", "v".repeat(25 * MIB))).startsWith("-OOM ").contains(REFUSED);
    assertThat(call("DBSIZE")).isEqualTo(keys);
  }

  @Test
  void stalledSendersAreClosedWhenOthersNeedTheirMemory() {
    String start = TestClient.encode("SET", "k", "v".repeat(4 * MIB)).substring(0, 65_536);
    connect(8).forEach(sender -> sender.sendRaw(start));
    assertThat(call("SET", "k", "v".repeat(4 * MIB))).isEqualTo(OK);
    assertThat(clients).anyMatch(TestClient::isClosed);
  }

  @Test
  void aWaitingTransactionYieldsToSmallerRequests() {
    write(28, 8000);
    TestClient queuer = connect(1).getFirst();
    queuer.raw("MULTI");
    assertThat(sendUntilWaiting(queuer, "ECHO")).isGreaterThan(50);
    assertThat(call("SET", "8000:0", "v".repeat(30_000))).isEqualTo(OK);
    assertThat(queuer.takeText()).contains(REFUSED);
    assertThat(queuer.raw("EXEC")).startsWith("-EXECABORT");
  }

  @Test
  void aWaitingClientWhoseWatchedKeysFillTheBudgetIsClosed() {
    write(28, 8000);
    TestClient watcher = connect(1).getFirst();
    assertThat(sendUntilWaiting(watcher, "WATCH")).isGreaterThan(50);
    assertThat(call("EXISTS", "k".repeat(60_000))).isEqualTo(":0\r\n");
    assertThat(watcher.isClosed()).isTrue();
  }

  private static int sendUntilWaiting(TestClient client, String command) {
    int count = 0;
    while (!client.send(command, count + "k".repeat(40_000)).takeText().isEmpty()) {
      count++;
    }
    return count;
  }

  @Test
  void slowReadersAreThrottledAndLoseNothing() {
    call("SET", "k", "v".repeat(100_000));
    for (TestClient reader : connect(10)) {
      reader.stopReading();
      reader.sendRaw("GET k\r\n".repeat(50));
    }
    assertThat(clients).anyMatch(TestClient::isReadingPaused);
    assertThat(call("SET", "other", "1")).isEqualTo(OK);
    for (TestClient reader : clients.reversed()) {
      reader.startReading();
      reader.pump();
      assertThat(reader.takeText().length()).isEqualTo(50 * 100_011);
    }
  }

  @Test
  void aThrottledClientThatNeverReadsIsClosed() {
    call("SET", "k", "v".repeat(100_000));
    TestClient reader = connect(1).getFirst();
    reader.stopReading();
    reader.sendRaw("GET k\r\n".repeat(500));
    tester.world().advanceMs(9_000);
    assertThat(reader.isClosed()).isFalse();
    tester.world().advanceMs(2_000);
    assertThat(reader.isClosed()).isTrue();
  }

  @Test
  void aReplyThatCanNeverFitBecomesAnErrorInItsPlace() {
    call("SET", "k", "v".repeat(MIB));
    tester.client().sendRaw("KEYS x\r\nMGET" + " k".repeat(40) + "\r\nPING\r\n");
    assertThat(tester.client().takeText())
        .isEqualTo("*0\r\n-" + budget.refusal() + "\r\n+PONG\r\n");
  }

  @Test
  void subscribersShareOneCopy() {
    connect(100).forEach(subscriber -> subscriber.raw("SUBSCRIBE", "news"));
    String message = "m".repeat(500_000);
    assertThat(call("PUBLISH", "news", message)).isEqualTo(":100\r\n");
    assertThat(budget.bufferBytes()).isLessThan(3 * MIB);
    String expected = TestClient.encode("message", "news", message);
    assertThat(clients).allMatch(subscriber -> subscriber.takeText().equals(expected));
  }

  @Test
  void aTransactionThatDoesNotFitChangesNothing() {
    write(16, 8000);
    call("MULTI");
    for (int i = 0; i < 30; i++) {
      assertThat(call("RPUSH", "list", "v".repeat(400_000))).isEqualTo("+QUEUED\r\n");
    }
    assertThat(call("EXEC")).startsWith("-EXECABORT").contains("OOM");
    assertThat(call("EXISTS", "list")).isEqualTo(":0\r\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "1gb"})
  void aCacheEvictsAtTheEffectiveLimitWhateverIsWrittenWhere(String maxmemory) {
    tester.configure("maxmemory", maxmemory);
    fillCache();
    assertThat(call("INFO", "memory")).contains("vigil_maxmemory_effective:" + 28 * MIB);
    assertThat(tester.node().memory.dataBytes()).isBetween(27L * MIB, 29L * MIB);
    write(10, 3000);
    call("SELECT", "1");
    write(20, 5000);
    assertThat(call("SETRANGE", "sparse", "6000000", "x")).isEqualTo(":6000001\r\n");
  }

  @Test
  void aFullCacheEvictsForAValueLargerThanTheReserve() {
    fillCache();
    assertThat(call("SET", "large", "v".repeat(5 * MIB))).isEqualTo(OK);
  }

  @Test
  void aStalledReplicaDoesNotStopACache() {
    TestClient replica = tester.follower();
    clients.add(replica);
    replica.stopReading();
    fillCache();
    assertThat(replica.isClosed()).isFalse();
    assertThat(tester.node().stream().spilledBytes()).isGreaterThan(35L * MIB);
  }

  @Test
  void aStreamedDumpRestoresAndOneThatDoesNotFitIsAnErrorEvenInExec() {
    call("SETRANGE", "k", "5000000", "x");
    String payload = ((Reply.Bulk) tester.run("DUMP", "k")).text();
    assertThat(payload.length()).isGreaterThan(5_000_000);
    assertThat(call("RESTORE", "copy", "0", payload)).isEqualTo(OK);
    assertThat(call("GETRANGE", "copy", "5000000", "-1")).isEqualTo("$1\r\nx\r\n");
    call("SETRANGE", "k", "18000000", "x");
    tester.client().send("MULTI").send("INCR", "n").raw("DUMP", "k");
    assertThat(call("EXEC")).startsWith("*2\r\n:1\r\n-OOM").contains(REFUSED);
    assertThat(call("MIGRATE", "10.0.0.9", "7009", "k", "0", "5000")).contains(REFUSED);
  }

  @Test
  void theStartupLogWarnsOfAMaxmemoryBeyondTheHeap() {
    assertThat(new CommandTester("maxmemory 2gb\nmaxmemory-policy allkeys-lru").world().logged())
        .contains(
            "Effective maxmemory is 992.00M (allkeys-lru). The heap cannot hold the configured"
                + " 2.00G.");
  }

  @Test
  void aSentinelReconfiguresANodeThatIsOutOfMemory() {
    call("SET", "k", "v");
    tester.configure("maxmemory", "1");
    TestClient other = connect(1).getFirst();
    assertThat(other.send("MULTI").raw("SLAVEOF", "NO", "ONE")).contains("+QUEUED");
    call("CLIENT", "SETNAME", "sentinel-0123abcd-cmd");
    tester.client().sendRaw("MULTI\r\nSLAVEOF NO ONE\r\nCLIENT KILL TYPE normal\r\nEXEC\r\n");
    assertThat(tester.client().takeText()).endsWith("*2\r\n+OK\r\n:1\r\n");
    assertThat(tester.client().send("MULTI").raw("SET", "k", "w")).contains("-OOM");
  }

  @Test
  void theAofOfAFullCacheLoadsWithinTheSameLimit() {
    tester.configure("appendonly", "yes", "auto-aof-rewrite-percentage", "0");
    tester.world().advanceMs(1000);
    tester.configure("maxmemory-policy", "allkeys-random");
    for (int i = 0; i < 1500; i++) {
      call("SELECT", i < 1100 ? "0" : "1");
      assertThat(call("SETRANGE", "k" + i, "30000", "x")).isEqualTo(":30001\r\n");
    }
    assertThat(call("SETRANGE", "sparse", "8000000", "x")).isEqualTo(":8000001\r\n");
    CommandTester restarted = new CommandTester("appendonly yes", tester.disk(), 32 * MIB);
    restarted.world().advanceMs(1000);
    assertThat(restarted.world().exitStatus()).isEqualTo(-1);
    assertThat(restarted.text("INFO", "keyspace")).isEqualTo(call("INFO", "keyspace"));
  }

  @Test
  void aPopWhoseReplyDoesNotFitRemovesNothing() {
    for (int i = 0; i < 50; i++) {
      call("RPUSH", "jobs", "j".repeat(450_000));
    }
    assertThat(call("LPOP", "jobs", "50")).startsWith("-OOM").contains(REFUSED);
    assertThat(call("LMPOP", "1", "jobs", "LEFT", "COUNT", "50")).startsWith("-OOM");
    assertThat(call("LLEN", "jobs")).isEqualTo(":50\r\n");
  }

  @Test
  void manySmallHoldersCannotOverdrawTheBudget() {
    fillCache();
    call("SET", "k", "v".repeat(4000));
    for (TestClient reader : connect(1000)) {
      reader.stopReading();
      reader.sendRaw("GET k\r\n".repeat(10));
      assertThat(budget.freeBytes()).isGreaterThan(-budget.floorBytes());
    }
    assertThat(connect(1).getFirst().raw("PING")).isEqualTo("+PONG\r\n");
  }

  @Test
  void slowUploadsLeaveRoomToExecuteEachOther() {
    assertThat(upload(connect(8), TestClient.encode("SET", "k", "v".repeat(5 * MIB)), 20))
        .containsOnly(OK);
  }

  @ParameterizedTest
  @CsvSource({"SADD,SRANDMEMBER", "HSET,HRANDFIELD", "ZADD,ZRANDMEMBER"})
  void anEndlessRandomReplyStopsAtTheBudget(String add, String draw) {
    call(add, "k", "1".repeat(200), "m".repeat(200));
    assertThat(call(draw, "k", "-999999999999")).startsWith("-OOM").contains(REFUSED);
  }
}
