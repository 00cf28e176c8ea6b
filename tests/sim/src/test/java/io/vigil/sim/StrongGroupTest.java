package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.consensus.Consensus;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients and operators see of strong mode under Sentinel. */
@Tag("extended")
final class StrongGroupTest {
  static final String STRONG = "vigil-consistency strong";
  static final String DURABLE = STRONG + "\nappendonly yes\nappendfsync always";

  private final Scenario scenario = new Scenario(1);
  private SentinelGroup group;

  private SimMachine start(int size, String config) {
    group = SentinelGroup.start(scenario, size, config, "");
    SimMachine primary = awaitVoters(size);
    primary.require("SET", "key", "value");
    return primary;
  }

  private SimMachine awaitVoters(int count) {
    scenario.await(
        count + " voters",
        20_000,
        () -> group.primary() != null && hasVoters(group.primary(), count));
    return group.primary();
  }

  static boolean hasVoters(SimMachine node, int count) {
    Consensus consensus = node.node().replication().consensus();
    return consensus.isViewFinal() && consensus.view().voters().size() == count;
  }

  private void delayReplicas(long latencyMs) {
    scenario.delay(List.of(group.server(0)), group.servers().subList(1, 3), latencyMs, 60_000);
  }

  @ParameterizedTest
  @CsvSource({
    "SET key new, GET key",
    "DEL key, EXISTS key",
    "LPUSH list a, GET list",
    "SET other 1, DBSIZE",
    "SET other 1, KEYS *",
    "FLUSHALL, GET missing",
    "SWAPDB 0 1, GET missing",
    "RENAME key other, GET other",
    "COPY key other, GET other",
    "XGROUP CREATE stream g $ MKSTREAM, XINFO GROUPS stream",
    "SET other 1, SORT_RO list BY *",
    "FUNCTION FLUSH, FUNCTION LIST",
    "JSON.SET doc $ {}, JSON.GET doc",
    "JSON.MSET a $ 1 b $ 2, JSON.MGET missing b $",
    "JSON.SET doc $ {}, JSON.DEBUG MEMORY doc",
    "BF.ADD filter a, BF.EXISTS filter a",
    "CF.ADD filter a, CF.COUNT filter a",
    "CMS.INITBYDIM sketch 9 3, CMS.QUERY sketch a",
    "TOPK.RESERVE top 3, TOPK.LIST top",
    "TDIGEST.CREATE digest, TDIGEST.QUANTILE digest 0.5"
  })
  void aReadWaitsForTheWriteThatItShows(String write, String read) {
    SimMachine primary = start(3, STRONG);
    SimClient reader = primary.connect();
    reader.call("GET", "key");
    delayReplicas(300);

    primary.connect().send(write.split(" "));
    scenario.run(30);

    assertThat(SimClient.text(reader.send(read.split(" ")).read(400))).isEqualTo(SimClient.TIMEOUT);
    assertThat(SimClient.text(reader.read())).isNotIn(SimClient.TIMEOUT, SimClient.CLOSED);
  }

  @ParameterizedTest
  @CsvSource({
    "TS.ADD source 10 1, TS.RANGE sums - +",
    "TS.ADD source 2 1, TS.GET sums LATEST",
    "TS.ADD source 2 1, TS.MGET FILTER a=b",
    "RENAME source other, TS.INFO sums"
  })
  void aReadWaitsForAWriteThatReachesItThroughARuleOrLabel(String write, String read) {
    SimMachine primary = start(3, STRONG);
    SimClient reader = primary.connect();
    reader.call("TS.CREATE", "source", "LABELS", "a", "b");
    reader.call("TS.CREATE", "sums");
    reader.call("TS.CREATERULE", "source", "sums", "AGGREGATION", "sum", "10");
    reader.call("TS.ADD", "source", "1", "1");
    delayReplicas(300);

    primary.connect().send(write.split(" "));
    scenario.run(30);

    assertThat(SimClient.text(reader.send(read.split(" ")).read(400))).isEqualTo(SimClient.TIMEOUT);
    assertThat(SimClient.text(reader.read())).isNotIn(SimClient.TIMEOUT, SimClient.CLOSED);
  }

  @Test
  void aPrimaryThatWaitedForItsSentinelsIsNotReportedStuck() {
    SimMachine primary = scenario.server("10.0.0.1", STRONG);
    SimMachine replica = scenario.server("10.0.0.2", STRONG, "replicaof 10.0.0.1 6379");
    scenario.run(2_000);
    scenario.delay(List.of(primary), List.of(replica), 20, 60_000);
    SimClient early = primary.connect().send("SET", "key", "value");
    scenario.sentinel("10.0.1.1", "sentinel monitor mymaster 10.0.0.1 6379 1");
    scenario.awaitLog("Elected primary", 5_000);

    assertThat(primary.info("vigil_consensus_state")).isEqualTo("syncing");
    assertThat(SimClient.text(early.read())).isEqualTo("OK");
  }

  @Test
  void aSentinelIgnoresAReplayedHelloOfItsPredecessor() {
    SimMachine primary = start(3, STRONG);
    primary.call(
        "PUBLISH",
        "__sentinel__:hello",
        "10.0.1.1,26379," + "a".repeat(40) + ",0,mymaster,10.0.0.1,6379,0");
    scenario.run(5_000);

    for (SimMachine sentinel : group.sentinels()) {
      assertThat(sentinel.call("SENTINEL", "MASTER", SentinelGroup.NAME))
          .contains("num-other-sentinels, 2,");
    }
  }

  @Test
  void aWipedNodeWithWipedSentinelsFormsNoSecondGroup() {
    SimMachine first = start(3, DURABLE);
    first.kill();
    scenario.await(
        "a successor", 20_000, () -> group.primary() != null && group.primary() != first);
    SimMachine successor = group.primary();
    group.sentinels().forEach(SimMachine::kill);
    first.wipe().config(DURABLE + "\nprotected-mode no").start();
    group
        .sentinels()
        .forEach(each -> each.wipe().config("sentinel monitor mymaster 10.0.0.1 6379 2").start());
    scenario.run(20_000);

    assertThat(first.call("GET", "key")).contains("MASTERDOWN", "an existing group");
    assertThat(successor.call("GET", "key")).isEqualTo("value");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void manyWritersGoOnWhicheverReplicaStalls(int stalled) {
    SimMachine primary = start(3, STRONG);
    List<SimClient> writers = IntStream.range(0, 30).mapToObj(i -> primary.connect()).toList();
    scenario.run(100);
    group.server(stalled).pause(500);
    for (int round = 0; round < 3; round++) {
      writers.forEach(writer -> writer.send("INCR", "count"));
      assertThat(writers).allMatch(writer -> SimClient.text(writer.read(50)).matches("[0-9]+"));
    }
    scenario.run(600);
    assertThat(group.servers()).allMatch(each -> each.call("GET", "count").equals("90"));
  }

  @ParameterizedTest
  @ValueSource(ints = {4_000, 4_400, 4_800, 5_200, 7_000, 10_000})
  void aPrimaryThatKeptItsMajorityStaysWhenAPartitionHeals(int partitionMs) {
    SimMachine primary = start(3, DURABLE);
    List<SimMachine> others = new ArrayList<>(group.sentinels());
    others.add(group.server(2));
    scenario.partition(List.of(primary, group.server(1)), others, partitionMs);

    scenario.run(partitionMs + 10_000);

    assertThat(group.primary()).isSameAs(primary);
    assertThat(primary.call("SET", "key", "new")).isEqualTo("OK");
  }

  @Test
  void aRestartedPrimaryServesReadersAsSoonAsItFollowsTheWinner() {
    SimMachine old = start(3, DURABLE);
    old.kill();
    scenario.await("a successor", 20_000, () -> group.primary() != null && group.primary() != old);
    scenario.partition(List.of(old), group.sentinels(), 60_000);
    old.start();
    scenario.await("the link", 5_000, () -> old.node().replica().isConnected());

    SimClient reader = old.connect();
    assertThat(reader.call("GET", "key")).isEqualTo("value");
    scenario.run(5_000);
    assertThat(reader.call("GET", "key")).isEqualTo("value");
  }

  @Test
  void aReadOfACommittedKeyDoesNotWait() {
    SimMachine primary = start(3, STRONG);
    SimClient reader = primary.connect();
    reader.call("GET", "key");
    delayReplicas(300);

    primary.connect().send("SET", "other", "1");
    scenario.run(30);

    assertThat(SimClient.text(reader.send("GET", "key").read(100))).isEqualTo("value");
  }

  @ParameterizedTest
  @CsvSource({
    "PEXPIRE hash 100, HGET hash a",
    "HPEXPIRE hash 100 FIELDS 1 a, HGET hash a",
    "HPEXPIRE hash 100 FIELDS 1 a, HGETALL hash",
    "PEXPIRE hash 100, KEYS *"
  })
  void anExpiryIsShownOnlyOnceItsDeletionHasCommitted(String expire, String read) {
    SimMachine primary = start(3, STRONG + "\nenable-debug-command yes");
    primary.require("DEBUG", "SET-ACTIVE-EXPIRE", "0");
    primary.call("HSET", "hash", "a", "1", "b", "2");
    primary.call(expire.split(" "));
    scenario.run(200);
    SimClient reader = primary.connect();
    reader.call("GET", "key");
    delayReplicas(300);

    assertThat(SimClient.text(reader.send(read.split(" ")).read(400))).isEqualTo(SimClient.TIMEOUT);
    assertThat(SimClient.text(reader.read())).isIn("nil", "[b, 2]", "[key]");
  }

  @Test
  void anEvictionIsShownOnlyOnceItHasCommitted() {
    SimMachine primary =
        start(3, STRONG + "\nmaxmemory-policy allkeys-random\nnotify-keyspace-events Ee");
    SimClient subscriber = primary.connect();
    subscriber.call("SUBSCRIBE", "__keyevent@0__:evicted");
    SimClient reader = primary.connect();
    reader.call("GET", "key");
    delayReplicas(300);

    primary.require("CONFIG", "SET", "maxmemory", "1");

    subscriber.send("PING"); // Its reply queues behind the notification.
    assertThat(SimClient.text(reader.send("GET", "key").read(300))).isEqualTo(SimClient.TIMEOUT);
    assertThat(SimClient.text(subscriber.read(1))).isEqualTo(SimClient.TIMEOUT);
    assertThat(SimClient.text(reader.read())).isEqualTo("nil");
    assertThat(SimClient.text(subscriber.read())).startsWith("[pong");
  }

  @Test
  void withoutAMajorityClientsAreToldAndOneCommandRestoresService() {
    SimMachine primary = start(3, DURABLE);
    SimClient blocked = primary.connect().send("BLPOP", "queue", "0");
    assertThat(primary.call("CONSISTENCY", "ACCEPT-LOSS")).contains("no loss to accept");
    group.server(1).kill();
    group.server(2).kill();
    scenario.run(1_500);

    assertThat(SimClient.text(blocked.read(1))).isEqualTo(SimClient.CLOSED);
    assertThat(primary.call("GET", "key"))
        .startsWith("MASTERDOWN")
        .contains("1 of 3 voters", "10.0.0.2:6379");
    assertThat(primary.call("PING")).isEqualTo("PONG");
    assertThat(primary.info("vigil_consensus_state")).isEqualTo("no-quorum");
    assertThat(primary.log()).anyMatch(line -> line.contains("CONSISTENCY ACCEPT-LOSS"));

    primary.require("CONSISTENCY", "ACCEPT-LOSS");
    primary.require("SET", "key", "later");
    group.server(1).start();
    group.server(2).start();

    awaitVoters(3).kill();
    assertThat(awaitVoters(3).call("GET", "key")).isEqualTo("later");
  }

  @Test
  void theLastReplicaIsPromotedOnlyByForce() {
    start(3, DURABLE).kill();
    group.server(1).kill();
    SimMachine last = group.server(2);
    scenario.run(15_000);
    assertThat(last.isPrimary()).isFalse();
    assertThat(last.call("REPLICAOF", "NO", "ONE")).contains("could lose acknowledged writes");

    last.require("CONSISTENCY", "ACCEPT-LOSS");

    assertThat(awaitVoters(1)).isSameAs(last);
    last.require("SET", "key", "later");
    group.server(0).start();
    group.server(1).start();
    assertThat(awaitVoters(3).call("GET", "key")).isEqualTo("later");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aGroupThatLostAllItsStateDoesNotStartOverByItself(boolean disksLost) {
    SimMachine primary = start(3, STRONG);
    assertThat(primary.log())
        .anyMatch(line -> line.contains("WARNING: vigil-consistency strong without"));
    scenario.run(1_000);
    group.servers().forEach(SimMachine::kill);
    group.servers().forEach(each -> (disksLost ? each.wipe() : each).start());
    scenario.run(20_000);

    assertThat(group.servers()).noneMatch(each -> each.node().replication().service.isAuthorized());
    primary.require("CONSISTENCY", "ACCEPT-LOSS");
    scenario.run(3_000); // A Sentinel may have nominated a replica just before.
    awaitVoters(3).require("SET", "key", "new");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"save 3600 1", "appendonly yes", "appendonly yes\naof-use-rdb-preamble no"})
  void aCleanShutdownKeepsTheState(String persistence) {
    start(3, STRONG + "\n" + persistence).require("SET", "expires", "1", "PX", "2000");
    scenario.run(1_000);
    group.servers().reversed().forEach(each -> each.call("SHUTDOWN"));
    scenario.run(3_000);

    group.server(2).start();
    group.server(0).start();

    assertThat(awaitVoters(3).call("MGET", "key", "expires")).isEqualTo("[value, nil]");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theModeIsSwitchedOnAndOffInAnyOrder(boolean primaryFirst) {
    group = SentinelGroup.start(scenario, 3, "", "");
    SimClient client = group.server(0).connect();
    int writes = 0;
    for (String mode : List.of("strong", "async", "strong", "async")) {
      for (SimMachine server : primaryFirst ? group.servers() : group.servers().reversed()) {
        server.require("CONFIG", "SET", "vigil-consistency", mode);
        assertThat(client.call("INCR", "count")).isEqualTo(Integer.toString(++writes));
        scenario.run(500);
      }
      assertThat(group.servers())
          .extracting(each -> each.info("vigil_voters"))
          .containsOnly(mode.equals("strong") ? "3" : "0");
    }
    group.server(0).kill();
    group.server(1).kill();
    scenario.await("an asynchronous failover", 10_000, () -> group.primary() == group.server(2));
    assertThat(group.server(2).call("GET", "count")).isEqualTo(Integer.toString(writes));
  }

  @Test
  void votersAreAddedReplacedAndRemoved() {
    SimMachine primary = start(3, DURABLE);
    SimMachine fourth = scenario.server("10.0.0.4", DURABLE, "replicaof 10.0.0.1 6379");
    awaitVoters(4);
    assertThat(primary.call("CONSISTENCY", "REMOVE", "10.0.0.4:6379")).contains("is online");
    assertThat(primary.call("CONSISTENCY", "REMOVE", "nobody")).contains("No such voter");

    fourth.kill();
    SimMachine fifth = scenario.server("10.0.0.5", DURABLE, "replicaof 10.0.0.1 6379");
    scenario.run(4_000);
    assertThat(primary.call("INFO", "replication"))
        .contains("vigil_voters:4", "name=10.0.0.5")
        .doesNotContain("name=10.0.0.4");

    fifth.require("CONFIG", "SET", "vigil-consistency", "async");
    awaitVoters(3);
    scenario.run(100);
    fifth.require("REPLICAOF", "NO", "ONE");
    fifth.kill();

    group.server(2).kill();
    primary.require("CONSISTENCY", "REMOVE", "10.0.0.3:6379");
    group.server(1).kill();
    scenario.run(2_000);
    primary.require("CONSISTENCY", "REMOVE", "10.0.0.2:6379");
    assertThat(awaitVoters(1).call("GET", "key")).isEqualTo("value");
  }

  @Test
  void asynchronousAndChainedReplicasFollowButDoNotCount() {
    SimMachine primary = start(2, DURABLE);
    SimMachine plain = scenario.server("10.0.0.3", "replicaof 10.0.0.1 6379");
    SimMachine chained = scenario.server("10.0.0.4", DURABLE, "replicaof 10.0.0.3 6379");
    scenario.run(12_000);
    assertThat(chained.call("GET", "key")).isEqualTo("value");
    assertThat(primary.info("vigil_voters")).isEqualTo("2");

    group.server(1).kill();

    assertThat(primary.call("SET", "key", "new")).isNotEqualTo("OK");
    primary.kill();
    scenario.run(15_000);
    assertThat(plain.isPrimary()).isFalse();
  }

  @Test
  void whatAStockSentinelSendsIsRefused() {
    SimMachine primary = start(3, STRONG + "\nreplica-read-only no");
    SimMachine replica = group.server(1);

    assertThat(replica.call("SLAVEOF", "NO", "ONE")).contains("vigil-consistency strong");
    assertThat(replica.call("SLAVEOF", "10.0.0.3", "6379")).contains("vigil-consistency strong");
    assertThat(primary.call("SLAVEOF", "10.0.0.3", "6379")).contains("vigil-consistency strong");
    assertThat(replica.call("SET", "key", "local")).startsWith("READONLY");
  }

  @Test
  void aCopyOfAVotersDirectoryIsNotCountedTwice() {
    SimMachine primary = start(3, DURABLE);
    SimMachine copy = scenario.server("10.0.0.4", DURABLE, "replicaof 10.0.0.1 6379").kill();

    copy.restore(group.server(1).disk().copy()).start();
    scenario.run(5_000);

    assertThat(copy.log()).anyMatch(line -> line.contains("same voter id"));
    assertThat(primary.info("connected_slaves")).isEqualTo("2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"FAILOVER", "SENTINEL FAILOVER mymaster"})
  void aPlannedFailoverNeedsNoFullSyncAndRewritesTheFiles(String command) {
    SimMachine old = start(3, DURABLE);

    (command.equals("FAILOVER") ? old : group.sentinel(0)).require(command.split(" "));
    scenario.await("the hand-over", 2_000, () -> group.primary() != null && group.primary() != old);

    SimMachine successor = group.awaitHealthy().primary();
    assertThat(successor.call("GET", "key")).isEqualTo("value");
    assertThat(successor.info("sync_full")).isEqualTo("0");
    assertThat(successor.config()).doesNotContain("replicaof");
    assertThat(old.config()).contains("replicaof " + successor.address());
  }

  @Test
  void thePreferredReplicaCatchesUpAndServesSoonAfterDownAfter() {
    SimMachine primary = start(3, DURABLE);
    group.server(2).require("CONFIG", "SET", "replica-priority", "0");
    scenario.partition(List.of(primary), List.of(group.server(1)), 60_000);
    primary.require("SET", "key", "new");

    primary.kill();

    scenario.await("a failover", 1_300, group.server(1).node().replication().service::isAuthorized);
    assertThat(group.server(1).call("GET", "key")).isEqualTo("new");
  }
}
