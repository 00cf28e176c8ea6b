package io.vigil.sim;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Rng;
import io.vigil.core.resp.Reply;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A group as a full cache. */
@Tag("extended")
class GroupEvictionTest {
  private static final int MIB = 1 << 20;
  private static final int KEYS = 12_000;
  private static final int BATCH = 100;

  /** A simulated fsync copies the whole file. */
  private static final String SMALL_AOF = "auto-aof-rewrite-min-size 200kb";

  private Scenario scenario;
  private OneLineGroup group;
  private int written;

  /** Node 0 is the primary, and node 1 its successor. */
  private SimMachine start(String config, int... dataLimitsMib) {
    scenario = new Scenario(1);
    group = new OneLineGroup(scenario);
    for (int i = 0; i < 3; i++) {
      scenario.dataLimitBytes = (long) dataLimitsMib[i] * MIB;
      group.add(
          OneLineGroup.line(3), "databases 2", SMALL_AOF, "replica-priority " + (i + 1), config);
    }
    SimMachine first = group.awaitWhole().primary();
    if (first != group.node(0)) {
      first.require("SENTINEL", "FAILOVER", first.info("vigil_group_name"));
      group.awaitSuccessor(first, 5_000);
    }
    assertThat(group.awaitWhole().primary()).isSameAs(group.node(0));
    return group.node(0);
  }

  /** Writes new keys; false if one was refused. */
  private boolean write(SimMachine node, int mib, int valueBytes) {
    String value = "x".repeat(valueBytes);
    try (SimClient client = node.connect()) {
      int batch = Math.max(1, MIB / 2 / valueBytes);
      for (long bytes = 0; bytes < (long) mib * MIB; bytes += (long) batch * valueBytes) {
        IntStream.range(0, batch).forEach(i -> client.send("SET", "k" + written++, value));
        for (int i = 0; i < batch; i++) {
          if (client.read() instanceof Reply.Failure failure) {
            assertThat(failure.text()).startsWith("OOM");
            return false;
          }
        }
        scenario.run(20);
      }
    }
    return true;
  }

  private void assertEqualWithoutResync() {
    SimMachine primary = group.primary();
    scenario.run(1_000);
    for (SimMachine node : group.nodes().stream().filter(SimMachine::isAlive).toList()) {
      assertThat(node.info("vigil_stream_failures")).isEqualTo("0");
      scenario.await(
          "the offset",
          30_000,
          () -> node.node().stream().offset() == primary.node().stream().offset());
      assertThat(node.node().keyspace().digest()).isEqualTo(primary.node().keyspace().digest());
    }
  }

  private static long number(SimMachine node, String field) {
    return Long.parseLong(node.info(field));
  }

  // ---- limits

  @Test
  @Tag("slow")
  void aLargePrimaryEvictsForASmallReplicaWhichThenTakesOver() {
    SimMachine large = start("maxmemory-policy allkeys-lru", 200, 32, 64);
    assertThat(large.info("vigil_maxmemory_effective"))
        .isEqualTo(group.node(1).info("vigil_maxmemory_effective"));
    for (int valueBytes : List.of(20_000, 8_000, 1_500_000, 50_000)) {
      assertThat(write(large, 15, valueBytes)).isTrue();
    }
    assertEqualWithoutResync();
    large.kill();
    assertThat(group.awaitSuccessor(large, 5_000)).isSameAs(group.node(1));
    assertThat(write(group.node(1), 15, 20_000)).isTrue();
    assertEqualWithoutResync();
  }

  @Test
  @Tag("slow")
  @Planted("PEER_MEMORY_IGNORED")
  void controlTheSmallReplicaFallsOut() {
    SimMachine large = start("maxmemory-policy allkeys-lru", 200, 32, 64);
    write(large, 40, 20_000);
    assertThat(number(group.node(1), "vigil_stream_failures")).isPositive();
  }

  @Test
  void withoutAPolicyWritesStopAtTheSmallestHeap() {
    SimMachine large = start("", 200, 16, 16);
    assertThat(write(large, 20, 50_000)).isFalse();
    assertEqualWithoutResync();
  }

  @Test
  void aSmallVotersLimitOutlastsItsDisk() {
    SimMachine primary = start("maxmemory-policy allkeys-lru", 64, 64, 16);
    String limit = primary.info("vigil_maxmemory_effective");
    SimMachine small = group.node(2).kill().wipe();
    small.slowFsync(1_000);
    small.start();
    for (int i = 0; i < 50; i++) {
      scenario.run(100);
      assertThat(primary.info("vigil_maxmemory_effective")).isEqualTo(limit);
    }
  }

  @Test
  void aFounderThatCannotHoldTheDataEvictsNothing() {
    scenario = new Scenario(1);
    group = new OneLineGroup(scenario);
    SimMachine single = group.add("maxmemory-policy allkeys-lru");
    write(single, 8, 50_000);
    single.save();
    single.kill().config(single.config() + "\n" + OneLineGroup.line(3) + "\n").start();
    group.add(OneLineGroup.line(3));
    scenario.dataLimitBytes = 4 * MIB;
    group.add(OneLineGroup.line(3));

    scenario.run(8_000);

    assertThat(single.call("DBSIZE")).isEqualTo(Integer.toString(written));
  }

  @Test
  void aReplicasMaxmemoryCountsWithAPolicyEvenWhileItIsDown() {
    SimMachine primary = start("", 64, 64, 64);
    group.node(2).require("CONFIG", "SET", "maxmemory", "3mb");
    scenario.run(300);
    assertThat(write(primary, 4, 20_000)).isTrue();
    primary.require("CONFIG", "SET", "maxmemory-policy", "allkeys-lfu");
    scenario.run(300);
    assertThat(number(primary, "evicted_keys")).isPositive();
    assertEqualWithoutResync();
    group.node(2).kill();
    scenario.run(3_000);
    assertThat(write(primary, 2, 20_000)).isTrue();
    assertThat(primary.node().keyspace().usedBytes()).isBetween(1L * MIB, 3L * MIB);
  }

  @Test
  @Tag("slow")
  void aSmallerReplacementJoinsOnceTheOperatorShrinksTheCache() {
    SimMachine primary = start("maxmemory-policy allkeys-lru", 48, 48, 48);
    write(primary, 42, 50_000);
    String keys = primary.call("DBSIZE");
    scenario.dataLimitBytes = 24 * MIB;
    group.node(2).kill().wipe().start();
    scenario.run(3_000);
    assertThat(primary.call("DBSIZE")).isEqualTo(keys);

    primary.require("CONFIG", "SET", "maxmemory", "12mb");
    assertThat(write(primary, 15, 50_000)).isTrue();
    group.awaitWhole();
    assertThat(group.node(2).node().keyspace().digest())
        .isEqualTo(primary.node().keyspace().digest());
  }

  @Test
  @Tag("slow")
  void aFullReplicaSurvivesItsOwnSlowSnapshot() {
    SimMachine primary = start("maxmemory-policy allkeys-lru", 32, 32, 32);
    write(primary, 35, 20_000);
    group.node(1).require("CONFIG", "SET", "auto-aof-rewrite-percentage", "0");
    scenario.run(1_000);
    group.node(1).require("CONFIG", "SET", "rdb-key-save-delay", "2000");
    assertThat(group.node(1).call("BGSAVE")).contains("started");
    assertThat(write(primary, 15, 20_000)).isTrue();
    assertEqualWithoutResync();
  }

  @Test
  @Tag("slow")
  void andOneThatPinsItsSlabs() {
    SimMachine primary = start("maxmemory-policy allkeys-random", 64, 16, 64);
    write(primary, 14, 1_000);
    group.node(1).require("CONFIG", "SET", "auto-aof-rewrite-percentage", "0");
    scenario.run(1_000);
    group.node(1).require("CONFIG", "SET", "rdb-key-save-delay", "200");
    assertThat(group.node(1).call("BGSAVE")).contains("started");
    assertThat(write(primary, 14, 30_000)).isTrue();
    assertEqualWithoutResync();
  }

  // ---- hit rate

  /**
   * Reads keys by a power law and fills the misses, 2,000 a second; returns the hits in percent.
   */
  private double serve(SimMachine node, Rng rng, int requests) {
    String value = "v".repeat(200);
    int hits = 0;
    try (SimClient client = node.connect()) {
      client.send("SELECT", "1").read();
      for (int done = 0; done < requests; done += BATCH) {
        List<String> keys =
            IntStream.range(0, BATCH)
                .mapToObj(i -> "key:" + (int) (KEYS * Math.pow(rng.nextDouble(), 4)))
                .toList();
        keys.forEach(key -> client.send("GET", key));
        List<String> missed =
            keys.stream().filter(key -> !value.equals(SimClient.text(client.read()))).toList();
        missed.forEach(key -> client.send("SET", key, value));
        missed.forEach(key -> assertThat(SimClient.text(client.read())).isEqualTo("OK"));
        hits += BATCH - missed.size();
        scenario.run(50);
      }
    }
    return 100.0 * hits / requests;
  }

  /**
   * The hit rate after a burst of new keys, as from a batch job. It is the hard case: a new primary
   * must evict before it has seen any reads.
   */
  private double hitRate(String policy, boolean failover) {
    String config = "maxmemory 1mb\nrepl-backlog-size 256kb\nmaxmemory-policy " + policy;
    SimMachine primary = start(config, 64, 64, 64);
    Rng rng = scenario.rng("requests");
    serve(primary, rng, 40_000);
    if (failover) {
      primary.kill();
      primary = group.awaitSuccessor(primary, 5_000);
    }
    try (SimClient client = primary.connect()) {
      client.send("SELECT", "1").read();
      IntStream.range(0, 600).forEach(i -> client.send("SET", "b" + i, "b".repeat(200)).read());
    }
    double rate = serve(primary, rng, 4_000);
    assertEqualWithoutResync();
    return rate;
  }

  @ParameterizedTest
  @ValueSource(strings = {"allkeys-lru", "allkeys-lfu"})
  @Tag("slow")
  void aFailoverKeepsTheHitRate(String policy) {
    double undisturbed = hitRate(policy, false);
    double after = hitRate(policy, true);
    double control =
        new PlantedBug("KEY_USAGE_NOT_REPORTED")
            .run(1, _ -> new GroupEvictionTest().hitRate(policy, true));
    assertThat(after).isGreaterThan(undisturbed - 1);
    assertThat(control).isLessThan(undisturbed - 2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"allkeys-lru", "allkeys-lfu"})
  @Tag("slow")
  void keysThatAreReadOnAReplicaStayAlsoAfterAFailover(String policy) {
    String config = "\nmaxmemory 4mb\nrepl-backlog-size 256kb\nmaxmemory-policy " + policy;
    SimMachine primary = start(ReadPortTest.LINE + config, 64, 64, 64);
    write(primary, 2, 5_000);
    RawClient reader = new RawClient(scenario, group.node(2), ReadPortTest.PORT);
    String[] reads = IntStream.range(0, 30).mapToObj(i -> "STRLEN k" + i).toArray(String[]::new);
    for (int round = 0; round < 8; round++) {
      for (int second = 0; second < 4; second++) {
        assertThat(reader.send(reads).read(1_000))
            .as("round %d", round)
            .isEqualTo(":5000 ".repeat(30).strip());
      }
      if (round == 6) {
        assertThat(number(primary, "keyspace_hits")).isZero();
        primary.require("SENTINEL", "FAILOVER", "mymaster");
        primary = group.awaitSuccessor(primary, 5_000);
      }
      write(primary, 1, 5_000);
    }
    assertThat(number(group.node(1), "evicted_keys")).isPositive();
  }

  @Test
  void reportsReachReplicasButNoFileAndEndWithTheReads() {
    SimMachine primary = start("maxmemory 2500kb\nmaxmemory-policy allkeys-lfu", 64, 64, 64);
    write(primary, 1, 10_000);
    primary.require("SET", "\u00ff\0 \r\n", "v");
    IntStream.range(0, 50).forEach(i -> primary.call("GET", "\u00ff\0 \r\n"));
    scenario.run(3_000);
    group.node(1).require("CONFIG", "SET", "vigil-group-own-view-for", "*");
    try (SimClient replica = group.node(1).connect()) {
      replica.send("READONLY").read();
      assertThat(SimClient.text(replica.send("OBJECT", "FREQ", "\u00ff\0 \r\n").read()))
          .isEqualTo(primary.call("OBJECT", "FREQ", "\u00ff\0 \r\n"))
          .isNotEqualTo("5");
    }
    for (SimMachine node : group.nodes()) {
      assertThat(node.disk().paths())
          .filteredOn(path -> path.endsWith(".aof"))
          .isNotEmpty()
          .noneMatch(
              path -> new String(node.disk().contentOf(path), ISO_8859_1).contains("vigil-usage"));
    }
    scenario.run(20_000);
    long offset = primary.node().stream().offset();
    scenario.run(5_000);
    assertThat(primary.node().stream().offset() - offset).isLessThan(30);
  }
}
