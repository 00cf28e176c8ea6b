package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.sim.ClusterIncidents.Kind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A cluster keeps its data through each incident, and the simulator notices when it does not. */
@Tag("extended")
final class ClusterIncidentTest {
  private static String violation(long seed, Kind... kinds) {
    return new ClusterIncidentWorld(seed, false, kinds).run().violation();
  }

  @ParameterizedTest
  @EnumSource(Kind.class)
  void anIncidentAfterAPlannedFailoverLosesNothing(Kind kind) {
    assertThat(violation(kind.ordinal(), Kind.PLANNED_FAILOVER, kind)).isNull();
  }

  @Test
  @Tag("slow")
  void randomSequencesOfIncidentsLoseNothing() {
    for (long seed = 1; seed <= 30; seed++) {
      assertThat(violation(seed)).as("seed %d", seed).isNull();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "CLUSTER_RESTART_NOT_CHECKED, RESTART_WITH_OLD_DATA, write is lost",
    "CLUSTER_UNSYNCED_REPLICA_PROMOTED, CRASH_BEFORE_SYNC, write is lost",
    "CLUSTER_BLOCKED_CLIENTS_NOT_REDIRECTED, PLANNED_FAILOVER, UNBLOCKED",
    "CLUSTER_REPLICAS_NOT_FENCED, FORCED_FAILOVER, write is lost",
    "CLUSTER_OPEN_SLOTS_FORGOTTEN, FAILOVER_IN_RESHARD, key is hidden",
    "CLUSTER_ADDRESSES_NOT_PROBED, MOVE_ALL, does not heal",
    "CLUSTER_SYNC_SOURCE_NOT_VERIFIED, REUSE_ADDRESS, write is lost|other cluster was changed"
  })
  @Tag("slow")
  void aMissingSafeguardIsFound(PlantedBug bug, Kind kind, String symptom) {
    bug.assertCaught(symptom, 30, seed -> violation(seed, kind));
  }
}
