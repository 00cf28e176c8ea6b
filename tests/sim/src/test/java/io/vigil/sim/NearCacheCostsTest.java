package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import io.vigil.core.relay.NearCache;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a near cache may cost other clients, and the keys that it holds. */
final class NearCacheCostsTest {
  private static final int KEYS = 50;

  private final Scenario scenario = new Scenario(1);
  private OneLineGroup group;
  private SimMachine primary;
  private SimMachine proxy;
  private RawClient reader;

  private void start(int nodes, String... config) {
    group =
        OneLineGroup.start(scenario, nodes, "vigil-group-near-cache c:", String.join("\n", config));
    primary = group.primary();
    proxy = scenario.proxy("10.0.1.1", List.of(new Address(primary.address(), primary.port())));
    scenario.run(500);
    reader = new RawClient(scenario, proxy);
    reader.call("GET other");
  }

  private NearCache.Statistics statistics() {
    return proxy.proxy().relay().cache().statistics();
  }

  private void distance(long oneWayMs) {
    scenario.network.distance(
        SimNetwork.ways(proxy.id(), List.of(primary.id()), true, true), oneWayMs);
  }

  private void every(long periodMs, Runnable action) {
    action.run();
    scenario.after(periodMs, () -> every(periodMs, action));
  }

  /** Each key is read several times between two of its writes, so it is worth caching. */
  private void readAndWriteCachedKeys() {
    for (int i = 0; i < KEYS; i++) {
      RawClient client = new RawClient(scenario, proxy);
      String read = "GET c:" + i;
      every(100, () -> client.send(read));
    }
    RawClient writer = new RawClient(scenario, primary);
    int[] writes = {0};
    every(15, () -> writer.send("SET c:" + writes[0]++ % KEYS + " x"));
  }

  /** How many writes of an uncached key one client completes in that time. */
  private int otherWrites(long durationMs) {
    int count = 0;
    try (SimClient client = primary.connect()) {
      for (long endMs = scenario.nowMs() + durationMs; scenario.nowMs() < endMs; count++) {
        client.call("INCR", "orders");
        scenario.run(2);
      }
    }
    return count;
  }

  @ParameterizedTest
  @Tag("extended")
  @CsvSource({"3, 70, 100, 0", "3, 15, 25, 0", "3, 0, 0, 20", "3, 0, 0, 5", "1, 0, 0, 4"})
  void aSlowProxyIsSuspendedWhateverItsPattern(
      int nodes, long pauseMs, long periodMs, long oneWayMs) {
    start(nodes);
    int undisturbed = otherWrites(8_000);
    distance(oneWayMs);
    readAndWriteCachedKeys();
    if (pauseMs > 0) {
      every(periodMs, () -> proxy.pause(pauseMs));
    }
    assertThat(otherWrites(8_000)).isGreaterThan(undisturbed * 9 / 10);
    scenario.await(
        "a suspension",
        5_000,
        () -> primary.info("vigil_near_cache_suspended_addresses").startsWith(proxy.address()));
    assertThat(primary.info("vigil_near_cache_suspended_proxies")).isEqualTo("1");
  }

  @Test
  void aPromptProxyIsNeverSuspended() {
    start(3);
    readAndWriteCachedKeys();
    scenario.run(3_000);
    assertThat(Long.parseLong(primary.info("vigil_near_cache_delayed_writes"))).isGreaterThan(100);
    assertThat(primary.info("vigil_near_cache_late_proxies")).isEqualTo("0");
  }

  @Test
  void anExpiredEntryDelaysNoWrite() {
    start(1);
    primary.require("SET", "c:expiring", "x", "PX", "1000");
    reader.call("GET c:expiring", "GET c:once");
    every(100, () -> reader.send("GET c:hot")); // It keeps the lease.
    scenario.run(14_000);
    assertThat(primary.info("tracking_total_keys")).isEqualTo("1");
    primary.require("SET", "c:once", "x");
    assertThat(primary.info("vigil_near_cache_delayed_writes")).isEqualTo("0");
    primary.require("SET", "c:hot", "x");
    assertThat(primary.info("vigil_near_cache_delayed_writes")).isEqualTo("1");
  }

  @Test
  void thePrimaryForgetsNoEntryThatASlowClockStillUses() {
    scenario.clockRates.put("10.0.0.1", 110);
    scenario.clockRates.put("10.0.1.1", 90);
    start(1);
    for (int i = 0; i < 40; i++) {
      reader.send("GET c:" + i);
    }
    every(500, () -> new RawClient(scenario, proxy).send("GET c:hot")); // It keeps the lease.
    reader.read(9_500);
    for (int i = 0; i < 40; i++) {
      primary.require("SET", "c:" + i, "new");
      assertThat(reader.send("GET c:" + i).read(100)).isEqualTo("$3 new");
    }
  }

  @ParameterizedTest
  @CsvSource({"1000, 2000", "3000, 4000", "100000, 15000"})
  void aProxyThatWasFrozenWithItsClockIsStaleForOneLeaseAtMost(long ttlMs, long freezeMs) {
    start(1);
    primary.require("SET", "c:k", "old", "PX", Long.toString(ttlMs));
    reader.call("GET c:k", "GET c:hot", "GET c:k");
    proxy.freeze(freezeMs);
    scenario.run(freezeMs - 500);
    primary.require("SET", "c:k", "new");
    scenario.run(700);
    reader.call("GET c:hot");
    assertThat(reader.call("GET c:k")).isEqualTo("$3 new");
  }

  @Test
  void thePrimaryForgetsTheCopiesOfASilentProxy() {
    start(1);
    reader.call("GET c:k", "GET c:k");
    proxy.pause(60_000);
    scenario.run(14_000);
    assertThat(primary.info("tracking_total_keys")).isEqualTo("0");
  }

  /** Each proxy alone keeps to its budget. */
  @Test
  @Tag("extended")
  void manySlightlySlowProxiesShareOneBudget() {
    start(1);
    int undisturbed = otherWrites(1_000) * 24;
    RawClient writer = new RawClient(scenario, primary);
    for (int i = 0; i < 20; i++) {
      SimMachine slow =
          scenario.proxy(
              "10.0.2." + (i + 1), List.of(new Address(primary.address(), primary.port())));
      scenario.run(50);
      RawClient client = new RawClient(scenario, slow);
      String key = "c:slow" + i;
      every(100, () -> client.send("GET " + key));
      every(
          1_000,
          () -> {
            slow.pause(40);
            writer.send("SET " + key + " x");
          });
    }
    every(100, () -> reader.send("GET c:prompt"));
    every(700, () -> writer.send("SET c:prompt x"));
    int writes = 0;
    StringBuilder suspended = new StringBuilder();
    for (int second = 0; second < 24; second++) {
      writes += otherWrites(1_000);
      suspended.append(primary.info("vigil_near_cache_suspended_addresses"));
    }
    assertThat(writes).isGreaterThan(undisturbed * 7 / 10);
    assertThat(suspended).contains("10.0.2.").doesNotContain(proxy.address());
  }

  @Test
  void aScanFillsNeitherTheCacheNorTheTrackingTable() {
    start(1);
    for (int i = 0; i < 5_000; i += 10) {
      for (int key = i; key < i + 10; key++) {
        reader.send("GET c:" + key);
      }
      reader.read(2);
    }
    assertThat(statistics().entries()).isBetween(1L, 600L);
    assertThat(Long.parseLong(primary.info("tracking_total_keys"))).isLessThan(600);
    reader.call("GET c:hot");
    reader.call("GET c:hot");
    reader.call("GET c:hot");
    assertThat(statistics().hits()).isPositive();
  }

  private void hitFor(long durationMs) {
    for (long endMs = scenario.nowMs() + durationMs; scenario.nowMs() < endMs; ) {
      reader.send("GET c:k").read(20);
    }
  }

  private long usage(SimMachine node, String kind) {
    try (SimClient client = node.connect()) {
      client.call("SELECT", "12");
      return Long.parseLong(client.call("OBJECT", kind, "c:k"));
    }
  }

  @Test
  void hitsCountAsUsesUnderLfuAlsoAfterAFailover() {
    start(3, "maxmemory 8mb", "maxmemory-policy allkeys-lfu", "lfu-log-factor 0");
    primary.call("SETRANGE", "large", "4500000", "x"); // Above half full, replicas get the usage.
    reader.call("SELECT 12", "SET c:k v");
    hitFor(1_000);
    scenario.run(3_000);
    assertThat(statistics().hits()).isGreaterThan(40);
    assertThat(usage(primary, "FREQ")).isBetween(50L, 56L);
    SimMachine successor = group.awaitSuccessor(primary.kill(), 5_000);
    assertThat(usage(successor, "FREQ")).isGreaterThan(45);
  }

  @Test
  void hitsCountAsUsesUnderLruExceptWithNoTouch() {
    start(1, "maxmemory-policy allkeys-lru");
    reader.call("SELECT 12", "SET c:k v");
    hitFor(4_000);
    assertThat(usage(primary, "IDLETIME")).isLessThanOrEqualTo(1);
    reader.call("CLIENT NO-TOUCH ON");
    hitFor(4_000);
    assertThat(usage(primary, "IDLETIME")).isGreaterThanOrEqualTo(3);
  }
}
