package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Cluster options and corrections that come from Valkey. */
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

  @ParameterizedTest
  @ValueSource(ints = {5_000, 20_000})
  void manualFailoverWaitsForASlowPrimaryUntilItsTimeout(int timeoutMs) {
    Scenario scenario = new Scenario(1);
    ClusterDeployment cluster = new ClusterDeployment(scenario, 1);
    cluster.nodes().forEach(node -> node.require("CONFIG", "SET", "cluster-node-timeout", "30000"));
    SimMachine primary = cluster.primary();
    SimMachine replica = cluster.replicas().getFirst();
    scenario.await("a write", 30_000, () -> primary.call("SET", "b", "value").equals("OK"));
    replica.require("CONFIG", "SET", "cluster-manual-failover-timeout", "" + timeoutMs);
    primary.pause(8_000);
    replica.require("CLUSTER", "FAILOVER");
    assertThat(scenario.runUntil(20_000, replica::isPrimary)).isEqualTo(timeoutMs > 8_000);
    assertThat(cluster.primary().call("GET", "b")).isEqualTo("value");
  }

  @Test
  void primaryWithoutSlotsDoesNotCountTowardsAFailure() {
    Scenario scenario = new Scenario(1);
    ClusterDeployment cluster = new ClusterDeployment(scenario, 1);
    SimMachine empty = cluster.replicas().getFirst();
    empty.require("CLUSTER", "REPLICATE", "NO", "ONE");
    SimMachine voter = cluster.voters().getFirst();
    scenario.partition(List.of(cluster.primary()), List.of(empty, voter), 10_000);
    scenario.run(8_000);
    assertThat(voter.call("CLUSTER", "INFO")).contains("cluster_state:ok", "slots_pfail:5461");
  }
}
