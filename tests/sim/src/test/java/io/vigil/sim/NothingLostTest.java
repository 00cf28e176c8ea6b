package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.sim.FaultPlan.Fault;
import io.vigil.sim.FaultPlan.Kind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * No end of a primary costs a write that was acknowledged: neither with default settings, nor with
 * a lease and one acknowledgement.
 */
@Tag("extended")
final class NothingLostTest {
  @ParameterizedTest
  @EnumSource(names = {"CRASH_PRIMARY", "CUT_OFF_PRIMARY", "PART_PRIMARY", "STALL_PRIMARY"})
  void whateverEndsThePrimary(Kind kind) {
    check(kind, 1, true);
  }

  @ParameterizedTest
  @Tag("slow")
  @EnumSource(names = {"CRASH_PRIMARY", "CUT_OFF_PRIMARY", "PART_PRIMARY", "STALL_PRIMARY"})
  void withManyTimings(Kind kind) {
    check(kind, 4, true);
    check(kind, 2, false);
  }

  private static void check(Kind kind, int seeds, boolean byDefault) {
    long failovers = 0;
    for (int seed = 1; seed <= seeds; seed++) {
      Fault fault = new Fault(kind, 20_000 + seed * 137L, 6_000, seed);
      World world = new World(seed, false, new FaultPlan(fault)).losingNothing(byDefault);
      Outcome<GroupTotals> outcome = world.run();
      assertThat(outcome.violation()).as(kind + ", seed " + seed).isNull();
      assertThat(outcome.totals().lostWrites).as(kind + ", seed " + seed).isZero();
      failovers += outcome.totals().failovers;
    }
    assertThat(failovers).isGreaterThanOrEqualTo(seeds);
  }
}
