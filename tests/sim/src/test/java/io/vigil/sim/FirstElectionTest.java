package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.sim.FaultPlan.Fault;
import io.vigil.sim.FaultPlan.Kind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A Sentinel asks its replicas for INFO every ten seconds, and a primary dies at any moment. */
@Tag("slow")
final class FirstElectionTest {
  @Test
  void theFirstLeaderKnowsWhomToPromote() {
    for (long atMs = 25_000; atMs < 35_000; atMs += 1_000) {
      FaultPlan plan = new FaultPlan(new Fault(Kind.CRASH_PRIMARY, atMs, 5_000, 0));
      Outcome<GroupTotals> outcome = new World(atMs, false, plan).run();
      assertThat(outcome.violation()).isNull();
      assertThat(outcome.totals().failovers).as("failovers").isPositive();
      assertThat(outcome.totals().vainElections).as("in vain, killed at " + atMs).isZero();
    }
  }
}
