package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What an open snapshot may hold is bounded by {@code vigil-snapshot-memory-percent}: writers that
 * would make it more wait, one by one, and nobody else does.
 */
class SnapshotMemoryTest {
  private static final int KEYS = 200;
  private static final int VALUE_BYTES = 15_000;
  private static final long LEAST_BYTES = 1024 * 1024;

  private final CommandTester tester = new CommandTester("enable-debug-command yes\n");
  private final TestClient reader = tester.connect();

  private long field(String section, String name) {
    return reader
        .call("INFO", section)
        .asText()
        .lines()
        .filter(line -> line.startsWith(name + ":"))
        .mapToLong(line -> Long.parseLong(line.substring(name.length() + 1)))
        .findFirst()
        .orElseThrow();
  }

  /** A snapshot that copies one key a second, of which no key has been copied yet but the first. */
  private void openSlowSnapshot() {
    tester.node().keyspace().memory().setLimitBytes(20 * LEAST_BYTES);
    for (int i = 0; i < KEYS; i++) {
      tester.run("SET", "key:" + i, "a".repeat(VALUE_BYTES));
    }
    tester.configure("rdb-key-save-delay", "1000000");
    tester.run("BGSAVE");
  }

  /** Overwrites every key; returns the number of the first write that was not answered at once. */
  private int overwriteUntilHeldBack(TestClient writer) {
    return overwriteUntilHeldBack(writer, VALUE_BYTES);
  }

  private int overwriteUntilHeldBack(TestClient writer, int valueBytes) {
    for (int i = 0; i < KEYS; i++) {
      writer.send("SET", "key:" + i, "b".repeat(valueBytes));
      if (writer.takeText().isEmpty()) {
        return i;
      }
    }
    return -1;
  }

  @Test
  void writersWaitAtTheLimitAndGoOnWhenTheSnapshotHasRoom() {
    openSlowSnapshot();
    TestClient writer = tester.connect();
    TestClient second = tester.connect();
    int held = overwriteUntilHeldBack(writer);
    assertThat(held).isBetween(50, 75);
    second.send("INCR", "counter");
    assertThat(second.takeText()).isEmpty();
    assertThat(field("persistence", "vigil_snapshot_held_bytes"))
        .isBetween(LEAST_BYTES, LEAST_BYTES + 40_000);
    assertThat(field("persistence", "vigil_snapshot_waiting_writers")).isEqualTo(2);
    assertThat(field("persistence", "vigil_snapshot_delayed_writes")).isEqualTo(2);
    assertThat(reader.raw("GET", "key:" + held)).contains("aaa");

    for (int i = 0; i < 5 && field("persistence", "vigil_snapshot_waiting_writers") > 0; i++) {
      tester.world().advanceMs(1000);
    }
    assertThat(writer.takeText()).isEqualTo("+OK\r\n");
    assertThat(second.takeText()).isEqualTo(":1\r\n");
    assertThat(reader.raw("GET", "key:" + held)).contains("bbb");
  }

  @Test
  void theEndOfTheSnapshotReleasesAll() {
    openSlowSnapshot();
    TestClient writer = tester.connect();
    assertThat(overwriteUntilHeldBack(writer)).isPositive();
    tester.node().persistence().cancel();
    tester.world().advanceMs(1);
    assertThat(writer.takeText()).isEqualTo("+OK\r\n");
    assertThat(field("persistence", "vigil_snapshot_held_bytes")).isZero();
  }

  @Test
  void aClientThatLeavesWaitsNoLonger() {
    openSlowSnapshot();
    TestClient writer = tester.connect();
    assertThat(overwriteUntilHeldBack(writer)).isPositive();
    writer.hangUp();
    tester.world().advanceMs(1);
    assertThat(field("persistence", "vigil_snapshot_waiting_writers")).isZero();
  }

  /** What was flushed is no reason to evict, or to refuse, what comes after it. */
  @Test
  void aFlushMakesRoomForNewKeysAtOnce() {
    openSlowSnapshot();
    tester.run("SET", "key:1", "b".repeat(VALUE_BYTES));
    reader.call("FLUSHDB");
    tester.configure("maxmemory", "3mb", "maxmemory-policy", "allkeys-lru");
    for (int i = 0; i < KEYS / 2; i++) {
      assertThat(reader.raw("SET", "new:" + i, "c".repeat(VALUE_BYTES))).isEqualTo("+OK\r\n");
    }
    assertThat(reader.raw("DBSIZE")).isEqualTo(":" + KEYS / 2 + "\r\n");
    assertThat(field("persistence", "rdb_bgsave_in_progress")).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"noeviction", "allkeys-lru"})
  void writersWaitForFlushedDataThatFillTheHeap(String policy) {
    openSlowSnapshot();
    String value = "b".repeat(VALUE_BYTES);
    int key = 0;
    while (reader.raw("SET", "more:" + key, value).startsWith("+")) {
      key++;
    }
    reader.call("FLUSHDB");
    tester.configure("maxmemory-policy", policy);
    TestClient writer = tester.connect();
    TestClient scripter = tester.connect();
    assertThat(overwriteUntilHeldBack(writer)).isNotNegative();
    scripter.send("EVAL", "return redis.call('SET', 'a', ARGV[1])", "0", value);
    tester.world().advanceMs(15_000);
    tester.configure("rdb-key-save-delay", "0");
    for (int i = 0; i <= KEYS && field("persistence", "rdb_bgsave_in_progress") == 1; i++) {
      tester.world().advanceMs(1000);
    }
    tester.world().advanceMs(100);

    assertThat(writer.takeText() + scripter.takeText()).isEqualTo("+OK\r\n+OK\r\n");
    assertThat(reader.call("INFO", "errorstats").asText()).contains("errorstat_OOM:count=1\r");
  }

  @Test
  void zeroMeansNoLimit() {
    tester.configure("vigil-snapshot-memory-percent", "0");
    openSlowSnapshot();
    assertThat(overwriteUntilHeldBack(tester.connect())).isEqualTo(-1);
    assertThat(field("persistence", "vigil_snapshot_held_bytes")).isGreaterThan(2 * LEAST_BYTES);
  }

  /** Asks for everything and takes nothing of it. */
  private void openSnapshotForStuckReplica(long limitBytes) {
    openSlowSnapshot();
    tester.node().persistence().cancel();
    tester.configure("rdb-key-save-delay", "0", "repl-diskless-sync-delay", "0");
    tester.configure("rdbcompression", "no");
    tester.node().keyspace().memory().setLimitBytes(limitBytes);
    TestClient replica = tester.connect();
    replica.send("REPLCONF", "capa", "eof", "capa", "psync2");
    replica.stopReading();
    replica.send("PSYNC", "?", "-1");
    tester.world().advanceMs(1000);
  }

  @Test
  void noWriterWaitsForAReplicaThatTakesNothing() {
    openSnapshotForStuckReplica(20 * LEAST_BYTES);
    assertThat(overwriteUntilHeldBack(tester.connect())).isEqualTo(-1);
    assertThat(field("persistence", "vigil_snapshot_held_bytes")).isGreaterThan(LEAST_BYTES);
    assertThat(field("replication", "connected_slaves")).isEqualTo(1);
  }

  /** Writers would wait, or be refused, for want of memory that only the replica keeps. */
  @Test
  void theReplicaGoesWhenItsSnapshotHoldsAllMemory() {
    openSnapshotForStuckReplica(8 * LEAST_BYTES);
    TestClient writer = tester.connect();
    assertThat(overwriteUntilHeldBack(writer, 2 * VALUE_BYTES)).isPositive();
    tester.world().advanceMs(200);
    assertThat(writer.takeText()).isEqualTo("+OK\r\n");
    assertThat(field("replication", "connected_slaves")).isZero();
    assertThat(reader.call("INFO", "replication").asText()).contains("reason=snapshot-memory");
  }

  @Test
  void stepsAndPreImagesAreTimed() {
    openSlowSnapshot();
    tester.run("SET", "key:1", "b");
    tester.world().advanceMs(5000);
    assertThat(reader.call("INFO", "stats").asText())
        .containsPattern("vigil_step_snapshot:count=[1-9][0-9]*,p50=")
        .contains("vigil_step_pre_image:count=1,");
    reader.call("CONFIG", "RESETSTAT");
    assertThat(reader.call("INFO", "stats").asText()).doesNotContain("vigil_step_pre_image");
  }
}
