package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import io.vigil.core.relay.NearCache;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A proxy answers repeated reads itself, and never with a value that a write has replaced. */
class NearCacheTest implements GroupFixture {
  private final Scenario scenario = new Scenario(1);
  private final OneLineGroup group = startGroup(scenario, "vigil-group-near-cache c: d:");
  private final SimMachine primary = group.primary();
  private final SimMachine proxy = startProxy();
  private final RawClient reader = connect(proxy);
  private final RawClient writer = connect(group.others(primary).getFirst());

  private SimMachine startProxy() {
    primary.require("SET", "c:k", "old");
    SimMachine started =
        scenario.proxy(
            "10.0.1.1",
            group.nodes().stream().map(node -> new Address(node.address(), node.port())).toList());
    scenario.run(500);
    return started;
  }

  private RawClient connect(SimMachine machine) {
    RawClient client = new RawClient(scenario, machine);
    client.call("GET other");
    return client;
  }

  private NearCache.Statistics statistics() {
    return proxy.proxy().relay().cache().statistics();
  }

  /** Returns the reply, which must be the same from the primary and from the cache. */
  private String cache(String command) {
    String reply = reader.call(command);
    long hits = statistics().hits();
    assertThat(reader.call(command)).isEqualTo(reply);
    assertThat(statistics().hits()).as("hits of %s", command).isEqualTo(hits + 1);
    return reply;
  }

  private long msUntilReply(RawClient client) {
    client.read(0); // The network may have delivered the previous reply in parts.
    long waitedMs = 1;
    while (client.read(1).isEmpty()) {
      assertThat(++waitedMs).isLessThan(5_000);
    }
    return waitedMs;
  }

  private void isolateProxy() {
    List<String> nodes = group.nodes().stream().map(SimMachine::id).toList();
    scenario.network.cut(SimNetwork.ways(proxy.id(), nodes, true, true), 2_000);
  }

  @Test
  void eachReadIsCachedByDatabaseAndProtocol() {
    writer.call("HSET d:h f 1");
    assertThat(cache("GET c:k")).isEqualTo("$3 old");
    assertThat(cache("get c:none")).isEqualTo("$-1");
    assertThat(cache("HGET d:h f")).isEqualTo("$1 1");
    assertThat(cache("HMGET d:h f g")).isEqualTo("*2 $1 1 $-1");
    assertThat(cache("HGETALL d:h")).isEqualTo("*2 $1 f $1 1");
    assertThat(cache("MGET c:k d:h")).isEqualTo("*2 $3 old $-1");
    assertThat(reader.call("GET d:h")).startsWith("-WRONGTYPE");
    assertThat(reader.call("GET c:k extra")).startsWith("-ERR wrong number");
    assertThat(primary.info("vigil_near_cache_hits")).isEqualTo("6");
    assertThat(primary.info("vigil_near_cache_entries")).isEqualTo("7");
    reader.call("HELLO 3");
    assertThat(cache("HGETALL d:h")).isEqualTo("%1 $1 f $1 1");
    reader.call("SELECT 1");
    assertThat(cache("GET c:k")).isEqualTo("_");
  }

  @Test
  void pipelinesAndTransactionsKeepTheirOrder() {
    cache("GET c:k");
    assertThat(reader.call("GET c:k", "SET c:k new", "GET c:k")).isEqualTo("$3 old +OK $3 new");
    cache("GET c:k");
    reader.call("MULTI");
    assertThat(reader.call("GET c:k")).isEqualTo("+QUEUED");
    reader.call("DISCARD", "CLIENT REPLY SKIP");
    assertThat(reader.call("GET c:k")).isEmpty();
  }

  @Test
  void aCutOffProxyStopsAnsweringBeforeAnyChangeIsAcknowledged() {
    for (String change : List.of("SET c:k new", "FLUSHALL", "ACL SETUSER default -get")) {
      cache("GET c:k");
      isolateProxy();
      assertThat(msUntilReply(writer.send(change))).as(change).isBetween(50L, 250L);
      assertThat(reader.call("GET c:k")).as(change).isEmpty();
      reader.read(8_000);
      reader.call("GET other");
    }
    assertThat(reader.call("GET c:k")).startsWith("-NOPERM");
  }

  @Test
  void anUncommittedValueIsNotCached() {
    RawClient second = connect(proxy);
    cache("GET c:other");
    second.call("GET c:other");
    scenario.partition(List.of(primary), group.others(primary), 1_000);
    connect(primary).send("SET c:k new").read(5);
    assertThat(reader.send("GET c:k").read(10)).isEmpty();
    assertThat(second.send("GET c:k").read(10)).isEmpty();
  }

  @Test
  void aLinkThatOnlyThePrimaryKnowsToBeClosedKeepsItsLease() {
    RawClient direct = connect(primary);
    cache("GET c:k");
    isolateProxy();
    scenario.network.reject(SimNetwork.ways(primary.id(), List.of(proxy.id()), true, false));
    scenario.run(5);
    assertThat(direct.send("SET c:k new").read(20)).isEmpty();
    assertThat(reader.send("GET c:k").read(5)).isEqualTo("$3 old");
    msUntilReply(direct);
    assertThat(reader.call("GET c:k")).isEmpty();
  }

  @Test
  void aFrozenProxyDelaysWritersOnceAndIsNamed() {
    RawClient other = connect(primary);
    RawClient replica = connect(group.others(primary).getLast());
    replica.call("READONLY");
    cache("GET c:k");
    cache("GET c:second");
    proxy.pause(1_000);
    writer.send("SET c:k new").read(30);
    assertThat(other.send("GET other").read(10)).isEqualTo("$-1");
    replica.send("GET c:k");
    assertThat(other.send("GET c:k").read(10) + replica.read(0)).isEmpty();
    assertThat(writer.read(180)).isEqualTo("+OK");
    assertThat(writer.send("SET c:second 1").read(40)).isEqualTo("+OK");
    assertThat(reader.send("GET c:k").read(1_000)).isEqualTo("$3 new");
    assertThat(primary.log()).anyMatch(line -> line.contains("The proxy at 10.0.1.1"));
    assertThat(primary.info("vigil_near_cache_delayed_writes")).isEqualTo("1");
    reader.call("GET c:k");
    assertThat(statistics().entries()).isZero();
    scenario.run(2_000);
    cache("GET c:k");
  }

  private List<RawClient> readReplicasBehindWithheldWrite() {
    List<RawClient> clients = group.others(primary).stream().map(this::connect).toList();
    clients.forEach(client -> client.call("READONLY"));
    cache("GET c:k");
    isolateProxy();
    writer.send("SET c:k new").read(20);
    return clients;
  }

  @Test
  void replicasShowNoWithheldWriteDuringAFailover() {
    List<RawClient> clients = readReplicasBehindWithheldWrite();
    primary.kill();
    scenario.run(3);
    clients.forEach(client -> client.send("GET c:k", "GET other"));
    assertThat(reader.send("GET c:k").read(20)).isEqualTo("$3 old");
    assertThat(clients).allMatch(client -> client.read(0).isEmpty());
    assertThat(clients).allMatch(client -> client.read(500).equals("$3 new $-1"));
  }

  @Test
  void aReplicaThatIsLeftAloneAnswersOnceTheLeasesHaveEnded() {
    RawClient client = readReplicasBehindWithheldWrite().getFirst();
    group.others(primary.kill()).getLast().kill();
    scenario.run(10);
    assertThat(client.call("GET c:k")).isEmpty();
    assertThat(client.read(120)).isEqualTo("$3 new");
    assertThat(client.send("GET c:k").read(5)).isEqualTo("$3 new");
  }

  @Test
  void scriptsAndListingsOnAReplicaShowNoWithheldWrite() {
    List<RawClient> clients = readReplicasBehindWithheldWrite();
    writer.send("SET c:added 1").read(10);
    clients.getFirst().send("EVAL_RO return(redis.call('GET','c:k')) 0");
    clients.getLast().send("KEYS c:a*");
    assertThat(clients).allMatch(client -> client.read(10).isEmpty());
    assertThat(clients.getFirst().read(200)).isEqualTo("$3 new");
    assertThat(clients.getLast().read(0)).isEqualTo("*1 $7 c:added");
  }

  @Test
  void aReplicaShowsNoWithheldWriteThroughAnotherKey() {
    List<RawClient> clients = readReplicasBehindWithheldWrite();
    writer.send("COPY c:k {c:k}copy").read(10);
    assertThat(clients.getFirst().send("GET {c:k}copy").read(10)).isEmpty();
    assertThat(clients.getLast().send("GET other").read(5)).isEqualTo("$-1");
    assertThat(clients.getFirst().read(200)).isEqualTo("$3 new");
    scenario.run(200);
    primary.require("SET", "other", "1");
    scenario.run(5);
    primary.pause(100);
    assertThat(clients.getFirst().send("GET other").read(5)).isEqualTo("$1 1");
  }

  @Test
  void aReplicaShowsNoWithheldFlush() {
    RawClient client = connect(group.others(primary).getLast());
    client.call("READONLY");
    writer.call("SET other 1");
    cache("GET c:k");
    isolateProxy();
    writer.send("FLUSHALL").read(20);
    assertThat(client.send("GET other").read(10)).isEmpty();
    assertThat(client.read(200)).isEqualTo("$-1");
  }

  @Test
  void replicasGuardARemovedPrefixUntilItsLeasesEnd() {
    RawClient operator = connect(primary);
    RawClient client = readReplicasBehindWithheldWrite().getFirst();
    operator.send("CONFIG SET vigil-group-near-cache e:").read(20);
    assertThat(client.send("GET c:k").read(20)).isEmpty();
    assertThat(client.read(250)).isEqualTo("$3 new");
    primary.pause(100);
    assertThat(client.send("GET c:k").read(5)).isEqualTo("$3 new");
  }

  @Test
  void aNewBroadcastClientDropsWhatItCopiedFromARecalledCache() {
    RawClient listener = connect(primary);
    listener.call("HELLO 3");
    readReplicasBehindWithheldWrite();
    assertThat(listener.send("CLIENT TRACKING ON BCAST").read(20)).isEqualTo("+OK");
    assertThat(listener.read(200)).isEqualTo(">2 $10 invalidate _");
  }

  @Test
  void nothingIsCachedWhileAnOutsideReplicaOrABroadcastClientFollows() {
    cache("GET c:k");
    SimMachine outsider =
        scenario.server("10.0.2.2", "replicaof " + primary.address() + " " + primary.port());
    scenario.run(1_500);
    reader.call("GET c:k");
    assertThat(statistics().entries()).isZero();
    assertThat(primary.log()).anyMatch(line -> line.contains("off while a replica outside"));
    assertThat(primary.info("vigil_near_cache_off_reason")).contains("from 10.0.2.2");
    outsider.kill();
    scenario.run(100);
    cache("GET c:k");
    assertThat(primary.info("vigil_near_cache_off")).isEqualTo("0");
    RawClient listener = connect(proxy);
    String id = listener.call("CLIENT ID").substring(1);
    listener.call("CLIENT SETNAME flags=on", "CLIENT TRACKING ON BCAST");
    assertThat(primary.info("vigil_near_cache_off")).isEqualTo("1");
    assertThat(primary.info("vigil_near_cache_off_reason"))
        .contains("client " + id + " named flags?on at " + listener.connection.localAddress());
    reader.call("GET c:k");
    assertThat(statistics().entries()).isZero();
    assertThat(primary.log()).anyMatch(line -> line.contains("uses CLIENT TRACKING with BCAST"));
  }

  @Test
  void nothingIsCachedWhileAnOutsideReplicaFollowsAReplica() {
    cache("GET c:k");
    SimMachine replica = group.others(primary).getFirst();
    SimMachine outsider =
        scenario.server("10.0.2.2", "replicaof " + replica.address() + " " + replica.port());
    scenario.run(1_500);
    reader.call("GET c:k");
    assertThat(statistics().entries()).isZero();
    outsider.kill();
    scenario.run(500);
    cache("GET c:k");
  }

  @Test
  void nothingIsCachedWhileANodeIsMonitored() {
    for (SimMachine node : List.of(primary, group.others(primary).getFirst())) {
      cache("GET c:k");
      RawClient monitor = connect(node);
      monitor.call("READONLY", "MONITOR");
      scenario.run(500);
      reader.call("GET c:k");
      assertThat(statistics().entries()).isZero();
      assertThat(node.info("vigil_near_cache_off_reason"))
          .endsWith(monitor.connection.localAddress() + " uses MONITOR");
      if (node != primary) {
        assertThat(primary.info("vigil_near_cache_off_reason")).contains(node.address());
      }
      monitor.call("QUIT");
      scenario.run(300);
    }
    cache("GET c:k");
  }

  @ParameterizedTest
  @CsvSource({"true, MONITOR", "true, PSYNC", "false, MONITOR", "false, PSYNC"})
  void aNewMonitorOrReplicaSeesNoWriteThatACacheLacks(boolean onPrimary, String command) {
    SimMachine node = onPrimary ? primary : group.others(primary).getFirst();
    cache("GET c:k");
    RawClient follower = connect(node);
    follower.call("READONLY");
    String position = " " + node.info("master_replid") + " " + node.info("master_repl_offset");
    isolateProxy();
    follower.send(command.equals("PSYNC") ? command + position : command).read(5);
    writer.send("SET c:k new").read(20);
    assertThat(reader.send("GET c:k").read(5)).isEqualTo("$3 old");
    assertThat(follower.read(0)).isEmpty();
    assertThat(follower.read(500)).startsWith(command.equals("PSYNC") ? "+CONTINUE" : "+OK");
  }

  @Test
  void aScanThatMovesBetweenAReplicaAndThePrimaryMissesNothing() {
    writer.call("READONLY");
    IntStream.range(0, 1000).forEach(i -> writer.send("SET key" + i + " 1"));
    writer.read(1_000);
    assertScanSurvives(() -> primary.require("CONFIG", "SET", "vigil-group-near-cache", ""));
    assertScanSurvives(() -> primary.require("CONFIG", "SET", "vigil-group-near-cache", "c:"));
    if (!(this instanceof Routed)) { // With shards, a scan waits for the primary.
      assertScanSurvives(() -> group.others(primary.kill()).getLast().kill());
    }
  }

  private void assertScanSurvives(Runnable change) {
    String first = writer.call("SCAN 0 COUNT 500");
    String cursor = first.split(" ", -1)[2];
    assertThat(cursor).isNotEqualTo("0");
    change.run();
    scenario.run(500);
    String rest = writer.send("SCAN " + cursor + " COUNT 5000").read(300);
    Stream<String> words = Stream.of((first + " " + rest).split(" ", -1));
    assertThat(words.filter(word -> word.startsWith("key")).distinct().count()).isEqualTo(1000);
  }

  @Test
  void aSlowProxyIsNamedAndKeepsItsCache() {
    cache("GET c:k");
    proxy.pause(70);
    assertThat(writer.send("SET c:k new").read(100)).isEqualTo("+OK");
    assertThat(primary.log()).anyMatch(line -> line.contains("The proxy at 10.0.1.1"));
    cache("GET c:k");
  }

  @Test
  void noHitIsOlderThanAWatchOnAnotherConnection() {
    RawClient watcher = connect(primary);
    cache("GET c:k");
    isolateProxy();
    writer.send("SET c:k new").read(20);
    msUntilReply(watcher.send("WATCH c:k"));
    assertThat(reader.call("GET c:k")).isEmpty();
  }

  @Test
  void aProxyThatStopsReturnsItsLease() {
    cache("GET c:k");
    proxy.terminate();
    assertThat(writer.send("SET c:k new").read(50)).isEqualTo("+OK");
  }

  @Test
  void aSuccessorWaitsOnlyForAProxyThatCannotBeRecalled() {
    cache("GET c:k");
    primary.require("FAILOVER");
    assertThat(msUntilReply(writer.send("SET other 1"))).isLessThan(150);
    group.awaitWhole();
    scenario.run(2_000);
    cache("GET c:k");
    isolateProxy();
    group.primary().require("FAILOVER");
    msUntilReply(writer.send("SET c:k new"));
    assertThat(reader.call("GET c:k")).isEmpty();
  }

  @Test
  void anEntryEndsBeforeItsKeyOrField() {
    writer.call("SET c:k v PX 700", "HSET d:h f v g w", "HPEXPIRE d:h 700 FIELDS 1 f");
    cache("GET c:k");
    cache("HGET d:h f");
    RawClient second = connect(proxy);
    second.call("HGET d:h f");
    isolateProxy();
    scenario.run(5);
    assertThat(reader.call("GET c:k") + second.call("HGET d:h f")).isEmpty();
  }

  @Test
  void anEntryIsOnlyForClientsThatHaveLoggedInAsItsUser() {
    writer.call("ACL SETUSER guest on >g ~d:* +@all", "CONFIG SET requirepass secret");
    reader.call("AUTH secret");
    cache("GET c:k");
    RawClient stranger = new RawClient(scenario, proxy);
    assertThat(stranger.call("GET c:k")).startsWith("-NOAUTH");
    reader.call("AUTH guest g");
    assertThat(reader.call("GET c:k")).startsWith("-NOPERM");
    reader.call("RESET");
    assertThat(reader.call("GET c:k")).startsWith("-NOAUTH");
  }

  @Test
  void aKeyThatKeepsChangingIsNotCached() {
    for (int i = 10; i < 20; i++) {
      writer.call("SET c:k " + i);
      assertThat(reader.call("GET c:k")).isEqualTo("$2 " + i);
    }
    assertThat(primary.info("vigil_near_cache_delayed_writes")).isEqualTo("4");
    scenario.run(5_000);
    cache("GET c:k");
  }

  @Test
  void aFullTrackingTableDelaysNoWriteAndAnIdleCacheEmpties() {
    writer.call("CONFIG SET tracking-table-max-keys 2");
    for (int i = 0; i < 6; i++) {
      reader.call("GET c:" + i);
    }
    assertThat(statistics().entries()).isEqualTo(2);
    assertThat(primary.info("vigil_near_cache_delayed_writes")).isEqualTo("0");
    scenario.run(14_000);
    assertThat(primary.info("vigil_near_cache_bytes")).isEqualTo("0");
    assertThat(primary.info("tracking_total_keys")).isEqualTo("0");
  }

  @Test
  void theDirectiveChangesAtRuntimeAndRefusesWhatIsNoPrefix() {
    cache("GET c:k");
    assertThat(writer.call("CONFIG SET vigil-group-near-cache c:*")).contains("is a pattern");
    assertThat(writer.call("CONFIG SET vigil-group-near-cache a,b")).contains("spaces only");
    assertThat(writer.call("CONFIG SET vigil-group-near-cache yes")).contains("no key prefix");
    writer.call("CONFIG SET vigil-group-near-cache e:");
    reader.call("GET c:k");
    assertThat(statistics().entries()).isZero();
    cache("GET e:k");
    primary.require("CONFIG", "SET", "vigil-group-near-cache", "");
    assertThat(proxy.proxy().relay().cache().isActive()).isFalse();
  }
}
