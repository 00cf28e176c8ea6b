package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.MemoryBudget;
import java.util.Base64;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Values that a slot migration must buffer stay within the memory budget of both nodes. */
@Tag("extended")
class LargeValueMigrationTest {
  private static final int MIB = 1 << 20;
  private static final int VALUE_BYTES = 5 * MIB;
  private static final String KEY = "{b}large";

  enum Value {
    DOCUMENT,
    SERIES,
    SCALED_FILTER
  }

  private final Random random = new Random(1);

  @ParameterizedTest
  @EnumSource
  void theBufferIsChargedUntilItIsSent(Value value) {
    TwoShards shards = shards(value, 32 * MIB);
    MemoryBudget budget = shards.source.node().sessions().budget();
    long idle = budget.bufferBytes();
    TestClient link = shards.startMigration();
    link.stopReading();
    for (int i = 0; i < 10; i++) {
      shards.relay();
    }
    assertThat(budget.bufferBytes()).isBetween(idle + VALUE_BYTES, idle + 3L * VALUE_BYTES / 2);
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
  @EnumSource
  void aSourceWithoutTheMemoryKeepsTheValue(Value value) {
    TwoShards shards = shards(value, 32 * MIB);
    MemoryBudget budget = shards.source.node().sessions().budget();
    budget.charge(budget.availableBytes() - VALUE_BYTES / 2);
    long idle = budget.bufferBytes();
    shards.startMigration();

    assertThat(shards.finishMigration()).contains("failed", "vigil_memory_budget");
    assertThat(shards.source.text("EXISTS", KEY)).isEqualTo(":1\r\n");
    assertThat(budget.bufferBytes()).isLessThan(idle + MIB / 8);
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void aSmallTargetRefusesTheValue(Value value) {
    TwoShards shards = shards(value, 4 * MIB);
    shards.startMigration();

    assertThat(shards.finishMigration()).contains("failed");
    assertThat(shards.source.text("EXISTS", KEY)).isEqualTo(":1\r\n");
    assertThat(shards.target.text("DBSIZE")).isEqualTo(":0\r\n");
    shards.target.node().keyspace().verify();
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
