package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.sim.FaultPlan.Fault;
import io.vigil.sim.FaultPlan.Kind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Several administrators, or one who is impatient, order failovers of different Sentinels at almost
 * the same time. Such failovers need no votes, so nothing but the epochs keeps them apart.
 */
@Tag("extended")
final class OrderedFailoversTest {
  @Test
  @Tag("slow")
  void ordersThatMeetLeaveOnePrimaryThatServes() {
    int seeds = 8;
    long failovers = 0;
    for (int seed = 1; seed <= seeds; seed++) {
      FaultPlan plan = new FaultPlan(new Fault(Kind.FAILOVERS_ORDERED, 20_000, 0, seed));
      Outcome<GroupTotals> outcome = new World(seed, false, plan).run();
      assertThat(outcome.violation()).as("seed " + seed).isNull();
      assertThat(outcome.totals().longestSilenceMs).as("seed " + seed).isLessThan(4_000);
      failovers += outcome.totals().failovers;
    }
    assertThat(failovers).isGreaterThan(seeds);
  }
}
