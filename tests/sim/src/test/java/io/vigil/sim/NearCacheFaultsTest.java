package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import io.vigil.core.relay.NearCache;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * However a key changes or moves, a proxy that hears nothing of it has stopped answering by then.
 */
@Tag("extended")
final class NearCacheFaultsTest {
  private static final String CACHE = "vigil-group-near-cache c:";

  /** A command that prepares the key K, and one that changes it. */
  private static final String CHANGES =
      """
      SET K a | APPEND K b
      SET K a | SETBIT K 100 0
      SET K a | BITFIELD K OVERFLOW FAIL INCRBY u2 100 9
      SET K a | GETEX K PX 5000
      SET K a | GETEX K PXAT 1
      SET K a | SET K b PXAT 1
      SET K a | EXPIRE K 5
      SET K a | MOVE K 1
      SET K a | RENAME K other
      SET other a | RENAME other K
      SET other a | COPY other K
      SET K a | MIGRATE 10.0.5.1 6379 K 0 1000
      SET K a | SWAPDB 0 1
      SET K a | BITOP NOT K none
      SET K a | SORT none STORE K
      SET K a | SINTERSTORE K none
      SET K a | ZUNIONSTORE K 1 none
      SET K a | ZRANGESTORE K none 0 -1
      SET K a | GEOSEARCHSTORE K none FROMLONLAT 0 0 BYRADIUS 1 m
      PFADD K a | PFCOUNT K
      PFADD K a | PFDEBUG TODENSE K
      HSET K f 1 | HEXPIRE K 5 FIELDS 1 f
      HSET K f 1 | HGETEX K EX 5 FIELDS 1 f
      HSET K f 1 | HGETEX K PXAT 1 FIELDS 1 f
      HSET K f 1 | HSETEX K PXAT 1 FIELDS 1 f 2
      HSET K f 1 | HGETDEL K FIELDS 1 f
      RPUSH list a | LMOVE list K LEFT LEFT
      SADD set a | SMOVE set K a
      PING | XGROUP CREATE K g $ MKSTREAM
      PING | JSON.SET K $ 1
      PING | TS.CREATE K
      PING | TS.ADD K 1 1
      PING | BF.ADD K a
      PING | CF.RESERVE K 10
      PING | CMS.INITBYDIM K 2 2
      PING | TOPK.RESERVE K 1
      PING | TDIGEST.CREATE K
      PING | VADD K VALUES 1 1 a
      """;

  private final Scenario scenario = new Scenario(1);
  private OneLineGroup group;
  private SimMachine primary;
  private SimMachine proxy;
  private RawClient reader;

  private void start(String... config) {
    group = OneLineGroup.start(scenario, 3, CACHE, String.join("\n", config));
    startProxy(group.nodes());
  }

  private void startProxy(List<SimMachine> nodes) {
    primary = OneLineGroup.primaryOf(nodes);
    primary.require("SET", "c:k", "old");
    proxy =
        scenario.proxy(
            "10.0.1.1",
            nodes.stream().map(node -> new Address(node.address(), node.port())).toList());
    scenario.run(500);
    reader = new RawClient(scenario, proxy);
    reader.call("GET other");
    cache("GET c:k");
  }

  private NearCache.Statistics statistics() {
    return proxy.proxy().relay().cache().statistics();
  }

  private boolean hits(String command) {
    long before = statistics().hits();
    reader.call(command);
    return statistics().hits() > before;
  }

  private void cache(String command) {
    reader.call(command);
    assertThat(hits(command)).as(command).isTrue();
  }

  private void isolateProxy(long durationMs) {
    scenario.partition(List.of(proxy), scenario.machines(), durationMs);
  }

  @Test
  void everyKindOfChangeInvalidates() {
    start();
    scenario.server("10.0.5.1");
    RawClient writer = new RawClient(scenario, primary);
    assertThat(CHANGES.lines())
        .allSatisfy(
            line -> {
              String key = "c:" + scenario.nowMs();
              String[] commands = line.replaceAll("\\bK\\b", key).split(" \\| ");
              String read = (line.startsWith("H") ? "HGETALL " : "GET ") + key;
              writer.call(commands[0]);
              cache(read);
              assertThat(writer.call(commands[1])).isNotEmpty().doesNotStartWith("-");
              assertThat(hits(read)).isFalse();
            });
  }

  @Test
  void messagesAndWokenClientsWaitBehindAWithheldWrite() {
    start("notify-keyspace-events KA", "vigil-group-read-port 6380");
    SimMachine replica = group.others(primary).getFirst();
    List<RawClient> clients =
        List.of(
            new RawClient(scenario, primary).send("PSUBSCRIBE __key*"),
            new RawClient(scenario, replica).send("READONLY", "PSUBSCRIBE __key*"),
            new RawClient(scenario, replica, 6380).send("PSUBSCRIBE __key*"),
            new RawClient(scenario, replica).send("SUBSCRIBE news"),
            new RawClient(scenario, primary).send("BLPOP queue 0"),
            new RawClient(scenario, replica).send("BLPOP queue 0"));
    clients.forEach(client -> client.read(50));
    isolateProxy(1_000);
    new RawClient(scenario, primary)
        .send("SET c:k new", "PUBLISH news x", "RPUSH queue a b")
        .read(50);
    assertThat(clients).allSatisfy(client -> assertThat(client.read(0)).isEmpty());
    assertThat(reader.send("GET c:k").read(170)).isEqualTo("$3 old");
    assertThat(clients).allSatisfy(client -> assertThat(client.read(0)).isNotEmpty());
    assertThat(hits("GET c:k")).isFalse();
  }

  @Test
  void aLongScriptShowsNothingEarlyAndMakesNoProxyLate() {
    start();
    cache("GET c:other");
    SimClient writer = primary.connect();
    writer.send(
        "EVAL",
        "redis.call('SET', 'c:k', 'half') for i = 1, 2e7 do end return redis.call('SET', 'c:k',"
            + " 'new')",
        "0");
    primary.slowCpu(80);
    scenario.await("the script", 1_000, primary.node().scripting()::isRunning);
    scenario.run(100);
    long offset = primary.node().stream().offset();
    assertThat(reader.send("GET c:k").read(400)).isEmpty();
    assertThat(primary.node().stream().offset()).isEqualTo(offset);
    primary.slowCpu(0);
    assertThat(SimClient.text(writer.read())).isEqualTo("OK");
    assertThat(reader.read(100)).isEqualTo("$3 new");
    assertThat(primary.info("vigil_near_cache_late_proxies")).isEqualTo("0");
  }

  @Test
  void anEvictionIsNotSeenWhileTheKeyIsCached() {
    start("maxmemory 8mb", "maxmemory-policy volatile-random");
    primary.call("EXPIRE", "c:k", "100");
    cache("GET c:k");
    isolateProxy(2_000);
    new RawClient(scenario, primary).send("SETRANGE large 9000000 x", "SET more x").read(20);
    assertThat(primary.call("GET", "c:k")).isEqualTo("nil");
    assertThat(hits("GET c:k")).isFalse();
  }

  @Test
  void aSlowClockOnTheProxyDoesNotOutlastAFastOneOnThePrimary() {
    IntStream.rangeClosed(1, 3).forEach(node -> scenario.clockRates.put("10.0.0." + node, 110));
    scenario.clockRates.put("10.0.1.1", 90);
    start();
    for (int phaseMs = 0; phaseMs < 60; phaseMs += 3) {
      proxy.kill().start();
      scenario.run(500);
      reader = new RawClient(scenario, proxy);
      reader.call("GET other");
      cache("GET c:k");
      scenario.run(phaseMs);
      isolateProxy(300);
      primary.require("SET", "c:k", "new");
      assertThat(hits("GET c:k")).isFalse();
    }
  }

  @Test
  void aFrozenProxyDoesNotCountAgainstThePrimarysHealth() {
    start("vigil-group-timeout 100");
    proxy.pause(1_000);
    RawClient writer = new RawClient(scenario, primary).send("SET c:k new");
    scenario.await(
        "the write",
        300,
        () -> {
          assertThat(Double.parseDouble(primary.info("vigil_group_commit_delay_seconds")))
              .isLessThan(0.05);
          return writer.read(0).equals("+OK");
        });
    scenario.run(1_000);
    assertThat(group.primary()).isSameAs(primary);
  }

  @Test
  void aKilledPrimaryCostsNoLongerThanWithoutTheCache() {
    start();
    isolateProxy(1_000);
    long cachedMs = outageMs();
    assertThat(hits("GET c:k")).isFalse();
    primary.start();
    scenario.run(10_000);
    group.primary().require("CONFIG", "SET", "vigil-group-near-cache", "");
    assertThat(cachedMs).isLessThanOrEqualTo(outageMs() + 20);
  }

  private long outageMs() {
    long startMs = scenario.nowMs();
    group.others(group.primary().kill()).getFirst().require("SET", "c:k", "new");
    return scenario.nowMs() - startMs;
  }

  @ParameterizedTest
  @ValueSource(strings = {"always", "memory"})
  void aLoneNodeThatRestartsWaitsOutTheLease(String level) {
    startProxy(OneLineGroup.start(scenario, 1, CACHE, "vigil-group-durability " + level).nodes());
    isolateProxy(20_000);
    primary.kill().start();
    scenario.await("a write", 10_000, () -> primary.call("SET", "c:k", "new").equals("OK"));
    assertThat(hits("GET c:k")).isFalse();
  }

  @Test
  void aRestoreWaitsOutTheLease() {
    start();
    primary.save();
    byte[] backup = primary.disk().contentOf("dump.rdb");
    primary.require("SET", "c:k", "mistake");
    cache("GET c:k");
    isolateProxy(20_000);
    group.nodes().forEach(node -> node.kill().wipe());
    primary.disk().install("backup.rdb", backup);
    primary.config(primary.config() + "preload-file rdb:backup.rdb\n");
    group.nodes().forEach(SimMachine::start);
    scenario.await("the restore", 10_000, () -> primary.call("GET", "c:k").equals("old"));
    assertThat(hits("GET c:k")).isFalse();
  }

  @Test
  void aSwitchOfSitesWaitsOutTheLease() {
    TwoSites sites = TwoSites.start(scenario, 0, 1, 1, CACHE);
    sites.awaitSettled();
    startProxy(sites.nodes());
    isolateProxy(1_000);
    primary.connect().send("CONSISTENCY", "SWITCH", TwoSites.WEST);
    scenario.await("the switch", 900, () -> sites.in(TwoSites.WEST).getFirst() == sites.primary());
    assertThat(hits("GET c:k")).isFalse();
    sites.primary().require("SET", "c:k", "new");
    assertThat(reader.read(3_000)).isEqualTo("$3 new");
    cache("GET c:k");
  }

  private String cacheKeyOfSecondShard(ShardedGroups shards) {
    startProxy(shards.shard(0));
    String key =
        IntStream.range(0, 99)
            .mapToObj(i -> "c:" + i)
            .filter(each -> shards.ownerOf(each) == 1)
            .findFirst()
            .orElseThrow();
    reader.call("GET " + key);
    cache("GET " + key);
    return key;
  }

  @Test
  void hitsCountAsUsesOnTheKeysOwnShard() {
    ShardedGroups shards =
        ShardedGroups.start(
            scenario, 2, CACHE + "\nmaxmemory-policy allkeys-lfu\nlfu-log-factor 0");
    String key = cacheKeyOfSecondShard(shards);
    primary.require("SET", key, "x");
    cache("GET " + key);
    for (int i = 0; i < 50; i++) {
      assertThat(hits("GET " + key)).isTrue();
    }
    scenario.run(1_500);
    assertThat(Long.parseLong(primary.call("OBJECT", "FREQ", key))).isBetween(55L, 60L);
  }

  @Test
  void aSlotMovesOnlyOnceItsEntriesAreGone() {
    ShardedGroups shards = ShardedGroups.start(scenario, 2, CACHE);
    String key = cacheKeyOfSecondShard(shards);
    primary.connect().send("SHARDS", "REMOVE", "10.1.2.1:6379");
    scenario.awaitLog("Slot migration: ", 1_500);
    isolateProxy(3_000);
    assertThat(reader.send("GET " + key).read(5)).isEqualTo("$-1");
    int owned = ShardedGroups.ledger(primary).owned().cardinality();
    scenario.await(
        "a move", 2_000, () -> ShardedGroups.ledger(primary).owned().cardinality() > owned);
    assertThat(hits("GET " + key)).isFalse();
    shards.awaitBalanced(1);
    primary.require("SET", key, "new");
    reader.read(6_000);
    cache("GET " + key);
    assertThat(reader.call("GET " + key)).isEqualTo("$3 new");
  }

  @Test
  void anotherShardRevokesRightsBeforeTheAcknowledgement() {
    ShardedGroups shards = ShardedGroups.start(scenario, 2, CACHE);
    String key = cacheKeyOfSecondShard(shards);
    scenario.partition(List.of(proxy), shards.shard(1), 1_000);
    primary.require("ACL", "SETUSER", "default", "-get");
    assertThat(hits("GET " + key)).isFalse();
  }

  @Test
  void theCacheKeepsToAQuarterOfTheProxysMemory() {
    scenario.dataLimits.put("10.0.1.1", 16L << 20);
    start();
    for (int i = 0; i < 30; i++) {
      primary.call("SETRANGE", "c:" + i, "200000", "x");
      for (int read = 0; read < 3; read++) {
        assertThat(reader.call("GET c:" + i)).hasSizeGreaterThan(200_000);
      }
    }
    assertThat(statistics().bytes()).isBetween(3L << 20, 4L << 20);
    assertThat(hits("GET c:0")).isTrue();
  }
}
