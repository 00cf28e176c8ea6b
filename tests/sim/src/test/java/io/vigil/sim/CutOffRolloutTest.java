package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A rollout that installs a rejecting firewall on each node before it restarts that node. */
class CutOffRolloutTest {
  private final Scenario scenario = new Scenario(1);

  /** To the node, a firewall that resets its connections looks like a crash of the others. */
  @Test
  void closedConnectionsDoNotShowThatTheOthersHaveStopped() {
    OneLineGroup group = OneLineGroup.start(scenario, 3, "vigil-group-durability memory");
    SimMachine node = group.awaitWhole().primary();
    node.require("SET", "key", "value");
    scenario.run(500);
    group.others(node).forEach(SimMachine::kill);
    node.terminate();
    scenario.await("its end", 30_000, () -> !node.isAlive());
    assertThat(scenario.runUntil(10_000, node.start()::hasStarted)).isFalse();
    group.others(node).getFirst().start();
    scenario.await("a cold start", 10_000, node::hasStarted);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void stopsBeforeTheLastCopy(int placeOfPrimary) {
    OneLineGroup group = OneLineGroup.start(scenario, 3, "vigil-group-durability memory");
    SimMachine primary = group.awaitWhole().primary();
    primary.require("SET", "key", "value");
    scenario.run(500);
    List<SimMachine> order = new ArrayList<>(group.others(primary));
    order.add(placeOfPrimary, primary);
    for (SimMachine node : order) {
      List<String> others = group.others(node).stream().map(SimMachine::id).toList();
      var ways = SimNetwork.ways(node.id(), others, true, true);
      ways.forEach(scenario.network::cut); // An open connection ignores ICMP errors.
      node.terminate();
      scenario.await("its end", 30_000, () -> !node.isAlive());
      ways.forEach(scenario.network::mend);
      scenario.network.failNewConnections(ways, SimNetwork.DialFailure.REFUSED);
      if (!scenario.runUntil(10_000, node.start()::hasStarted)) {
        break;
      }
    }
    scenario.network.heal();
    assertThat(group.awaitWhole().primary().call("GET", "key")).isEqualTo("value");
    assertThat(order.getFirst().disk().paths()).noneMatch(path -> path.endsWith(".last-holder"));
  }
}
