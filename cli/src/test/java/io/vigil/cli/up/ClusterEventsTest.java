package io.vigil.cli.up;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterEventsTest {
  private final ClusterEvents events = new ClusterEvents(Map.of("aa", 7000, "bb", 7001));

  private String said(String logged) {
    return events.describe("12:M 24 Dec 2026 07:54:44.133 * " + logged);
  }

  @Test
  void whatAllNodesFindOutIsSaidOnce() {
    assertThat(said("Marking node aa as failing (quorum reached)."))
        .isEqualTo("node 7000 is marked as failed by a majority of primaries");
    assertThat(said("FAIL message received from bb about aa")).isNull();
    assertThat(said("Cluster state changed: fail")).isEqualTo("the cluster has uncovered slots");
    assertThat(said("Cluster state changed: fail")).isNull();
    assertThat(said("Cluster state changed: ok")).isEqualTo("the cluster serves all slots again");
    assertThat(said("Clear FAIL state for node aa: replica is reachable again."))
        .isEqualTo("node 7000 is reachable again");
    assertThat(said("Clear FAIL state for node aa: replica is reachable again.")).isNull();
  }

  @Test
  void anElectionIsToldStepByStep() {
    assertThat(said("Starting a failover election for epoch 4."))
        .isEqualTo("requests votes in epoch 4");
    assertThat(said("Failover auth granted to bb for epoch 4"))
        .isEqualTo("votes for node 7001 in epoch 4");
    assertThat(said("Failover auth granted to cc (shard) for epoch 4"))
        .isEqualTo("votes for node cc in epoch 4");
    assertThat(said("Failover election won: I'm the new master.")).isEqualTo("is a primary now");
    assertThat(said("Ready to accept connections")).isNull();
  }
}
