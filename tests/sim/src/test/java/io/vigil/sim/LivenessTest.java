package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.sim.LivenessPlan.Outage;
import io.vigil.sim.LivenessPlan.Slow;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A connected, healthy majority serves in time, and does not with a safeguard switched off. */
@Tag("extended")
final class LivenessTest {
  @Test
  @Tag("slow")
  void everySeedHoldsAndEveryOutageOccurs() {
    FixedSeeds.assertHold(50, seed -> SimMain.liveness(seed, seed, List.of()));
  }

  @ParameterizedTest
  @CsvSource({"SENTINEL, LEAVING_VOTERS", "CLUSTER, LEAVING_VOTERS", "SENTINEL, EDITED_FILE"})
  void anElectedNodeThatIsSetToAsyncKeepsItsGroupStrong(Topology topology, Outage outage) {
    assertFailsOnlyWith(
        new PlantedBug("LEAVING_VOTER_ENDS_STRONG_MODE"),
        new LivenessPlan(topology, true, 3, 1_000, Slow.ALL, 0, 0, outage),
        LivenessWorld.ENDED_STRONG_MODE);
  }

  @Test
  void dataNodesElectOnSlowDisks() {
    assertFailsOnlyWith(
        new PlantedBug("ELECTION_TIMEOUTS_FIXED"),
        new LivenessPlan(
            Topology.SENTINEL, true, 3, 10_000, Slow.DATA_NODES, 2_000, 0, Outage.CRASH),
        LivenessWorld.TOO_LATE);
  }

  @Test
  void aClusterElectsOnSlowDisks() {
    assertFailsOnlyWith(
        new PlantedBug("ELECTION_TIMEOUTS_FIXED"),
        new LivenessPlan(Topology.CLUSTER, false, 3, 1_000, Slow.ALL, 600, 0, Outage.CRASH),
        LivenessWorld.TOO_LATE);
  }

  @Test
  void clusterReplicasTakeTurnsOnDisksThatHaveJustBecomeSlow() {
    LivenessPlan plan =
        new LivenessPlan(Topology.CLUSTER, true, 3, 5_000, Slow.ALL, 242, 0, Outage.CRASH);
    assertThat(new LivenessWorld(255, plan, false).run().violation()).isNull();
  }

  @ParameterizedTest
  @CsvSource({"426, 2000, 358, FREEZE", "2705, 5000, 984, CRASH"})
  void aNewPrimaryOnASlowDiskRepliesToPingsInTime(
      long seed, long timeoutMs, long fsyncMs, Outage outage) {
    LivenessPlan plan =
        new LivenessPlan(
            Topology.SENTINEL, false, 3, timeoutMs, Slow.DATA_NODES, fsyncMs, 0, outage);
    assertThat(new LivenessWorld(seed, plan, false).run().violation()).isNull();
  }

  @Test
  void aCandidateKeepsItsMajorityDespiteARivalInTheSameEpoch() {
    LivenessPlan plan =
        new LivenessPlan(Topology.CLUSTER, true, 5, 5_000, Slow.ALL, 634, 0, Outage.EDITED_FILE);
    assertThat(new LivenessWorld(1894, plan, false).run().violation()).isNull();
  }

  @Test
  void silentLinksAreRedialed() {
    assertFailsOnlyWith(
        new PlantedBug("SILENT_LINK_NOT_REDIALLED"),
        new LivenessPlan(
            Topology.SENTINEL,
            true,
            3,
            LivenessPlan.LONG_TIMEOUT_MS,
            Slow.ALL,
            0,
            0,
            Outage.HEALED_PARTITION),
        LivenessWorld.TOO_LATE);
  }

  /** All nodes suspect each other by then, which must not add up to a failure. */
  @Test
  void aHealedClusterDeclaresNoHealthyPrimaryFailed() {
    LivenessPlan plan =
        new LivenessPlan(
            Topology.CLUSTER, false, 3, 2_000, Slow.ALL, 0, 0, Outage.HEALED_PARTITION);
    assertThat(new LivenessWorld(781, plan, false).run().violation()).isNull();
  }

  @Test
  @Tag("slow")
  void aLateOrderFromASentinelDoesNotUndoAnElection() {
    LivenessPlan plan =
        new LivenessPlan(
            Topology.SENTINEL, true, 3, 5_000, Slow.DATA_NODES, 641, 430, Outage.EDITED_FILE);
    assertThat(new LivenessWorld(1532, plan, false).run().violation()).isNull();
  }

  @ParameterizedTest
  @EnumSource(names = {"SENTINEL", "CLUSTER"})
  void aCleanFailoverEndsSoonAfterTheTimeout(Topology topology) {
    LivenessPlan plan = new LivenessPlan(topology, true, 3, 1_000, Slow.ALL, 0, 0, Outage.CRASH);
    LivenessWorld world = new LivenessWorld(1, plan, false);
    assertThat(world.run().violation()).isNull();
    assertThat(world.recoveryMs()).isLessThan(plan.timeoutMs() + 1_000);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void aFrozenClusterPrimaryIsReplacedSoonAfterALongNodeTimeout(long seed) {
    LivenessPlan plan =
        new LivenessPlan(Topology.CLUSTER, false, 3, 15_000, Slow.ALL, 0, 0, Outage.FREEZE);
    assertThat(new LivenessWorld(seed, plan, false).run().violation()).isNull();
  }

  private static void assertFailsOnlyWith(PlantedBug bug, LivenessPlan plan, String violation) {
    bug.assertCaught(violation, 10, seed -> new LivenessWorld(seed, plan, false).run().violation());
  }
}
