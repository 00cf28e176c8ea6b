package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.PlantedBug;
import io.vigil.sim.Deployment.Storage;
import io.vigil.sim.StrongPlan.Mode;
import io.vigil.sim.history.History;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Strong mode passes the simulator's oracles, and each of its controls fails them. */
@Tag("extended")
final class StrongSimulatorTest {
  /** Every control fails for at least about one seed in six. */
  private static final int SEARCHED_SEEDS = 100;

  @Test
  void theFirstSeedsHold() {
    var summary = SimMain.strong(1, 4, List.of());
    assertThat(summary.failures()).as(summary.toString()).isEmpty();
  }

  @Test
  @Tag("slow")
  void everySeedHoldsAndEveryFaultOccurs() {
    FixedSeeds.assertHold(100, seed -> SimMain.strong(seed, seed, List.of()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSeedReplaysIdentically(boolean cluster) {
    StrongPlan plan = plan(cluster, Storage.AOF_ALWAYS, FaultScript.POWER_CUT_IN_FAILOVER.steps);
    assertThat(run(1, plan, PlantedBug.NONE).traceHash())
        .isEqualTo(run(1, plan, PlantedBug.NONE).traceHash());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void asynchronousReplicationIsRejected(boolean cluster) {
    StrongPlan plan = plan(cluster, Storage.AOF_ALWAYS, FaultScript.ISOLATED_PRIMARY.steps);
    long seed = firstRejectedSeed(plan.in(Mode.ASYNC), PlantedBug.NONE);
    assertThat(run(seed, plan, PlantedBug.NONE).violation()).isNull();
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = "(STRONG|AOF)_.*")
  @Tag("slow")
  void aPlantedBugIsRejected(PlantedBug bug) {
    Storage storage =
        bug == PlantedBug.STRONG_LOST_STATE_IGNORED ? Storage.AOF : Storage.AOF_ALWAYS;
    StrongPlan plan =
        plan(bug == PlantedBug.STRONG_SLOTS_NOT_CHECKED, storage, scriptFor(bug).steps);
    assertThat(run(firstRejectedSeed(plan, bug), plan, PlantedBug.NONE).violation()).isNull();
  }

  private static FaultScript scriptFor(PlantedBug bug) {
    return switch (bug) {
      case STRONG_MINORITY_COMMITS, STRONG_DIRTY_READ -> FaultScript.ISOLATED_PRIMARY;
      case STRONG_MINORITY_ELECTS -> FaultScript.LAGGING_MINORITY;
      case STRONG_STALE_NODE_ELECTED -> FaultScript.LAGGING_CANDIDATE;
      case STRONG_VOTER_NOT_FENCED -> FaultScript.HIDDEN_PRIMARY;
      case STRONG_VOTE_NOT_SAVED -> FaultScript.FORGOTTEN_VOTE;
      case STRONG_LOST_STATE_IGNORED -> FaultScript.FORGOTTEN_WRITES;
      case STRONG_ACKNOWLEDGED_BEFORE_FSYNC -> FaultScript.UNFINISHED_REWRITE;
      case STRONG_UNSYNCED_PRIMARY_COUNTED -> FaultScript.UNSYNCED_PRIMARY;
      case STRONG_READ_WITHOUT_LEASE -> FaultScript.ISOLATED_READERS;
      case STRONG_LEASE_NOT_AWAITED -> FaultScript.FRESH_LEASE;
      case STRONG_SLOTS_NOT_CHECKED -> FaultScript.UNHEARD_CLAIM;
      case STRONG_SHORT_LOG_IGNORED -> FaultScript.SHORTENED_LOG;
      case AOF_CHECKSUMS_IGNORED -> FaultScript.CHANGED_VALUE;
      default -> throw new AssertionError("No script shows " + bug);
    };
  }

  @Tag("slow")
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          an empty primary is demoted | SOON POWER_OFF PRIMARY 20, NOW LOSE_DISK PRIMARY 20, ELECTION CUT_FROM_PRIMARY CANDIDATE
          a disk is lost while a newcomer replaces a silent voter | SOON ADD_REPLICA LEFT, NEW_VOTERS ISOLATE PRIMARY, NOW CUT_FROM_MANAGERS RIGHT, ELECTION REWRITE_AOF LEFT, SYNC LOSE_DISK RIGHT
          a Sentinel is replaced during a partition | SOON SPLIT PRIMARY, NEXT_EVENT LOSE_DISK ACTOR 70, SYNC REWRITE_AOF LEFT
          """)
  void aSequenceThatOnceFailedHolds(String name, String steps) {
    StrongPlan plan =
        plan(
            false, Storage.AOF_ALWAYS, Stream.of(steps.split(", ")).map(FaultStep::parse).toList());
    for (long seed = 1; seed <= 10; seed++) {
      assertThat(run(seed, plan, PlantedBug.NONE).violation()).as("seed %d", seed).isNull();
    }
  }

  private static long firstRejectedSeed(StrongPlan plan, PlantedBug bug) {
    return LongStream.rangeClosed(1, SEARCHED_SEEDS)
        .filter(
            seed ->
                String.valueOf(run(seed, plan, bug).violation())
                    .startsWith(History.NOT_LINEARIZABLE))
        .findFirst()
        .orElseThrow(() -> new AssertionError("Every history was accepted: " + plan));
  }

  private static StrongPlan plan(boolean cluster, Storage storage, List<FaultStep> steps) {
    Topology topology = cluster ? Topology.CLUSTER : Topology.SENTINEL;
    return new StrongPlan(topology, 3, storage, Mode.STRONG, 500, List.of(steps));
  }

  private static Outcome<StrongTotals> run(long seed, StrongPlan plan, PlantedBug bug) {
    return new StrongWorld(seed, plan, bug, false).run();
  }
}
