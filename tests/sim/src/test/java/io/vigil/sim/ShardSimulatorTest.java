package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Shards pass the simulator's checks, and each control fails them. */
@Tag("extended")
final class ShardSimulatorTest {
  private static final int SEARCHED_SEEDS = 40;

  @Test
  @Tag("slow")
  void aSeedHoldsAndReplaysIdentically() {
    var outcome = new ShardWorld(2, false).run();
    assertThat(outcome.violation()).isNull();
    assertThat(new ShardWorld(2, false).run().traceHash()).isEqualTo(outcome.traceHash());
  }

  @Test
  void anOperatorsCommandsLoseNoKey() {
    var outcome = new ShardWorld(1, false).run();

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
  @ValueSource(
      strings = {"SHARD_COMMAND_OVERTAKES", "SHARD_RESENDS_AFTER_LOST_LINK", "SHARD_SERVES_BY_MAP"})
  void aPlantedBugIsFound(PlantedBug bug) {
    bug.assertCaught(".", SEARCHED_SEEDS, seed -> new ShardWorld(seed, false).run().violation());
  }
}
