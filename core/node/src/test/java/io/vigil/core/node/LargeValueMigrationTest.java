package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.MemoryBudget;
import io.vigil.core.cluster.Heard;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

/** Large values move within the memory budget of both nodes, or fail the migration by name. */
@Tag("extended")
class LargeValueMigrationTest {
  private static final int MIB = 1 << 20;
  private static final int VALUE_BYTES = 5 * MIB;
  private static final String KEY = "{b}large";

  enum Value {
    DOCUMENT,
    SERIES,
    SCALED_FILTER,
    LONG_ELEMENT
  }

  private final Random random = new Random(1);

  /** In a cluster, only a Bloom filter's older sub-filters are buffered. */
  @ParameterizedTest
  @EnumSource(mode = Mode.EXCLUDE, names = "LONG_ELEMENT")
  void whatIsBufferedIsChargedUntilItIsSent(Value value) {
    TwoShards shards = shards(value, 32 * MIB);
    MemoryBudget budget = shards.source.node().sessions().budget();
    long idle = budget.bufferBytes();
    TestClient link = shards.startMigration();
    link.stopReading();
    for (int i = 0; i < 10; i++) {
      shards.relay();
    }
    long least = value == Value.SCALED_FILTER ? VALUE_BYTES : MIB;
    assertThat(budget.bufferBytes() - idle).isBetween(least, least + VALUE_BYTES / 2);
    // The value alone exceeds this limit, which is for the changes that wait behind it.
    shards.source.run("CONFIG", "SET", "client-output-buffer-limit", "replica 1mb 0 0");
    shards.source.run("SET", "{b}small", "written meanwhile");
    String before = shards.source.text("DEBUG", "DIGEST");
    link.startReading();

    assertThat(shards.finishMigration()).contains("success");
    assertThat(shards.target.text("DEBUG", "DIGEST")).isEqualTo(before);
    assertThat(budget.bufferBytes()).isLessThan(idle + MIB);
  }

  @ParameterizedTest
  @EnumSource(names = {"SCALED_FILTER", "LONG_ELEMENT"})
  void aSourceWithoutTheMemoryKeepsTheValue(Value value) {
    TwoShards shards = shards(value, 32 * MIB);
    MemoryBudget budget = shards.source.node().sessions().budget();
    budget.charge(budget.availableBytes() - VALUE_BYTES / 2);
    long idle = budget.bufferBytes();
    shards.startMigration();

    assertThat(shards.finishMigration()).contains("vigil_memory_budget");
    assertFailedAtTheKey(shards);
    assertThat(budget.bufferBytes()).isLessThan(idle + MIB / 8);
  }

  @ParameterizedTest
  @EnumSource
  void aSmallTargetRefusesTheValue(Value value) {
    TwoShards shards = shards(value, 4 * MIB);
    shards.startMigration();

    assertThat(shards.finishMigration()).contains("the target's free memory");
    assertFailedAtTheKey(shards);
    shards.target.world().advanceMs(1000);
    assertThat(shards.target.text("DBSIZE")).isEqualTo(":0\r\n");
    shards.target.node().keyspace().verify();
  }

  @Test
  @Tag("slow")
  void anAofRewriteFallsBackToAnRdbForPendingEntriesThatDoNotFit() {
    String options = "enable-debug-command yes\nappendonly yes\naof-use-rdb-preamble no\n";
    CommandTester node =
        new CommandTester(options + "auto-aof-rewrite-percentage 0", new MemoryDisk(), 16 * MIB);
    node.world().advanceMs(1000);
    require(node, "XGROUP", "CREATE", KEY, "g", "0", "MKSTREAM");
    String deliver =
        "for i=1,1000 do redis.call('XADD',KEYS[1],'*','f','') end"
            + " redis.call('XREADGROUP','GROUP','g','c','STREAMS',KEYS[1],'>')";
    while (!node.text("EVAL", deliver, "1", KEY).startsWith("-OOM")) {
      node.world().advanceMs(1);
    }
    require(node, "BGREWRITEAOF");
    node.world().advanceMs(5000);

    assertThat(node.text("INFO", "persistence"))
        .contains(
            "aof_last_bgrewrite_status:ok", "aof_rewrite_scheduled:0", "aof_rewrite_in_progress:0");
    assertThat(
            new String(
                node.disk().bytes("appendonlydir/appendonly.aof.manifest"),
                StandardCharsets.US_ASCII))
        .contains(".base.rdb");
    assertThat(new CommandTester(options, node.disk().copy()).text("DEBUG", "DIGEST"))
        .isEqualTo(node.text("DEBUG", "DIGEST"));
  }

  private static void assertFailedAtTheKey(TwoShards shards) {
    assertThat(shards.source.text("CLUSTER", "GETSLOTMIGRATIONS"))
        .contains("failed", "The key '" + KEY + "' in slot 3300");
    assertThat(Heard.failedSlot(shards.source.node().cluster())).isEqualTo(3300);
    assertThat(shards.source.text("EXISTS", KEY)).isEqualTo(":1\r\n");
  }

  private TwoShards shards(Value value, long targetLimitBytes) {
    TwoShards shards =
        new TwoShards(
            (options, disk) -> new CommandTester(options, disk, 32 * MIB),
            (options, disk) -> new CommandTester(options, disk, targetLimitBytes));
    switch (value) {
      case DOCUMENT -> document(shards.source);
      case SERIES -> series(shards.source);
      case SCALED_FILTER -> filter(shards.source);
      case LONG_ELEMENT -> require(shards.source, "HSET", KEY, "f", "x".repeat(VALUE_BYTES));
    }
    return shards;
  }

  private void document(CommandTester node) {
    require(node, "JSON.SET", KEY, "$", "[]");
    byte[] bytes = new byte[3 << 14];
    for (int i = 0; i <= VALUE_BYTES >> 16; i++) {
      random.nextBytes(bytes);
      require(
          node, "JSON.ARRAPPEND", KEY, "$", '"' + Base64.getEncoder().encodeToString(bytes) + '"');
    }
  }

  private void series(CommandTester node) {
    require(node, "TS.CREATE", KEY, "ENCODING", "UNCOMPRESSED");
    String[] command = new String[1 + 3 * 1000];
    command[0] = "TS.MADD";
    long time = 0;
    for (int samples = 0; samples < VALUE_BYTES / 15; samples += 1000) {
      for (int at = 1; at < command.length; at += 3) {
        time += 1 + random.nextLong(1L << 44);
        command[at] = KEY;
        command[at + 1] = Long.toString(time);
        command[at + 2] = Long.toString(random.nextLong() >> 11);
      }
      require(node, command);
    }
  }

  /** Many sub-filters of one size, of which all but the last precede the header. */
  private void filter(CommandTester node) {
    require(node, "BF.RESERVE", KEY, "1e-200", "1000", "EXPANSION", "1");
    String[] command = new String[2 + 1000];
    command[0] = "BF.MADD";
    command[1] = KEY;
    for (int layer = 0; layer < 45; layer++) {
      for (int at = 2; at < command.length; at++) {
        command[at] = layer + ":" + at;
      }
      require(node, command);
    }
  }

  private static void require(CommandTester node, String... command) {
    assertThat(node.text(command)).doesNotStartWith("-").doesNotContain("\n-");
  }
}
