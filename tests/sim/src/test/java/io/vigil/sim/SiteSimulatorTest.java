package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Seeds of {@link SiteWorld}. */
@Tag("extended")
class SiteSimulatorTest {
  @Test
  void theFirstSeedsHold() {
    var summary = SimMain.sites(1, 2, List.of());
    assertThat(summary.failures()).as(summary.toString()).isEmpty();
  }

  @Test
  @Tag("slow")
  void everySeedHolds() {
    FixedSeeds.assertHold(50, seed -> SimMain.sites(seed, seed, List.of()));
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({
    "FORCE_SKIPS_CATCH_UP, FORCED, A better copy is lost",
    "FORCED_PROMOTION_OUTBID, FORCED, overrules the operator",
    "MOVE_IGNORES_STANDBY, MOVES, Old keys are lost",
    "ABSENT_COPY_NOT_AWAITED, POWER_CUT, copy is lost"
  })
  void eachRuleIsNeeded(PlantedBug bug, SiteWorld.Kind kind, String violation) {
    LongStream seeds =
        LongStream.iterate(1, seed -> seed + 1).filter(seed -> SiteWorld.Kind.of(seed) == kind);
    bug.assertCaught(violation, seeds.limit(40), seed -> SiteWorld.run(seed, false).violation());
  }
}
