package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Timeouts, buffers and empty nodes between a client and the shards stay invisible. */
@Tag("extended")
class RouterLimitsTest extends ShardFixture {
  private static final String VALUE = "x".repeat(20_000);

  private static String bulk(String value) {
    return "$" + value.length() + "\r\n" + value + "\r\n";
  }

  private static void assertReads(RawClient client, CharSequence expected) {
    String read = client.readAll(expected.length());
    assertThat(read.length()).isEqualTo(expected.length());
    assertThat(read.contentEquals(expected)).as("the true replies, in order").isTrue();
  }

  private void writeBeforeReading(RawClient client, String bytes) {
    client.stopReading().write(bytes);
    scenario.await(
        "the end of the write",
        60_000,
        () -> client.connection.written().isEmpty() || client.isClosed());
  }

  @ParameterizedTest
  @EnumSource(names = {"FIRST_PRIMARY", "PROXY"})
  void repliesBehindAFrozenShardOutlastTheTimeout(Entry entry) {
    start(2, "timeout 1", "vigil-group-timeout 4000");
    RawClient client = connect(at(entry));
    assertThat(call(client, "SET {A}page " + VALUE, "GET B")).isEqualTo("+OK $-1");
    groups.primary(1).pause(2_800);
    client.write(fill("GET B\r\n" + "INCR A\r\nGET {A}page\r\n".repeat(150)));
    StringBuilder expected = new StringBuilder("$-1\r\n");
    IntStream.rangeClosed(1, 150).forEach(i -> expected.append(":" + i + "\r\n" + bulk(VALUE)));
    assertReads(client, expected);
    assertThat(call(client, "GET A")).isEqualTo("$3 150");
    scenario.await("the timeout", 3_000, client::isClosed);
  }

  @ParameterizedTest
  @EnumSource(names = {"SECOND_PRIMARY", "PROXY"})
  void anUnusedLaneKeepsItsWatchAndItsTracking(Entry entry) {
    start(2, "timeout 1");
    RawClient client = connect(at(entry));
    call(client, "HELLO 3", "CLIENT TRACKING ON", "GET {B}cached", "WATCH B");
    for (int i = 0; i < 20; i++) {
      assertThat(call(client, "GET A")).isEqualTo("_");
    }
    assertThat(call(client, "MULTI", "INCR B", "EXEC")).isEqualTo("+OK +QUEUED *1 :1");
    groups.primary(0).require("SET", fill("{B}cached"), "1");
    assertThat(client.read(100)).isEqualTo(fill(">2 $10 invalidate *1 $9 {B}cached"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theTimeoutSparesOnlyAClientThatReadsOrWaits(boolean routed) {
    groups = new ShardedGroups(scenario, "timeout 1");
    groups.add(routed ? ShardedGroups.line("vigil-shards", 0) : "");
    groups.awaitPrimary(0);
    SimMachine single = scenario.server("10.0.2.1", "timeout 1");
    for (SimMachine entry : List.of(single, groups.primary(0), replica(0), proxy(0))) {
      entry.require("SET", "page", VALUE);
      RawClient blocked = connect(entry).send("BLPOP list 0");
      RawClient subscriber = connect(entry).send("SUBSCRIBE news");
      RawClient silent = connect(entry);
      RawClient stalled = connect(entry).stopReading().write("GET page\r\n".repeat(100));
      assertReads(
          connect(entry).readSlowly(200).write("GET page\r\n".repeat(100)),
          bulk(VALUE).repeat(100));
      assertThat(stalled.readAll(2_000_000).length()).isLessThan(2_000_000);
      assertThat(List.of(blocked, subscriber, silent, stalled))
          .extracting(RawClient::isClosed)
          .containsExactly(false, false, true, true);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theTimeoutSparesAWriterThatAFrozenPrimaryHoldsUp(boolean routed) {
    groups = new ShardedGroups(scenario, "timeout 1", "vigil-group-timeout 4000");
    groups.add(routed ? ShardedGroups.line("vigil-shards", 0) : "");
    groups.awaitPrimary(0);
    groups.primary(0).require("SET", "page", VALUE);
    RawClient client = connect(replica(0)).stopReading().write("GET page\r\n".repeat(20));
    assertThat(connect(replica(0)).send("STRLEN page").read(200)).isEqualTo(":20000");
    groups.primary(0).pause(2_800);
    writeBeforeReading(client, ("EXISTS " + VALUE + "\r\n").repeat(100));
    assertReads(client, bulk(VALUE).repeat(20) + ":0\r\n".repeat(100));
  }

  @Test
  void aProxyToleratesAStallThatTheGroupTolerates() {
    start(1, "vigil-group-timeout 8000");
    RawClient client = connect(scenario.proxy("10.0.1.1", ShardedGroups.addresses(0)));
    call(client, "HELLO 3", "CLIENT TRACKING ON", "GET cached", "WATCH A");
    groups.primary(0).pause(4_000);
    assertThat(client.read(5_000)).isEmpty();
    assertThat(call(client, "MULTI", "INCR A", "EXEC")).isEqualTo("+OK +QUEUED *1 :1");
  }

  @Test
  void theSilenceOfAFrozenShardCountsTowardsTheClientTimeout() {
    start(2, "vigil-group-timeout 4000", OutageTest.ERRORS_IN_TIME);
    RawClient client = connect(replica(0));
    assertThat(call(client, "GET B")).isEqualTo("$-1");
    groups.shard(1).forEach(node -> node.pause(30_000));
    assertThat(client.send("GET " + b).read(4_500)).isEmpty();
    assertThat(client.read(1_000)).startsWith("-MASTERDOWN ");
  }

  private RawClient connectToSmallProxy() {
    long usual = scenario.dataLimitBytes;
    scenario.dataLimitBytes = 8 << 20;
    RawClient client = connect(proxy(0));
    scenario.dataLimitBytes = usual;
    return client;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow")
  void aPipelineMayExceedTheProxysMemory(boolean moves) {
    start(2);
    String value = "x".repeat(2_000);
    RawClient client = connectToSmallProxy();
    assertThat(call(client, "SET {B}page " + value)).isEqualTo("+OK");
    StringBuilder commands = new StringBuilder();
    StringBuilder expected = new StringBuilder();
    String round = fill("INCR B\r\nMGET {B}page {A}" + value + "\r\n");
    for (int i = 1; i <= 7_000; i++) {
      commands.append(round).append(i % 500 == 0 ? "DBSIZE\r\nSELECT 0\r\n" : "");
      expected
          .append(":" + i + "\r\n*2\r\n" + bulk(value) + "$-1\r\n")
          .append(i % 500 == 0 ? ":2\r\n+OK\r\n" : "");
    }
    if (moves) {
      groups.primary(0).require("SHARDS", "REMOVE", "10.1.2.1:6379");
    }
    writeBeforeReading(client, commands + "QUIT\r\n");
    assertReads(client, expected.append("+OK\r\n"));
    RelayMemoryCheck.awaitNoConnections(scenario, groups.nodes());
  }

  @Test
  void aTransactionMayExceedTheProxysMemory() {
    start(2);
    RawClient client = connectToSmallProxy();
    String commands = fill("EXISTS {B}" + "x".repeat(1_000) + "\r\n").repeat(14_000);
    writeBeforeReading(client, "MULTI\r\n" + commands + "EXEC\r\n");
    assertReads(
        client, "+OK\r\n" + "+QUEUED\r\n".repeat(14_000) + "*14000\r\n" + ":0\r\n".repeat(14_000));

    writeBeforeReading(client, fill("MULTI\r\nINCR B\r\n") + commands);
    assertReads(client, "+OK\r\n" + "+QUEUED\r\n".repeat(14_001));
    removeSecondShard();
    assertThat(call(client, "EXEC", "GET B")).matches("-EXECABORT .* TRYAGAIN .* \\$-1");
  }

  @Test
  void aClientThatLosesALaneIsClosedEvenWhileItBlocksInAnother() {
    start(2);
    RawClient client = connect(proxy(0));
    String id = call(client, "CLIENT ID", "BLPOP B 0").substring(1);
    assertThat(groups.primary(0).call("CLIENT", "KILL", "ID", id)).isEqualTo("1");
    scenario.await("the close", 500, client::isClosed);
  }

  @Test
  void aTransactionThatChangesTheConnectionWaitsForEarlierReplies() {
    start(2);
    RawClient client = connect(groups.primary(0));
    groups.primary(1).pause(100);
    assertThat(call(client, "INCR B", "MULTI", "INCR A", "SELECT 1", "EXEC", "GET A"))
        .isEqualTo(":1 +OK +QUEUED +QUEUED *2 :1 +OK $-1");
  }

  @ParameterizedTest
  @CsvSource({"0, yes", "1, yes", "0, no", "1, no"})
  void anEmptyNodeForwardsToEveryShard(int shard, String openDiscovery) {
    start(2, "vigil-group-open-discovery " + openDiscovery);
    IntStream.range(0, 40).forEach(i -> groups.primary(0).require("SET", "key" + i, "x"));
    groups
        .shard(shard)
        .forEach(node -> node.require("CONFIG", "SET", "rdb-key-save-delay", "1000000"));
    assertThat(call(connect(groups.primary(0)), "CONFIG SET requirepass word")).isEqualTo("+OK");
    SimMachine empty = replica(shard).kill();
    empty.wipe();

    empty.config(empty.config() + "\nrequirepass word\n").start();
    assertThat(connect(empty).send("AUTH word", "INCR " + a, "INCR " + b).read(2_500))
        .isEqualTo("+OK :1 :1");
    assertThat(ShardedGroups.consensus(empty).view().group()).isNullOrEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"failover-requested", "failover-granted"})
  void noPipelineWaitsBeyondTheClientTimeoutForAnInterruptedMove(String step) {
    start(1, "vigil-group-client-timeout 1000");
    List<SimMachine> target = groups.add();
    scenario.onLog(
        (node, line) -> {
          if (line.startsWith("Slot migration: ") && line.endsWith(step)) {
            scenario.after(
                0, () -> target.stream().filter(SimMachine::isAlive).forEach(SimMachine::kill));
          }
        });
    scenario.await("the loss of the target", 20_000, () -> !target.getFirst().isAlive());
    RawClient client = connect(replica(0));
    IntStream.range(0, 20).forEach(i -> client.send("DBSIZE", "INCR key" + i));
    assertThat(client.readBytes(1_900).lines())
        .hasSize(40)
        .allMatch(line -> line.matches(":\\d+|-MASTERDOWN .*"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"WATCH B", "MULTI,INCR B,SELECT 1,EXEC", "CLIENT REPLY SKIP,INCR B,DBSIZE"})
  void nothingRunsBehindAnUnservedCommandThatItReliesOn(String commands) {
    start(2, "vigil-group-client-timeout 500");
    RawClient client = connect(replica(0));
    groups.shard(1).forEach(SimMachine::kill);
    call(client, (commands + ",INCR A").split(","));
    scenario.await("the close", 3_000, client::isClosed);
    assertThat(call(connect(replica(0)), "GET A")).isEqualTo("$-1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"SELECT 1", "AUTH default word", "HELLO 3"})
  void anUnservedChangeOfTheConnectionClosesIt(String command) {
    start(1);
    RawClient client =
        connect(scenario.proxy("10.0.1.1", ShardedGroups.addresses(0), OutageTest.ERRORS));
    assertThat(call(client, "INCR A")).isEqualTo(":1");
    groups.shard(0).forEach(SimMachine::kill);
    assertThat(client.send(command).read(7_000)).startsWith("-MASTERDOWN ");
    assertThat(client.isClosed()).isTrue();
  }

  @Test
  void aSharedChangeIsAnsweredWhenItsOwnNodeIsDeposed() {
    start(2, "vigil-group-timeout 300");
    SimMachine primary = groups.primary(0);
    RawClient client = connect(primary);
    scenario.partition(
        List.of(primary), groups.shard(0).stream().filter(n -> n != primary).toList(), 1_500);
    assertThat(client.send("ACL SETUSER app", "PING").read(4_000)).isEqualTo("+OK +PONG");
  }
}
