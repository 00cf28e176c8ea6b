package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.sim.Deployment.Storage;
import io.vigil.sim.LivenessPlan.Outage;
import io.vigil.sim.LivenessPlan.Slow;
import io.vigil.sim.StrongPlan.Mode;
import io.vigil.sim.history.History;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Self-managed groups pass the simulator's checks, and each control fails them. */
final class GroupSimulatorTest {
  private static final int SEARCHED_SEEDS = 100;

  @Test
  void theFirstSeedsHold() {
    var summary = SimMain.selfManaged(1, 3, List.of());
    assertThat(summary.failures()).as(summary.toString()).isEmpty();
  }

  @Test
  @Tag("slow")
  void everySeedHoldsAndEveryFaultOccurs() {
    FixedSeeds.assertHold(60, seed -> SimMain.selfManaged(seed, seed, List.of()));
  }

  @Test
  void aSeedReplaysIdentically() {
    StrongPlan plan = plan(3, Mode.STRONG, FaultScript.MOVED_NODES.steps);
    assertThat(new StrongWorld(1, plan, false).run().traceHash())
        .isEqualTo(new StrongWorld(1, plan, false).run().traceHash());
  }

  @Test
  @Tag("slow")
  void aTtlThatEndsEarlyIsRejected() {
    StrongPlan plan = plan(3, Mode.STRONG, FaultScript.ISOLATED_PRIMARY.steps);
    assertCaught(new PlantedBug("OWN_CLOCK_TRUSTED"), ExpiryCheck.EARLY, plan);
  }

  @Test
  @Tag("slow")
  void aBlindResendIsRejected() {
    StrongPlan plan = plan(3, Mode.STRONG, FaultScript.UNANSWERED_WRITES.steps);
    assertCaught(new PlantedBug("RELAY_RESENDS_BLINDLY"), SteadyWorkload.WRONG_REPLY, plan);
  }

  @Test
  @Tag("slow")
  void aGapInASubscriptionIsRejected() {
    StrongPlan plan = plan(3, Mode.STRONG, FaultScript.UNANSWERED_WRITES.steps);
    assertCaught(new PlantedBug("MESSAGES_NOT_REPLAYED"), MessageCheck.GAP, plan);
  }

  @Test
  @Tag("slow")
  void anElementForAClosedClientIsRejected() {
    // The round must last until the relay has closed its clients, and writes must go on.
    List<FaultStep> steps = new ArrayList<>(FaultScript.CUT_OFF_RELAY.steps);
    for (int i = 0; i < 8; i++) {
      steps.add(FaultStep.parse("LATER REWRITE_AOF PRIMARY"));
      steps.add(FaultStep.parse("SOON REWRITE_AOF PRIMARY"));
    }
    StrongPlan plan = plan(3, Mode.STRONG, steps);
    assertCaught(new PlantedBug("RELAY_LEASE_IGNORED"), SteadyWorkload.TAKEN, plan);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({
    "PRE_VOTE_SKIPPED, 3, CUT_OFF_REPLICA, " + LivenessWorld.DEPOSED,
    "VOTE_NOT_WITHHELD, 3, FLAPPING_REPLICA, " + LivenessWorld.DEPOSED,
    "PRIMARY_NEVER_STEPS_DOWN, 5, ONE_HUB, " + LivenessWorld.TOO_LATE,
    "DISPLACED_NODE_DIALS_VOTERS, 3, CLONES, " + Outsiders.DIALED,
    "SILENT_FOUNDERS_IGNORED, 3, LOST_MAJORITY, " + SingleGroupCheck.SECOND_GROUP
  })
  void eachRuleOfTheGroupIsNeeded(PlantedBug bug, int size, Outage outage, String violation) {
    LivenessPlan plan = new LivenessPlan(Topology.GROUP, true, size, 1_000, Slow.ALL, 0, 0, outage);
    bug.assertCaught(
        violation, SEARCHED_SEEDS, seed -> new LivenessWorld(seed, plan, false).run().violation());
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({
    "STRONG_MINORITY_COMMITS, ISOLATED_PRIMARY",
    "STRONG_DIRTY_READ, ISOLATED_PRIMARY",
    "STRONG_SHORT_LOG_IGNORED, SHORTENED_LOG"
  })
  void aHistoryThatIsNotLinearizableIsRejected(PlantedBug bug, FaultScript script) {
    StrongPlan plan = plan(3, Mode.STRONG, script.steps);
    assertCaught(bug, History.NOT_LINEARIZABLE, plan);
  }

  @Tag("slow")
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a partition delays a vote | 5 | FORMING | SYNC POWER_OFF_ALL ANY_SERVER 47, VOTE SPLIT RIGHT
          a newcomer's primary hands over | 3 | STRONG | SOON ADD_REPLICA LEFT, SYNCED PLANNED_FAILOVER LEFT
          a newcomer's primary steps down | 3 | STRONG | SOON CUT_FROM_PRIMARY LEFT, NEXT_EVENT ADD_REPLICA ACTOR, NEXT_EVENT LOSE_DISK RIGHT 47, NEXT_EVENT SPLIT RIGHT 894
          """)
  void aSequenceThatOnceFailedHolds(String name, int size, Mode mode, String steps) {
    StrongPlan plan = plan(size, mode, Stream.of(steps.split(", ")).map(FaultStep::parse).toList());
    for (long seed = 1; seed <= 10; seed++) {
      assertThat(new StrongWorld(seed, plan, false).run().violation()).as("seed %d", seed).isNull();
    }
  }

  @Tag("slow")
  @ParameterizedTest(name = "{0}")
  @CsvSource({"a drain on a starved machine, SHUTDOWN, 0, 150"})
  void anOutageThatOnceFailedHolds(String name, Outage outage, long fsyncMs, long lagMs) {
    LivenessPlan plan =
        new LivenessPlan(Topology.GROUP, true, 3, 2_000, Slow.ALL, fsyncMs, lagMs, outage);
    for (long seed = 1; seed <= 10; seed++) {
      assertThat(new LivenessWorld(seed, plan, false).run().violation())
          .as("seed %d", seed)
          .isNull();
    }
  }

  private static void assertCaught(PlantedBug bug, String violation, StrongPlan plan) {
    bug.assertCaught(
        violation, SEARCHED_SEEDS, seed -> new StrongWorld(seed, plan, false).run().violation());
  }

  private static StrongPlan plan(int size, Mode mode, List<FaultStep> steps) {
    return new StrongPlan(Topology.GROUP, size, Storage.AOF_ALWAYS, mode, 500, List.of(steps));
  }
}
