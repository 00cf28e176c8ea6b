package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.PlantedBug;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Shards pass the simulator's checks, and each control fails them. */
@Tag("extended")
final class ShardSimulatorTest {
  private static final int SEARCHED_SEEDS = 40;

  @Test
  @Tag("slow")
  void aSeedHoldsAndReplaysIdentically() {
    var outcome = new ShardWorld(2, PlantedBug.NONE, false).run();
    assertThat(outcome.violation()).isNull();
    assertThat(new ShardWorld(2, PlantedBug.NONE, false).run().traceHash())
        .isEqualTo(outcome.traceHash());
  }

  @Test
  void anOperatorsCommandsLoseNoKey() {
    var outcome = new ShardWorld(1, PlantedBug.NONE, false).run();

    assertThat(outcome.violation()).isNull();
    assertThat(outcome.totals().orders).isPositive();
  }

  @Test
  @Tag("slow")
  void everySeedHolds() {
    FixedSeeds.assertHold(10, seed -> SimMain.shards(seed, seed, List.of()));
  }

  @ParameterizedTest
  @Tag("slow")
  @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = "SHARD_.*")
  void aPlantedBugIsFound(PlantedBug bug) {
    assertThat(
            LongStream.rangeClosed(1, SEARCHED_SEEDS)
                .anyMatch(seed -> new ShardWorld(seed, bug, false).run().violation() != null))
        .isTrue();
  }
}
