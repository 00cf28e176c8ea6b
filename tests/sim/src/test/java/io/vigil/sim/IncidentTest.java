package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.sim.Deployment.Safety;
import io.vigil.sim.Deployment.Storage;
import io.vigil.sim.SentinelGroup.Addressing;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Each incident keeps the guarantees, and breaks them when the mechanism behind them is removed.
 */
@Tag("extended")
final class IncidentTest {
  private static final int TIMINGS = 30;
  private static final List<Deployment> DEPLOYMENTS =
      List.of(
          new Deployment(2, Storage.NONE, Safety.LEASE_AND_ACK, Addressing.MIXED, 1_000),
          new Deployment(2, Storage.AOF, Safety.DEFAULT, Addressing.HOSTNAMES, 3_000),
          new Deployment(2, Storage.AOF_ALWAYS, Safety.ASYNCHRONOUS, Addressing.IP, 1_000),
          new Deployment(3, Storage.NONE, Safety.DEFAULT, Addressing.IP, 3_000),
          new Deployment(3, Storage.RDB, Safety.LEASE, Addressing.HOSTNAMES, 1_000),
          new Deployment(3, Storage.RDB, Safety.LEASE_AND_ACK, Addressing.IP, 3_000),
          new Deployment(3, Storage.AOF, Safety.LEASE_AND_ACK, Addressing.IP, 1_000));

  @ParameterizedTest
  @EnumSource
  void theGroupSurvives(Incident incident) {
    assertSurvives(incident, incident.ordinal() % DEPLOYMENTS.size());
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void otherDeploymentsSurvive(Incident incident) {
    assertSurvives(incident, (incident.ordinal() + 2) % DEPLOYMENTS.size());
    assertSurvives(incident, (incident.ordinal() + 4) % DEPLOYMENTS.size());
  }

  private static void assertSurvives(Incident incident, int deployment) {
    long seed = (long) incident.ordinal() * DEPLOYMENTS.size() + deployment + 1;
    assertThat(violation(seed, DEPLOYMENTS.get(deployment), incident)).isNull();
  }

  /** The plan is fixed and the seeds vary only its timing, so no test depends on one seed. */
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          RESTART_NOT_CHECKED, QUICK_RESTART, 3, RDB, DEFAULT, acknowledged writes
          RESTART_NOT_CHECKED, QUICK_RESTART_FROM_OLD_FILES, 3, AOF, LEASE_AND_ACK, acknowledged writes
          RESTART_NOT_CHECKED, QUICK_RESTART_EMPTY, 2, NONE, DEFAULT, acknowledged writes
          UNSYNCED_PROMOTED, EMPTY_REPLICA_RETURNS_FIRST, 2, AOF_ALWAYS, DEFAULT, acknowledged writes
          UNSYNCED_PROMOTED, PRIMARY_DIES_DURING_FIRST_SYNC, 2, RDB, DEFAULT, acknowledged writes
          HANDOVER_NOT_FINISHED, SENTINEL_FAILOVER, 2, RDB, DEFAULT, instead of a disconnect
          HANDOVER_NOT_FINISHED, SERVER_FAILOVER, 3, AOF, DEFAULT, instead of a disconnect
          REPLICAS_NOT_FENCED, PRIMARY_RESUMES_DURING_PROMOTION, 3, RDB, LEASE_AND_ACK, acknowledged writes
          REPLICAS_NOT_FENCED, ONE_SENTINEL_LOSES_PRIMARY, 3, RDB, LEASE_AND_ACK, acknowledged writes
          NO_OP_WRITE_NOT_HELD, PRIMARY_PARTITIONED, 3, RDB, LEASE_AND_ACK, acknowledged writes
          GROUP_NOT_CHECKED, STRANGER_TAKES_REPLICA_ADDRESS, 2, RDB, DEFAULT, another group
          """)
  @Tag("slow")
  void aPlantedBugIsFound(
      PlantedBug bug,
      Incident incident,
      int servers,
      Storage storage,
      Safety safety,
      String symptom) {
    Deployment deployment = new Deployment(servers, storage, safety, Addressing.IP, 1_000);
    bug.assertCaught(symptom, TIMINGS, seed -> violation(seed, deployment, incident));
  }

  private static String violation(long seed, Deployment deployment, Incident incident) {
    Scenario scenario = new Scenario(seed);
    return new IncidentWorld(scenario, deployment, List.of(incident)).run().violation();
  }
}
