package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.sim.WitnessSeeds.Kind;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@link WitnessSeeds} hold, and fail without each of the witness's rules. */
@Tag("extended")
final class WitnessSimulatorTest {
  private static final int KINDS = Kind.values().length;

  @Test
  void theFirstSeedsHold() {
    var summary = SimMain.witness(1, KINDS, List.of());
    assertThat(summary.failures()).as("%s", summary).isEmpty();
  }

  @Test
  @Tag("slow")
  void everySeedHolds() {
    FixedSeeds.assertHold(10 * KINDS, seed -> SimMain.witness(seed, seed, List.of()));
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({
    "WITNESS_SENT_UNSYNCED, ALWAYS, no data node has fsynced",
    "WITNESS_STORES_EMPTY_ENTRIES, ALWAYS, no data node has fsynced",
    "WITNESS_ALWAYS_COMMITS, RETURN, could not lose a node",
    "WITNESS_POSITION_IGNORED, ALWAYS, Not linearizable|exactly once"
  })
  void eachRuleIsNeeded(PlantedBug bug, Kind kind, String violation) {
    bug.assertCaught(
        violation,
        LongStream.range(1, 60).map(i -> i * KINDS + kind.ordinal()),
        seed -> WitnessSeeds.run(seed, false).violation());
  }
}
