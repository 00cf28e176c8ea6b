package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class HandOverDiscoveryTest {
  @Test
  void sentinelMastersNamesTheNewPrimaryWhileReplicasAreStillReconfigured() {
    Scenario scenario = new Scenario(1);
    SentinelGroup group = SentinelGroup.start(scenario, 3, "", "");
    SimMachine successor = group.server(1);
    group.server(2).call("CONFIG", "SET", "replica-priority", "0");
    scenario.run(11_000);
    scenario.partition(List.of(successor), List.of(group.server(2)), 10_000);

    assertThat(group.sentinel(0).call("SENTINEL", "FAILOVER", "mymaster")).isEqualTo("OK");
    scenario.run(2_000);

    assertThat(group.sentinel(0).call("SENTINEL", "MASTERS"))
        .contains("failover_in_progress", successor.address(), successor.info("run_id"))
        .doesNotContain(group.server(0).address());
  }
}
