package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a self-managed group replaces its primary, how fast, and when it must not. */
class GroupElectionTest {
  private final Scenario scenario = new Scenario(1);

  private static long epoch(SimMachine node) {
    return OneLineGroup.consensus(node).view().epoch();
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void aKilledPrimaryIsReplacedInOneEpochWithin400Ms(int size) {
    OneLineGroup group = OneLineGroup.start(scenario, size);
    for (int round = 0; round < 4; round++) {
      SimMachine old = group.primary();
      long before = epoch(old);
      old.require("SET", "key", "v" + round);
      SimMachine next = group.awaitSuccessor(old.kill(), 400);
      assertThat(epoch(next)).isEqualTo(before + 1);
      assertThat(next.call("GET", "key")).isEqualTo("v" + round);
      old.start();
      assertThat(group.awaitWhole().primary()).isSameAs(next);
      assertThat(old.config()).doesNotContain("replicaof");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSilentPrimaryIsReplacedWithinTheTimeoutPlus400Ms(boolean frozen) {
    OneLineGroup group = OneLineGroup.start(scenario, 3);
    for (int round = 0; round < 4; round++) {
      SimMachine old = group.primary();
      old.require("SET", "key", "v" + round);
      if (frozen) {
        old.pause(3_000);
      } else {
        scenario.partition(List.of(old), group.others(old), 3_000);
      }
      SimMachine next = group.awaitSuccessor(old, 1_400);
      scenario.run(500);
      assertThat(frozen || OneLineGroup.consensus(old).leadership() == null).isTrue();
      scenario.run(2_000);
      assertThat(group.awaitWhole().primary()).isSameAs(next);
      assertThat(old.call("GET", "key")).isEqualTo("v" + round);
    }
  }

  @Test
  void aCutOffOrFlappingNodeDeposesNobody() {
    OneLineGroup group = OneLineGroup.start(scenario, 3);
    SimMachine primary = group.primary();
    long before = epoch(primary);
    SimMachine flapping = group.others(primary).getFirst();
    for (long downMs : new long[] {900, 1_050, 1_200, 5_000}) {
      scenario.partition(List.of(flapping), List.of(primary), downMs);
      scenario.run(downMs + 300);
      scenario.partition(List.of(flapping), group.others(flapping), downMs);
      scenario.run(downMs + 300);
      flapping.pause(downMs);
      scenario.run(downMs + 300);
      flapping.kill().start();
      primary.require("SET", "key", "value");
    }
    assertThat(group.awaitWhole().primary()).isSameAs(primary);
    assertThat(epoch(primary)).isEqualTo(before);
  }

  @Test
  void aFailoverCommandMakesItsTargetThePrimary() {
    OneLineGroup group = OneLineGroup.start(scenario, 3);
    SimMachine old = group.primary();
    SimMachine target = group.others(old).getLast();
    old.require("FAILOVER", "TO", target.address(), "6379");
    assertThat(group.awaitSuccessor(old, 400)).isSameAs(target);
    assertThat(epoch(group.awaitWhole().primary())).isEqualTo(2);
  }

  @Test
  void aWipedOrMovedNodeRejoins() {
    OneLineGroup group = OneLineGroup.start(scenario, 3);
    group.primary().require("SET", "key", "value");
    for (SimMachine node : group.nodes()) {
      node.kill().wipe().start();
      group.awaitWhole();
      node.kill().moveTo(scenario.newAddress()).start();
      assertThat(group.awaitWhole().primary().call("GET", "key")).isEqualTo("value");
    }
  }
}
