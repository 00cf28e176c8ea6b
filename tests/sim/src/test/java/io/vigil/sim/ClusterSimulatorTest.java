package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.PlantedBug;
import io.vigil.core.base.Rng;
import io.vigil.sim.ClusterFaults.Fault;
import io.vigil.sim.ClusterFaults.Kind;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster bears every fault plan, and the simulator finds a vote that was not saved. */
@Tag("extended")
final class ClusterSimulatorTest {
  @Test
  void theFirstSeedHolds() {
    SimMain.Summary<ClusterTotals> summary = SimMain.clusters(1, 1, false, false);
    assertThat(summary.failures()).as(summary.toString()).isEmpty();
  }

  @Test
  @Tag("slow")
  void everySeedHoldsAndEveryKindOfEventOccurs() {
    FixedSeeds.assertHold(10, seed -> SimMain.clusters(seed, seed, false, false));
  }

  @Test
  @Tag("slow")
  void aSeedLeavesTheSameTraceTwice() {
    Outcome<ClusterTotals> first = new ClusterWorld(5, false).run();
    Outcome<ClusterTotals> second = new ClusterWorld(5, false).run();
    assertThat(second.traceHash()).isEqualTo(first.traceHash());
    assertThat(second.events()).isEqualTo(first.events());
  }

  /** Its old primary is its replica by then: each would wait for the other. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  @Tag("slow")
  void aPrimaryThatForgotItsPromotionLeadsAgain(long seed) {
    Fault fault = new Fault(Kind.FORGET_PROMOTION, 5_000, 1_000, seed);
    Outcome<ClusterTotals> outcome =
        new ClusterWorld(seed, false, PlantedBug.NONE, new ClusterFaults(List.of(fault))).run();
    assertThat(outcome.violation()).isNull();
  }

  /** It knows from its file who there is, and nobody is suspected yet. */
  @Test
  void aPrimaryThatStartsWithoutItsClusterTakesNoWrites() {
    Fault[] restartWhilePartitioned = {
      new Fault(Kind.PART_PRIMARY, 1_000, 15_000, 0), new Fault(Kind.KILL_ANY, 1_100, 5_000, 0)
    };
    assertFoundOnlyWith(
        PlantedBug.CLUSTER_UNHEARD_NODES_COUNTED,
        "after it lost its cluster",
        restartWhilePartitioned);
  }

  /** Some seed must show the violation with the bug, and that seed none without it. */
  private static void assertFoundOnlyWith(PlantedBug bug, String expected, Fault... faults) {
    ClusterFaults plan = new ClusterFaults(List.of(faults));
    for (long seed = 1; seed <= 30; seed++) {
      String violation = new ClusterWorld(seed, false, bug, plan).run().violation();
      if (violation != null) {
        System.out.println(bug + " found by seed " + seed + ": " + violation);
        assertThat(violation).containsPattern(expected);
        assertThat(new ClusterWorld(seed, false, PlantedBug.NONE, plan).run().violation()).isNull();
        return;
      }
    }
    throw new AssertionError("no seed finds " + bug);
  }

  @Test
  @Tag("slow")
  void aVoteThatIsSentBeforeItIsSavedIsFound() {
    long seed = seedThatFinds(PlantedBug.CLUSTER_VOTE_NOT_SAVED, 1, 15);
    assertThat(seed).isPositive();
    assertThat(seedThatFinds(PlantedBug.NONE, seed, seed + 1)).isZero();
  }

  /** The first seed in which a voter votes twice; 0 for none. */
  private static long seedThatFinds(PlantedBug bug, long first, long last) {
    for (long seed = first; seed <= last; seed++) {
      Rng rng = Rng.stream(seed, "split votes");
      List<Fault> faults =
          List.of(
              new Fault(Kind.SPLIT_VOTE, 1_000, 500, rng.nextLong(1_000)),
              new Fault(Kind.SPLIT_VOTE, 15_000, 500, rng.nextLong(1_000)));
      Outcome<ClusterTotals> outcome =
          new ClusterWorld(seed, false, bug, new ClusterFaults(faults)).run();
      if (outcome.violation() != null) {
        assertThat(outcome.violation()).contains("and had voted for");
        return seed;
      }
    }
    return 0;
  }
}
