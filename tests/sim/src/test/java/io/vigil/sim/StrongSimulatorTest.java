package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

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
    assertThat(run(1, plan).traceHash()).isEqualTo(run(1, plan).traceHash());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void asynchronousReplicationIsRejected(boolean cluster) {
    StrongPlan plan = plan(cluster, Storage.AOF_ALWAYS, FaultScript.ISOLATED_PRIMARY.steps);
    long seed = firstRejectedSeed(plan.in(Mode.ASYNC));
    assertThat(run(seed, plan).violation()).isNull();
  }

  @ParameterizedTest
  @CsvSource({
    "STRONG_MINORITY_COMMITS, ISOLATED_PRIMARY, AOF_ALWAYS, false",
    "STRONG_DIRTY_READ, ISOLATED_PRIMARY, AOF_ALWAYS, false",
    "STRONG_MINORITY_ELECTS, LAGGING_MINORITY, AOF_ALWAYS, false",
    "STRONG_STALE_NODE_ELECTED, LAGGING_CANDIDATE, AOF_ALWAYS, false",
    "STRONG_VOTER_NOT_FENCED, HIDDEN_PRIMARY, AOF_ALWAYS, false",
    "STRONG_VOTE_NOT_SAVED, FORGOTTEN_VOTE, AOF_ALWAYS, false",
    "STRONG_LOST_STATE_IGNORED, FORGOTTEN_WRITES, AOF, false",
    "STRONG_ACKNOWLEDGED_BEFORE_FSYNC, UNFINISHED_REWRITE, AOF_ALWAYS, false",
    "STRONG_UNSYNCED_PRIMARY_COUNTED, UNSYNCED_PRIMARY, AOF_ALWAYS, false",
    "STRONG_READ_WITHOUT_LEASE, ISOLATED_READERS, AOF_ALWAYS, false",
    "STRONG_LEASE_NOT_AWAITED, FRESH_LEASE, AOF_ALWAYS, false",
    "STRONG_SLOTS_NOT_CHECKED, UNHEARD_CLAIM, AOF_ALWAYS, true",
    "STRONG_SHORT_LOG_IGNORED, SHORTENED_LOG, AOF_ALWAYS, false",
    "AOF_CHECKSUMS_IGNORED, CHANGED_VALUE, AOF_ALWAYS, false"
  })
  @Tag("slow")
  void aPlantedBugIsRejected(PlantedBug bug, FaultScript script, Storage storage, boolean cluster) {
    StrongPlan plan = plan(cluster, storage, script.steps);
    bug.assertCaught(
        "^" + History.NOT_LINEARIZABLE, SEARCHED_SEEDS, seed -> run(seed, plan).violation());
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
      assertThat(run(seed, plan).violation()).as("seed %d", seed).isNull();
    }
  }

  private static long firstRejectedSeed(StrongPlan plan) {
    return LongStream.rangeClosed(1, SEARCHED_SEEDS)
        .filter(
            seed ->
                String.valueOf(run(seed, plan).violation()).startsWith(History.NOT_LINEARIZABLE))
        .findFirst()
        .orElseThrow(() -> new AssertionError("Every history was accepted: " + plan));
  }

  private static StrongPlan plan(boolean cluster, Storage storage, List<FaultStep> steps) {
    Topology topology = cluster ? Topology.CLUSTER : Topology.SENTINEL;
    return new StrongPlan(topology, 3, storage, Mode.STRONG, 500, List.of(steps));
  }

  private static Outcome<StrongTotals> run(long seed, StrongPlan plan) {
    return new StrongWorld(seed, plan, false).run();
  }
}
