package io.vigil.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.backup.restore.SlotCoverage;
import io.vigil.core.propagation.Position;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SlotCoverageTest {
  private final SlotCoverage coverage = new SlotCoverage();

  private void fileOfShard(String ledger) {
    String voter = "b".repeat(40) + "=127.0.0.1:6379";
    coverage.aux(Position.RDB_VIEW_FIELD, "a".repeat(40) + ";1;6;" + voter + ";" + ledger);
  }

  @Test
  void theFilesOfShardsMustListAllSlotsWhateverKeysTheyHave() {
    fileOfShard("0.0@0,8191");
    IntStream.range(0, 16384).forEach(coverage::keyIn); // As in a database that is not spread.
    assertThat(coverage.gap()).get().asString().contains("8192-16383");
    fileOfShard("0.0@8193,16383");
    assertThat(coverage.gap()).get().asString().contains("8192-8192");
    fileOfShard("0.0@8192,8192");
    assertThat(coverage.gap()).isEmpty();
  }

  @Test
  void aShardWithoutKeysIsNotMissing() {
    fileOfShard("0.0@0,8191");
    fileOfShard("0.0@8192,16383");
    IntStream.range(0, 8192).forEach(coverage::keyIn);
    assertThat(coverage.gap()).isEmpty();
  }

  @Test
  void otherFilesMustLeaveNoImprobableRangeEmpty() {
    fileOfShard("");
    IntStream.range(0, 10).forEach(coverage::keyIn);
    assertThat(coverage.gap()).isEmpty();
    IntStream.range(0, 8192).forEach(coverage::keyIn);
    assertThat(coverage.gap()).get().asString().contains("8192-16383");
    IntStream.range(8200, 16384).forEach(coverage::keyIn);
    assertThat(coverage.gap()).isEmpty();
  }
}
