package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ClusterLinksTest {
  @Test
  void createTimeStaysWhenTheClocksDriftApart() {
    SimMachine node = new ClusterDeployment(new Scenario(1), 1).primary();
    String links = node.call("CLUSTER", "LINKS");
    assertThat(links).contains("create-time");

    node.jumpClock(1);

    assertThat(node.call("CLUSTER", "LINKS")).isEqualTo(links);
  }
}
