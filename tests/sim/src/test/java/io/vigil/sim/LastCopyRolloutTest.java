package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rollouts that would empty a group, and the deliberate stops and starts that resemble them. */
@Tag("extended")
class LastCopyRolloutTest {
  private final Scenario scenario = new Scenario(1);
  private OneLineGroup group;

  private void start(String level) {
    group = OneLineGroup.start(scenario, 3, "vigil-group-durability " + level);
    group.primary().require("SET", "key", "value");
    scenario.run(500);
  }

  private boolean stops(SimMachine node) {
    node.terminate();
    return scenario.runUntil(40_000, () -> !node.isAlive());
  }

  private boolean starts(SimMachine node) {
    return scenario.runUntil(25_000, node.start()::hasStarted);
  }

  /** Returns the node at which the rollout hangs, or null. */
  private SimMachine roll(List<SimMachine> nodes, Consumer<SimMachine> change) {
    for (SimMachine node : nodes) {
      if (!stops(node)) {
        return node;
      }
      change.accept(node);
      if (!starts(node)) {
        return node;
      }
    }
    return null;
  }

  private static void changePorts(SimMachine node) {
    node.config(node.config().replace("6379", "7000"));
  }

  private List<SimNetwork.Way> ways(SimMachine node) {
    return SimNetwork.ways(
        node.id(), group.others(node).stream().map(SimMachine::id).toList(), true, true);
  }

  private void powerOff(SimMachine node) {
    assertThat(stops(node)).isTrue();
    scenario.run(500);
    ways(node).forEach(scenario.network::cut);
  }

  private void assertKeyIsKept() {
    assertThat(group.awaitWhole().primary().call("GET", "key")).isEqualTo("value");
  }

  @Test
  void newPortsStopAtTheFirstNodeAndItsAdviceMovesTheGroup() {
    start("memory");
    SimMachine first = roll(group.nodes(), LastCopyRolloutTest::changePorts);
    assertThat(first).isSameAs(group.node(0));
    assertThat(first.startProblem()).contains("add the old addresses to vigil-group");

    String moved = first.config();
    String both = moved.replace("vigil-group ", OneLineGroup.line(3) + " ");
    assertThat(roll(group.nodes(), node -> node.config(both))).isNull();
    assertThat(roll(group.nodes(), node -> node.config(moved))).isNull();
    assertKeyIsKept();
  }

  @Test
  void aMovedMajorityStartsEmptyOnlyOnCommand() {
    start("memory");
    List<SimMachine> moved = group.others(group.primary());
    moved.forEach(node -> changePorts(node.kill()));
    moved.forEach(SimMachine::start);
    assertThat(scenario.runUntil(130_000, () -> moved.stream().anyMatch(SimMachine::hasStarted)))
        .isFalse();
    moved.getFirst().require("CONSISTENCY", "ACCEPT-LOSS");
    scenario.await("readiness", 20_000, moved.getFirst()::hasStarted);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "addresses",
        "names",
        "vigil-group-name other",
        "requirepass new",
        "masterauth wrong"
      })
  void noChangeOfTheFilesEndsTheLastCopy(String change) {
    start("memory");
    for (int i = 1; i <= 3; i++) {
      scenario.network.name("alias" + i + ".sim", "10.0.0." + i);
    }
    roll(
        group.nodes(),
        node -> {
          switch (change) {
            case "addresses" ->
                node.moveTo(node.id().replace("10.0.0", "10.0.1"))
                    .config(node.config().replaceAll("node(.)\\.sim", "10.0.1.$1"));
            case "names" -> node.config(node.config().replace("node", "alias"));
            default -> node.config(node.config() + change + "\n");
          }
        });
    assertThat(group.nodes())
        .anyMatch(node -> node.isAlive() && node.node().keyspace().size() == 1);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void newPortsStopAtTheFirstNodeOfAShard(int shard) {
    List<SimMachine> nodes =
        ShardedGroups.start(scenario, 2, "vigil-group-durability memory").shard(shard);
    assertThat(roll(nodes, LastCopyRolloutTest::changePorts)).isSameAs(nodes.getFirst());
  }

  @Test
  void theLastHolderWaitsForNewMachinesThatCannotReachIt() {
    start("memory");
    SimMachine last = roll(group.nodes(), node -> ways(node.wipe()).forEach(scenario.network::cut));
    assertThat(last).isSameAs(group.node(2));
    assertThat(last.log()).anyMatch(line -> line.contains("may have been replaced"));
    scenario.network.heal();
    scenario.await("its end", 30_000, () -> !last.isAlive());
    last.wipe().start();
    assertKeyIsKept();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theLastHolderWaitsForNewMachinesAtTheOldAddresses(boolean newPorts) {
    start("memory");
    SimMachine last =
        roll(
            group.nodes(),
            node -> {
              ways(node.wipe()).forEach(scenario.network::cut);
              scenario.run(15_000);
              ways(node).forEach(scenario.network::mend);
              if (newPorts) {
                changePorts(node);
              } else {
                scenario.network.failNewConnections(ways(node), SimNetwork.DialFailure.REFUSED);
              }
            });
    assertThat(last).isSameAs(group.node(2));
    assertThat(last.node().keyspace().size()).isEqualTo(1);

    scenario.network.heal();
    for (SimMachine node : group.others(last)) {
      node.kill().config(last.config()).start();
    }
    scenario.await("its end", 60_000, () -> !last.isAlive());
    last.wipe().start();
    assertKeyIsKept();
  }

  @Test
  void anEarlierOutageDoesNotHoldUpASlowStop() {
    start("memory");
    ways(group.node(1)).forEach(scenario.network::cut);
    scenario.run(15_000);
    scenario.network.heal();
    assertKeyIsKept();
    for (SimMachine node : group.nodes()) {
      scenario.run(20_000);
      assertThat(stops(node)).isTrue();
    }
  }

  @Test
  void aSlowRolloutOfARejectingFirewallStopsBeforeTheLastHolder() {
    start("memory");
    roll(
        group.nodes(),
        node -> {
          scenario.network.failNewConnections(ways(node), SimNetwork.DialFailure.REFUSED);
          scenario.run(30_000);
        });
    assertThat(group.node(1).startProblem()).contains("the only copy");
    assertThat(roll(group.nodes(), node -> {})).as("a second attempt").isSameAs(group.node(1));
    scenario.network.heal();
    assertKeyIsKept();
  }

  @ParameterizedTest
  @CsvSource({"012, 0", "102, 3000", "120, 20000", "210, 3000"})
  void aStoppedGroupStartsOnNewPortsInAnyOrder(String order, long pauseMs) {
    start("memory");
    for (SimMachine node : group.nodes()) {
      scenario.run(pauseMs);
      assertThat(stops(node)).isTrue();
      changePorts(node);
    }
    order.chars().forEach(index -> assertThat(starts(group.node(index - '0'))).isTrue());
    group.awaitWhole();
  }

  @Test
  void theLastNodeStartsFirstAlthoughAnotherHadCrashed() {
    start("memory");
    group.node(0).kill();
    scenario.run(5_000);
    assertThat(stops(group.node(1)) && stops(group.node(2))).isTrue();
    assertThat(starts(group.node(2))).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"memory, 1", "memory, 2", "always, 1", "always, 2"})
  void aNodeThatSawTheGroupStopStartsWhileTheOtherMachinesAreOff(String level, int first) {
    start(level);
    group.nodes().forEach(this::powerOff);
    assertThat(starts(group.node(first))).isTrue();
  }

  @Test
  void aContainerStartsWhileTheOtherNamesDoNotExist() {
    start("always");
    group.nodes().forEach(SimMachine::kill);
    scenario.network.removeName(OneLineGroup.host(1));
    scenario.network.removeName(OneLineGroup.host(2));
    assertThat(starts(group.node(0))).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"memory", "always"})
  void machinesAreCreatedOneAtATime(String level) {
    start(level);
    group.nodes().forEach(node -> ways(node.kill().wipe()).forEach(scenario.network::cut));
    for (SimMachine node : group.nodes()) {
      ways(node).forEach(scenario.network::mend);
      assertThat(starts(node)).isTrue();
      assertThat(node.telemetry().readiness().problem() == null).isEqualTo(node == group.node(2));
    }
  }
}
