package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.router.LocalSlots;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a shard runs and refuses. Its cluster port shows that without a router in between. */
@Tag("extended")
class ShardGuardTest {
  private static final int PORT = 7000;
  private static final List<String> KEYS = IntStream.range(0, 100).mapToObj(i -> "k" + i).toList();

  /** In the slots that the first group keeps and gives away when it gets a second shard. */
  private static final String KEPT = "b";

  private static final String GIVEN = "a";

  private final Scenario scenario = new Scenario(1);
  private ShardedGroups groups;

  private void start(int shards, String... config) {
    groups =
        ShardedGroups.start(
            scenario, shards, "vigil-shards-cluster-port " + PORT, String.join("\n", config));
    scenario.run(2_000);
  }

  private void grow() {
    groups.add();
    groups.awaitBalanced(groups.count());
    assertThat(List.of(groups.ownerOf(KEPT), groups.ownerOf(GIVEN))).containsExactly(0, 1);
  }

  private RawClient clusterClient(SimMachine node) {
    return new RawClient(scenario, node, PORT);
  }

  private SimMachine node(int shard, boolean primary) {
    return groups.shard(shard).stream()
        .filter(each -> primary == (each == groups.primary(shard)))
        .findFirst()
        .orElseThrow();
  }

  private static int slot(String key) {
    return KeySlot.of(Arguments.of(key), 0);
  }

  private String moved(String key, int shard) {
    return "-MOVED " + slot(key) + " " + groups.primary(shard).address() + ":" + PORT;
  }

  private static String part(String ranges, String command) {
    return RawClient.encode(
        Stream.concat(Stream.of(LocalSlots.PART, ranges), Stream.of(command.split(" ")))
            .toArray(String[]::new));
  }

  private String owned(int shard) {
    return SlotRanges.text(ShardedGroups.ledger(groups.primary(shard)).owned());
  }

  private static String eval(RawClient client, String script, String... keys) {
    List<String> command = new ArrayList<>(List.of("EVAL", script, "" + keys.length));
    command.addAll(List.of(keys));
    return client.write(RawClient.encode(command.toArray(String[]::new))).read(100);
  }

  private void fill() {
    RawClient client = clusterClient(groups.primary(0));
    client.call(KEYS.stream().map(key -> "SET " + key + " 1").toArray(String[]::new));
  }

  // ---- several slots

  @Test
  void commandsOverSeveralSlotsAreRefusedAndChangeNothing() {
    start(2);
    RawClient client = clusterClient(groups.primary(0));
    client.call("SET b 1", "RPUSH {b}list 1", "SET {b}w1 5");
    assertThat(groups.ownerOf("c")).isZero();
    for (String command :
        List.of(
            "RENAME b c",
            "RENAME b a",
            "MSETNX c 1 a 1",
            "DEL b c",
            "BLPOP {b}list c 0",
            "SORT {b}list BY w*",
            "SORT {b}list GET w*",
            "SORT {b}list STORE c",
            "WATCH b c",
            "TS.QUERYINDEX x=y")) {
      assertThat(client.call(command)).as(command).startsWith("-CROSSSLOT").contains("hash tag");
    }
    for (String command : List.of("MOVE b 1", "COPY b b DB 1", "SWAPDB 1 0")) {
      assertThat(client.call(command)).as(command).startsWith("-CROSSSLOT").contains("RESTORE");
    }
    assertThat(client.call("MULTI", "INCR b", "INCR c", "EXEC")).contains("+QUEUED -CROSSSLOT");
    assertThat(client.call("WATCH c", "MULTI", "INCR b", "EXEC")).contains("+QUEUED -CROSSSLOT");
    assertThat(client.call("MULTI", "INCR b", "FLUSHALL", "EXEC"))
        .contains("outside MULTI", "EXECABORT");
    assertThat(eval(client, "return redis.call('incr','c')", "b")).contains("CROSSSLOT");
    assertThat(eval(client, "return redis.call('incr','b')")).contains("declares none");
    assertThat(eval(client, "return redis.call('flushdb')", "b")).contains("CROSSSLOT");
    assertThat(eval(client, "redis.call('select',1) return redis.call('incr','b')", "b"))
        .contains("SELECT is not allowed");
    RawClient plain = new RawClient(scenario, groups.primary(0));
    assertThat(eval(plain, "redis.call('select',1) return redis.call('incr','b')", "b"))
        .contains("CROSSSLOT");
    assertThat(plain.call("MULTI", "INCR b", "SELECT 1", "INCR b", "EXEC")).contains("-CROSSSLOT");
    assertThat(client.call("GET b", "DBSIZE")).isEqualTo("$1 1 :3");

    assertThat(client.call("SORT {b}list GET {b}w*", "COPY b {b}2")).isEqualTo("*1 $1 5 :1");
    assertThat(eval(client, "return redis.call('incr','{b}2')", "b")).isEqualTo(":2");
  }

  @Test
  void theOtherDatabasesKeepEveryCommand() {
    start(2);
    RawClient client = new RawClient(scenario, node(0, false));
    assertThat(client.call("SELECT 1", "SET a 1", "RENAME a b", "MOVE b 2", "SWAPDB 1 2"))
        .isEqualTo("+OK +OK +OK :1 +OK");
    assertThat(client.call("MULTI", "INCR a", "INCR b", "DBSIZE", "EXEC")).endsWith(":1 :2 :2");
    assertThat(eval(client, "return redis.call('incr','c')")).isEqualTo(":1");
  }

  @Test
  void aloneTheFirstGroupRunsThemAndDoesNotSpreadUnasked() {
    start(1);
    RawClient client = clusterClient(groups.primary(0));
    assertThat(client.call("MSET a 1 b 2", "RENAME a c", "SWAPDB 0 1", "SWAPDB 0 1", "DBSIZE"))
        .isEqualTo("+OK +OK +OK +OK :2");
    assertThat(client.call("MULTI", "SPUBLISH a m", "GET b", "EXEC")).endsWith("$1 2");
    RawClient blocked = clusterClient(groups.primary(0)).send("BLMOVE {b}from {a}to LEFT LEFT 0");
    groups.add();
    scenario.run(5_000);
    assertThat(groups.primary(0).info("vigil_shards_cross_slot_commands"))
        .contains("rename", "swapdb", "blmove", "exec")
        .doesNotContain("mset");
    assertThat(client.call("GET c")).isEqualTo("$1 1");

    groups.primary(0).require("SHARDS", "SPREAD");
    groups.awaitBalanced(2);
    assertThat(client.call("RPUSH {b}from x", "LLEN {b}from")).isEqualTo(":1 :1");
    assertThat(blocked.read(0)).startsWith("-CROSSSLOT");
  }

  @Test
  void redissonsProbeHoldsTheFirstMove() {
    start(1);
    RawClient client = new RawClient(scenario, node(0, false));
    String probe = "redis.call('get', KEYS[1]) redis.call('get', KEYS[2])";
    assertThat(eval(client, probe, "test1", "test2")).isEqualTo("$-1");
    groups.add();
    scenario.run(5_000);
    assertThat(groups.status()).contains("state:waiting", "spread:0", "locks work on shards");
    groups.primary(0).require("SHARDS", "SPREAD");
    groups.awaitBalanced(2);
    assertThat(eval(client, probe, "test1", "test2")).startsWith("-CROSSSLOT");
    assertThat(groups.primary(groups.ownerOf("test1")).log())
        .anyMatch(line -> line.contains("refused. Redisson"));
  }

  @ParameterizedTest
  @CsvSource({
    "SET :1:page 5, django",
    "SET shop:1:page \u0080N., django",
    "SET {shop}:1:page \u0080N., ''",
    "SET user:1:name Ann, ''"
  })
  void aLibraryIsNotedBeforeItCombinesSlots(String command, String noted) {
    start(1);
    RawClient client = new RawClient(scenario, node(0, false));
    clusterClient(node(0, true)).call(command);
    client.send("SELECT 1", command).read(500);
    assertThat(groups.status()).contains("cross_slot_commands:\r");
    client.send("SELECT 0", command).read(500);
    assertThat(groups.status()).contains("cross_slot_commands:" + noted + "\r");
  }

  @Test
  void anAbortedTransactionIsCheckedForRightsButNotNoted() {
    start(1);
    groups.primary(0).require("ACL", "SETUSER", "default", "-append");
    RawClient client = new RawClient(scenario, node(0, false));
    assertThat(client.send("MULTI", "SELECT", "FLUSHALL", "APPEND a b", "DISCARD").read(500))
        .containsSubsequence("+OK", "-ERR", "+QUEUED", "-NOPERM", "+OK");
    assertThat(groups.status()).contains("cross_slot_commands:\r");
    client.send("MULTI", "FLUSHALL").read(500);
    assertThat(groups.status()).contains("cross_slot_commands:flushall\r");
  }

  @ParameterizedTest
  @ValueSource(strings = {GIVEN, "c"})
  void aCompactionRuleAcrossSlotsRefusesSamplesUntilItIsRemoved(String destination) {
    start(1);
    RawClient client = new RawClient(scenario, node(0, false));
    client.call("TS.CREATE b", "TS.CREATE " + destination);
    client.call("TS.CREATERULE b " + destination + " AGGREGATION sum 10", "TS.ADD b 1 1");
    groups.primary(0).require("SHARDS", "SPREAD");
    grow();
    for (String write : List.of("TS.ADD b 20 1", "TS.INCRBY b 1", "TS.DEL b 0 5")) {
      assertThat(client.call(write)).as(write).startsWith("-CROSSSLOT").contains("TS.DELETERULE");
    }
    assertThat(client.call("TS.DELETERULE b " + destination, "TS.ADD b 20 1")).isEqualTo("+OK :20");
    groups.awaitPrimary(0).kill().start();
    assertThat(client.send("TS.ADD b 30 1").read(5_000)).isEqualTo(":30");
  }

  @Test
  void defaultCompactionsNeedAHashTag() {
    start(2, "ts-compaction-policy sum:1m:1h");
    RawClient client = new RawClient(scenario, node(0, false));
    assertThat(client.call("TS.ADD b 1 1")).startsWith("-CROSSSLOT").contains("hash tag");
    assertThat(client.call("DBSIZE", "TS.ADD {b} 1 1", "DBSIZE")).isEqualTo(":0 :1 :2");
  }

  // ---- moves

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void clientsOfASlotThatLeavesAreRedirected(boolean onPrimary) {
    start(1);
    SimMachine node = node(0, onPrimary);
    RawClient blocked = clusterClient(node).send("BLPOP {a}list 0");
    RawClient staying = clusterClient(node).send("BLPOP {b}list 0");
    RawClient queued = clusterClient(node);
    RawClient watcher = clusterClient(node);
    RawClient cache = clusterClient(node);
    RawClient subscriber = clusterClient(node);
    queued.call("MULTI", "INCR a");
    watcher.call("WATCH a");
    cache.call("HELLO 3", "CLIENT TRACKING ON", "GET a");
    subscriber.call("SSUBSCRIBE a");
    grow();

    assertThat(blocked.read(0)).isEqualTo(moved(GIVEN, 1));
    assertThat(queued.call("EXEC")).isEqualTo(moved(GIVEN, 1));
    assertThat(watcher.call("MULTI", "EXEC")).isEqualTo("+OK *-1");
    assertThat(cache.read(0)).startsWith(">2 $10 invalidate _");
    assertThat(subscriber.isClosed()).isTrue();
    assertThat(queued.call("GET a", "SPUBLISH a x", "RPUSH {b}list x"))
        .isEqualTo(moved(GIVEN, 1) + " " + moved(GIVEN, 1) + " :1");
    assertThat(staying.read(0)).endsWith("$1 x");
    assertThat(clusterClient(node(1, onPrimary)).call("INCR a", "GET b"))
        .isEqualTo(":1 " + moved(KEPT, 0));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void plainClientsFollowASlotThatLeaves(boolean onPrimary) {
    start(1);
    SimMachine node = node(0, onPrimary);
    RawClient blocked = new RawClient(scenario, node).send("INCR a", "BLPOP {a}list 0", "INCR a");
    RawClient reader = new RawClient(scenario, node).send("XREAD BLOCK 0 STREAMS {a}stream $");
    RawClient queued = new RawClient(scenario, node);
    queued.call("MULTI", "INCR {a}2");
    groups.add();
    scenario.await("the move", 60_000, () -> groups.ownerOf(GIVEN) == 1);
    // The entry arrives before the reader's command does.
    scenario.delay(List.of(node), groups.shard(1), 200, 1_000);
    clusterClient(groups.primary(1)).send("XADD {a}stream 1-1 f v", "RPUSH {a}list x");

    assertThat(blocked.read(5_000)).isEqualTo(":1 *2 $7 {a}list $1 x :2");
    assertThat(reader.read(0)).contains("1-1");
    assertThat(queued.call("EXEC")).isEqualTo("*1 :1");
  }

  @Test
  void theLastStepOfAMoveHoldsOnlyItsSlots() {
    start(1);
    fill();
    SimMachine source = groups.primary(0);
    RawClient held = clusterClient(source);
    RawClient other = clusterClient(source);
    List<SimMachine> target = groups.add();
    var keys = source.node().keyspace().database(0).slotKeys();
    scenario.await(
        "a hold", 60_000, () -> KEYS.stream().anyMatch(key -> !keys.isServed(Ascii.bytes(key))));
    target.forEach(node -> node.pause(300));
    String key =
        KEYS.stream().filter(k -> !keys.isServed(Ascii.bytes(k))).findFirst().orElseThrow();

    held.send("INCR b", "INCR " + key, "INCR b");
    assertThat(other.call("INCR {b}2")).isEqualTo(":1");
    assertThat(held.read(0)).isEqualTo(":1");
    groups.awaitBalanced(2);
    assertThat(held.read(0)).isEqualTo(moved(key, 1) + " :2");
    assertThat(clusterClient(groups.primary(1)).call("GET " + key)).isEqualTo("$1 1");
  }

  // ---- a router's requests

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLaneIsClosedAfterItsEarlierRepliesHaveCommitted(boolean onPrimary) {
    start(2);
    SimMachine primary = groups.primary(0);
    groups.shard(0).forEach(node -> node.slowFsync(50));
    RawClient lane = clusterClient(node(0, onPrimary));
    String incr = RawClient.encode("INCR", KEPT);
    lane.write(incr + incr + part("0-16383", "DBSIZE") + incr);
    assertThat(lane.read(20)).isEmpty();
    assertThat(lane.isClosed()).isFalse();
    assertThat(lane.read(500)).isEqualTo(":1 :2");
    assertThat(lane.isClosed()).isTrue();
    assertThat(clusterClient(primary).send("GET b").read(500)).isEqualTo("$1 2");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void soItIsWhenThePrimaryIsLostMeanwhile(boolean onPrimary) {
    start(2);
    SimMachine primary = groups.primary(0);
    RawClient lane = clusterClient(node(0, onPrimary));
    lane.call("GET b");
    String incr = RawClient.encode("INCR", KEPT);
    groups.shard(0).forEach(node -> node.slowFsync(50));
    lane.write(incr + part("0-16383", "DBSIZE") + incr).read(10);
    scenario.partition(
        List.of(primary), groups.shard(0).stream().filter(each -> each != primary).toList(), 2_500);

    assertThat(lane.read(6_000)).isEqualTo(":1");
    assertThat(lane.isClosed()).isTrue();
    assertThat(groups.primary(0)).isNotSameAs(primary);
    assertThat(clusterClient(primary).send("GET b").read(500)).isEqualTo("$1 1");
  }

  @Test
  void aPartCoversOnlyItsSlots() {
    start(1);
    fill();
    grow();
    RawClient lane = clusterClient(node(0, false));
    long low = KEYS.stream().filter(key -> slot(key) < 4000).count();
    assertThat(lane.write(part("0-3999", "DBSIZE")).read(100)).isEqualTo(":" + low);
    assertThat(lane.write(part("0-3999", "KEYS *")).read(100)).startsWith("*" + low + " ");
    assertThat(lane.write(part("0-3999", "SCAN 0 COUNT 5000")).read(100))
        .startsWith("*2 $4 4000 *" + low + " ");
    String key = KEYS.stream().filter(each -> slot(each) < 4000).findFirst().orElseThrow();
    assertThat(lane.write(part(slot(key) + "-" + slot(key), "RANDOMKEY")).read(100)).endsWith(key);

    groups.primary(0).require("CLIENT", "PAUSE", "200");
    assertThat(lane.write(part("0-3999", "DBSIZE")).read(500)).isEqualTo(":" + low);

    assertThat(lane.write(part(LocalSlots.ONLY + "0-3999", "FLUSHDB typo")).read(100))
        .isEqualTo("-ERR syntax error");
    lane.write(part("0-3999", "FLUSHDB")).read(100);
    assertThat(lane.isClosed()).isTrue();
    assertThat(groups.storedKeys(0) + groups.storedKeys(1)).isEqualTo(KEYS.size());
    assertThat(clusterClient(node(0, false)).write(part(owned(0), "FLUSHALL")).read(100))
        .isEqualTo("+OK");
    assertThat(groups.storedKeys(0)).isZero();
    assertThat(groups.storedKeys(1)).isPositive();
  }

  @Test
  void requestsNeedTheRightsOfTheirCommands() {
    start(2);
    groups.primary(0).require("ACL", "SETUSER", "weak", "on", ">secret", "~*", "+get");
    String script = RawClient.encode(LocalSlots.SCRIPT, "return redis.call('incr',KEYS[1])");
    RawClient weak = clusterClient(node(0, false));
    weak.call("AUTH weak secret");
    assertThat(weak.write(part(owned(0), "FLUSHALL") + script).read(100))
        .matches("-NOPERM .* -NOPERM .*");
    assertThat(weak.write(part("x", "DBSIZE")).read(100)).startsWith("-ERR unknown command");
    assertThat(weak.write(part("0-1", "GET b")).read(100)).startsWith("-ERR unknown command");

    assertThat(clusterClient(node(1, false)).write(script).read(100)).isEqualTo("+OK");
    assertThat(groups.primary(1).info("number_of_cached_scripts")).isEqualTo("1");
    assertThat(groups.storedKeys(1)).isZero();
  }

  // ---- the facade

  @Test
  void theClusterPortShowsTheShardsAsACluster() {
    start(2);
    SimMachine replica = node(1, false);
    RawClient client = clusterClient(replica);
    assertThat(client.call("HELLO 2")).contains("$4 mode $7 cluster");
    assertThat(client.call("INFO")).contains("redis_mode:cluster", "cluster_enabled:1");
    assertThat(client.call("CLUSTER INFO"))
        .contains("cluster_state:ok", "cluster_known_nodes:6", "cluster_size:2");
    assertThat(client.call("CLUSTER SLOTS"))
        .startsWith("*2 *5 :0 :8191 *4 $8 " + groups.primary(0).address() + " :" + PORT);
    String id = client.call("CLUSTER MYID").substring("$40 ".length());
    assertThat(client.call("CLUSTER NODES"))
        .contains(id + " " + replica.address() + ":" + PORT + "@0 myself,slave")
        .contains("connected 8192-16383");
    assertThat(client.call("CLUSTER SHARDS")).startsWith("*2 *4 $5 slots *2 :0 :8191");
    assertThat(client.call("SET a 1", "CLUSTER KEYSLOT a", "CLUSTER COUNTKEYSINSLOT " + slot("a")))
        .isEqualTo("+OK :" + slot("a") + " :1");
    assertThat(client.call("CLUSTER FORGET " + id)).contains("SHARDS STATUS");
    assertThat(client.call("SELECT 1")).contains("main port");
    assertThat(client.call("SUBSCRIBE news")).contains("SSUBSCRIBE");
    assertThat(replica.info("cluster_enabled")).isEqualTo("0");

    SimMachine old = groups.primary(1).kill();
    assertThat(client.send("INCR a").read(3_000)).isEqualTo(":2");
    assertThat(client.call("CLUSTER SLOTS")).doesNotContain(old.address());
    assertThat(client.call("GET b")).isEqualTo(moved(KEPT, 0));
  }

  @Test
  void aNodeThatHasHeardNoOtherShardStillShowsEverySlot() {
    start(2);
    SimMachine node = node(1, false).kill();
    scenario.partition(List.of(node), groups.shard(0), 5_000);
    node.start();
    scenario.run(1_000);
    assertThat(clusterClient(node).call("CLUSTER NODES")).contains("myself", "connected 0-16383");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aNodeThatLoadsItsFilesForwards(int shard) {
    start(2);
    String own = shard == 0 ? KEPT : GIVEN;
    String foreign = shard == 0 ? GIVEN : KEPT;
    for (int i = 0; i < 30; i++) {
      groups.primary(0).require("SET", "{" + own + "}" + i, "x".repeat(2_000));
    }
    SimMachine node = groups.primary(shard).kill();
    groups.awaitPrimary(shard);
    String slow = "\nkey-load-delay 600000\nloading-process-events-interval-bytes 1024\n";
    node.config(node.config() + slow).start();
    RawClient early = clusterClient(node).send("INCR " + own, "GET " + foreign);
    scenario.run(7_000);
    RawClient late = clusterClient(node).send("INCR " + own, "CLUSTER SLOTS");
    RawClient plain = new RawClient(scenario, node).send("INCR " + foreign);
    scenario.run(4_000);

    assertThat(List.of(early.read(0), late.read(0), plain.read(0)))
        .satisfies(
            replies -> {
              assertThat(replies.get(0))
                  .as("%s", replies)
                  .isEqualTo(":1 " + moved(foreign, 1 - shard));
              assertThat(replies.get(1))
                  .startsWith(":2 *2 ")
                  .contains(groups.primary(shard).address());
              assertThat(replies.get(2)).isEqualTo(":1");
            });
    assertThat(node.info("loading")).isEqualTo("1");
  }

  @Test
  void aRemovedShardStillRedirects() {
    start(2);
    RawClient client = clusterClient(node(1, false));
    groups.primary(0).require("SHARDS", "REMOVE", groups.primary(1).address() + ":6379");
    groups.awaitBalanced(1);
    scenario.run(2_000);
    assertThat(client.call("GET a")).isEqualTo(moved(GIVEN, 0));
    assertThat(client.call("CLUSTER NODES")).contains("myself", "connected 0-16383");
  }

  @Test
  void keysOfHeldSlotsAreNotEvicted() {
    start(1, "maxmemory-policy allkeys-lru");
    fill();
    var keyspace = groups.primary(0).node().keyspace();
    var keys = keyspace.database(0).slotKeys();
    groups.add();
    for (int ms = 0; ms < 60_000 && keys.servedSize() == KEYS.size(); ms++) {
      scenario.run(1); // The steps of await are longer than a hold.
    }
    long held = KEYS.size() - keys.servedSize();
    for (int i = 0; i < 10_000; i++) {
      keyspace.evictor().evictOne();
    }
    assertThat(keyspace.database(0).size()).isPositive().isEqualTo(held);
  }

  @Test
  void clusterClientsKnowTheSpreadDatabaseAsZero() {
    start(1, "vigil-shards-database 2");
    RawClient client = clusterClient(node(0, false));
    assertThat(client.call("INCR a", "SELECT 0", "INCR a", "RESET", "INCR a"))
        .isEqualTo(":1 +OK :2 +RESET :3");
    groups.add();
    scenario.await(
        "the move", 60_000, () -> groups.primary(1) != null && groups.ownerOf(GIVEN) == 1);
    assertThat(clusterClient(node(1, false)).send("INCR a").read(500)).isEqualTo(":4");
    assertThat(groups.primary(1).node().keyspace().database(2).size()).isEqualTo(1);
  }
}
