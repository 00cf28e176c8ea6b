package io.vigil.sim;

import io.vigil.sim.Sickness.Kind;
import io.vigil.sim.Sickness.Target;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Groups with sick nodes pass {@link AvailabilityCheck}, and each control fails it. */
@Tag("extended")
final class SickSimulatorTest {
  private static final int SEARCHED_SEEDS = 20;

  @ParameterizedTest
  @CsvSource({
    "SICK_PRIMARY_KEEPS_ROLE, PRIMARY, '" + AvailabilityCheck.NO_SERVICE + "'",
    "HEARTBEATS_PROVE_HEALTH, REPLICA, '" + AvailabilityCheck.FALSE_VERDICT + "'"
  })
  @Tag("slow")
  void eachPropertyNeedsItsSafeguard(PlantedBug bug, Target target, String violation) {
    Sickness sickness = new Sickness(Kind.BLACK_HOLE, target);
    bug.assertCaught(
        violation, SEARCHED_SEEDS, seed -> SickWorld.run(seed, sickness, false).violation());
  }

  @Test
  @Tag("slow")
  void everySicknessHolds() {
    FixedSeeds.assertHold(Sickness.all().size(), seed -> SimMain.sick(seed, seed, List.of()));
  }
}
