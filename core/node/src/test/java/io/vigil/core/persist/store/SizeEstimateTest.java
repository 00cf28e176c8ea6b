package io.vigil.core.persist.store;

import static io.vigil.core.node.StorageTester.started;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.vigil.core.memory.Pages;
import io.vigil.core.node.RdbFiles;
import io.vigil.core.node.StorageTester;
import io.vigil.core.propagation.Position;
import io.vigil.core.rdb.RdbException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The estimate for a file, against the memory that loading it really takes. */
class SizeEstimateTest {
  private final StorageTester node = started("rdbcompression no");

  private SizeEstimate estimate(String file) throws RdbException {
    SizeEstimate estimate = node.data.estimate();
    RdbFiles.read(file, estimate);
    return estimate;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          3000 | 1000    | 'SET', i, value
          3    | 1100000 | 'SET', i, value
          30   | 100000  | 'SET', i .. value, 1
          3000 | 1000    | 'RPUSH', i % 300, value
          3000 | 1000    | 'RPUSH', 'list', value
          3000 | 1000    | 'ZADD', 'zset', i, i .. value
          3000 | 1000    | 'XADD', 'stream', '*', 'field', value
          """)
  void theEstimateIsCloseToTheLoadedSize(int count, int valueBytes, String command)
      throws RdbException {
    node.run(
        "EVAL",
        "local value = string.rep('v', ARGV[2]) for i = 1, ARGV[1] do redis.call("
            + command
            + ") end",
        "0",
        "" + count,
        "" + valueBytes);
    node.run("SAVE");
    long real = node.node.keyspace().memory().usedBytes();
    assertThat(real).isGreaterThan(3_000_000);
    assertThat(estimate(node.disk.text("dump.rdb")).bytes(0))
        .as("includes the unused parts of slabs")
        .isBetween(real * 95 / 100, node.node.keyspace().memory().committedBytes());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyVigilsOwnFigureCorrectsAnExtrapolationAndByAQuarterAtMost(boolean own)
      throws RdbException {
    SizeEstimate estimate =
        estimate(
            RdbFiles.of(
                writer -> {
                  writer.aux(own ? Position.RDB_FIELD : "redis-ver", "");
                  RdbFiles.list(writer, "empty", 0, "");
                  RdbFiles.list(writer, "list", 3000, "v".repeat(1000));
                }));
    long correction = own ? 500_000 : 0; // About 2 MB lie beyond the sample.
    assertThat(estimate.bytes(1L << 40) - estimate.bytes(0))
        .isCloseTo(correction, withinPercentage(15));
    assertThat(estimate.bytes(0) - estimate.bytes(1)).isCloseTo(correction, withinPercentage(15));
  }

  @Test
  void anEstimateMayUseHalfOfTheOverdraft() {
    long most = node.data.limitBytes() + node.node.keyspace().memory().overdraftBytes() / 2;
    assertThat(node.data.fitsAlone(most - Pages.PAGE_BYTES)).isTrue();
    assertThat(node.data.fitsAlone(most + 1)).isFalse();
  }
}
