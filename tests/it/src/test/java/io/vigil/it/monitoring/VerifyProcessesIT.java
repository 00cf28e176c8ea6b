package io.vigil.it.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.DataNode;
import io.vigil.it.Load;
import io.vigil.it.Programs;
import io.vigil.it.Tool;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code vigil-cli --verify} on real processes, under writes, expiry and eviction. */
@Tag("slow")
@Tag("peer")
class VerifyProcessesIT {
  @TempDir Path folder;

  private Tool verify(DataNode node) throws IOException {
    return Tool.run(folder, Programs.cli(), "-p", node.port(), "--verify");
  }

  @Test
  void raisesNoFalseAlarmAndLeavesOtherServersAlone() throws IOException {
    try (DataNode primary = DataNode.ours(folder, "--maxmemory-policy", "volatile-random");
        DataNode replica = DataNode.ours(folder, "--replica-read-only", "no");
        DataNode chained = DataNode.ours(folder);
        DataNode stock = DataNode.stock(folder, "--propagation-error-behavior", "panic")) {
      replica.follow(primary);
      chained.follow(replica);
      primary.call("SET", "quiet", "1");
      long limit = Long.parseLong(primary.info("used_memory")) + (3 << 20);
      primary.call(
          "EVAL",
          "for i = 1, 20000 do redis.call('SETEX', i, 999, ARGV[1]) end",
          "0",
          "x".repeat(200));
      primary.call("CONFIG", "SET", "maxmemory", "" + limit);
      try (Load load = new Load(primary, 1)) {
        assertThat(verify(chained).expect(0))
            .endsWith("2 identical, 0 different, 0 not compared\n");

        stock.follow(primary);
        replica.call("SET", "quiet", "2");
        long writes = load.writes();
        assertThat(verify(primary).expect(1))
            .containsOnlyOnce("db0 ")
            .contains("db0 \"quiet\": value differs")
            .contains(stock.port() + ": not compared: it is not Vigil")
            .endsWith("1 identical, 1 different, 1 not compared\n");
        assertThat(load.writes()).isGreaterThan(writes);
      }
      assertThat(primary.info("evicted_keys")).isNotEqualTo("0");
      stock.awaitEqualTo(primary);
      assertThat(stock.info("unexpected_error_replies")).isEqualTo("0");
    }
  }
}
