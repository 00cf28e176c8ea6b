package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** CLUSTER REPLICATE NO ONE and SETSLOT TIMEOUT. */
class ValkeyClusterOptionsTest {
  @ParameterizedTest
  @ValueSource(strings = {"async", "strong"})
  void detachedReplicaBecomesAnEmptyPrimary(String mode) {
    Scenario scenario = new Scenario(1);
    ClusterDeployment cluster =
        new ClusterDeployment(
            scenario, 2, "appendonly yes\nappendfsync always\nvigil-consistency " + mode + "\n");
    SimMachine primary = cluster.primary();
    SimMachine replica = cluster.replicas().getFirst();
    scenario.await("a write", 30_000, () -> primary.call("SET", "b", "value").equals("OK"));
    scenario.await("replication", 30_000, () -> replica.call("DBSIZE").equals("1"));

    primary.require("CLUSTER", "REPLICATE", "NO", "ONE");
    replica.require("CLUSTER", "REPLICATE", "NO", "ONE");

    String id = ClusterDeployment.view(replica).id();
    scenario.await(
        "gossip",
        30_000,
        () ->
            primary
                .call("CLUSTER", "NODES")
                .lines()
                .anyMatch(line -> line.startsWith(id) && line.contains("master")));
    assertThat(replica.call("DBSIZE")).isEqualTo("0");
    assertThat(replica.call("GET", "b")).contains("MOVED");
    assertThat(primary.call("GETSET", "b", "later")).isEqualTo("value");
    primary.require("CLUSTER", "SETSLOT", "1", "STABLE", "TIMEOUT", "100");
    assertThat(primary.call("CLUSTER", "SETSLOT", "1", "STABLE", "TIMEOUT", "-1"))
        .contains("timeout is negative");
  }
}
