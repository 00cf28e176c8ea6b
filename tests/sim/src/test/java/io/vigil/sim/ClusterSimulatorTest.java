package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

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
        new ClusterWorld(seed, false, new ClusterFaults(List.of(fault))).run();
    assertThat(outcome.violation()).isNull();
  }

  /** It knows from its file who there is, and nobody is suspected yet. */
  @Test
  @Tag("slow")
  void aPrimaryThatStartsWithoutItsClusterTakesNoWrites() {
    List<Fault> restartWhilePartitioned =
        List.of(
            new Fault(Kind.PART_PRIMARY, 1_000, 15_000, 0),
            new Fault(Kind.KILL_ANY, 1_100, 5_000, 0));
    new PlantedBug("CLUSTER_UNHEARD_NODES_COUNTED")
        .assertCaught(
            "after it lost its cluster", 30, seed -> violation(seed, restartWhilePartitioned));
  }

  private static String violation(long seed, List<Fault> faults) {
    return new ClusterWorld(seed, false, new ClusterFaults(faults)).run().violation();
  }

  @Test
  @Tag("slow")
  void aVoteThatIsSentBeforeItIsSavedIsFound() {
    new PlantedBug("CLUSTER_VOTE_NOT_SAVED")
        .assertCaught("and had voted for", 15, seed -> violation(seed, splitVotes(seed)));
  }

  private static List<Fault> splitVotes(long seed) {
    Rng rng = Rng.stream(seed, "split votes");
    return List.of(
        new Fault(Kind.SPLIT_VOTE, 1_000, 500, rng.nextLong(1_000)),
        new Fault(Kind.SPLIT_VOTE, 15_000, 500, rng.nextLong(1_000)));
  }
}
