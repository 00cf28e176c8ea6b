package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.group.Member;
import io.vigil.core.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A healthy group skips most of its steps, and notices a change as soon as if it did not. */
class SteadyGroupTest {
  private Scenario scenario = new Scenario(1);
  private OneLineGroup group;

  enum Change {
    KILL,
    FREEZE,
    SHUTDOWN,
    SLOW_COMMAND,
    SLOW_DISK,
    CLOCK,
    PRIORITY,
    USER,
    PAUSE;

    void applyTo(SimMachine node) {
      switch (this) {
        case KILL -> node.kill();
        case FREEZE -> node.pause(1_500);
        case SHUTDOWN -> node.terminate();
        case SLOW_COMMAND -> node.compute(1_500);
        case SLOW_DISK -> node.slowFsync(600);
        case CLOCK -> node.jumpClock(60_000);
        case PRIORITY -> node.require("CONFIG", "SET", "replica-priority", "0");
        case USER -> node.require("ACL", "SETUSER", "app", "on");
        case PAUSE -> node.require("CLIENT", "PAUSE", "1500");
      }
    }
  }

  private static boolean isSteady(SimMachine node) {
    return node.isAlive() && OneLineGroup.consensus(node).steady.isSteady();
  }

  private SimMachine start(String level) {
    group = OneLineGroup.start(scenario, 3, "vigil-group-durability " + level);
    awaitSteady();
    return group.primary();
  }

  private void awaitSteady() {
    scenario.await(
        "a steady group", 30_000, () -> group.nodes().stream().allMatch(SteadyGroupTest::isSteady));
  }

  @ParameterizedTest
  @ValueSource(strings = {"memory", "everysec", "always"})
  void writesLeaveItSteadyAndItsOffsetsCurrent(String level) {
    SimMachine primary = start(level);
    AtomicInteger skipped = new AtomicInteger();
    Consumer<Runnable> count = step -> skipped.incrementAndGet();
    group.nodes().forEach(node -> OneLineGroup.consensus(node).steady.audit(count));

    for (int i = 0; i < 40; i++) {
      group.node(i % 3).require("SET", "key", "value" + i);
      long offset = primary.node().stream().offset();
      scenario.run(250);
      for (SimMachine node : group.nodes()) {
        assertThat(isSteady(node)).isTrue();
        assertThat(node.node().group().members()).map(Member::offset).allMatch(at -> at >= offset);
      }
    }
    assertThat(skipped.get()).as("of 300 ticks").isGreaterThan(225);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("extended")
  void aChangeOnAnyNodeWakesTheOthers(Change change) {
    start("always");
    for (boolean onPrimary : new boolean[] {false, true}) {
      group.nodes().forEach(SkippedStepCheck::install);
      scenario.run(350);
      SimMachine primary = group.primary();
      SimMachine node = onPrimary ? primary : group.others(primary).getFirst();
      SimClient writer = primary.connect();
      change.applyTo(node);
      writer.send("INCR", "counter");
      scenario.await(
          "steps on the other nodes",
          450,
          () -> group.others(node).stream().noneMatch(SteadyGroupTest::isSteady));

      scenario.run(2_000);
      node.slowFsync(0);
      node.kill().start();
      awaitSteady();
      group.primary().call("ACL", "DELUSER", "app");
      scenario.run(200);
      awaitSteady();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 330, 660, 990})
  @Tag("extended")
  void theFailureTimeoutHoldsAtAnyTimeBetweenTwoWholeHeartbeats(int phaseMs) {
    SimMachine primary = start("memory");
    scenario.run(phaseMs);
    primary.pause(850);
    scenario.run(1_500);
    assertThat(group.primary()).isSameAs(primary);

    awaitSteady();
    scenario.run(phaseMs);
    primary.pause(10_000);
    assertThat(group.awaitSuccessor(primary, 1_300)).isNotSameAs(primary);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 250, 500, 750})
  @Tag("extended")
  void aPrimarysOwnHeartbeatsCountWhileTheLinksToItAreStuck(int phaseMs) {
    group = OneLineGroup.start(scenario, 3, "vigil-group-timeout 500");
    awaitSteady();
    scenario.run(1_000 + phaseMs);
    SimMachine primary = group.primary();

    heartbeatLinksTo(primary).forEach(link -> link.connection().pauseReading());
    assertStaysPrimary(primary);
  }

  @Test
  void aPrimarysOwnHeartbeatsCountWhileItCannotBeDialed() {
    SimMachine primary = start("always");
    List<String> others = group.others(primary).stream().map(SimMachine::id).toList();
    scenario.network.failNewConnections(
        SimNetwork.ways(primary.id(), others, false, true), SimNetwork.DialFailure.RESET);

    heartbeatLinksTo(primary).forEach(link -> link.connection().close("reset"));
    scenario.run(50);
    primary.require("CONFIG", "SET", "maxclients", "500"); // It no longer says that it is settled.
    assertStaysPrimary(primary);
  }

  private static List<Session> heartbeatLinksTo(SimMachine node) {
    List<Session> links = new ArrayList<>();
    node.node().sessions().forEach(links::add);
    links.removeIf(each -> !each.isGroupPeer() || each.peer() != null);
    assertThat(links).hasSizeGreaterThanOrEqualTo(2);
    return links;
  }

  private void assertStaysPrimary(SimMachine primary) {
    scenario.run(1_800);
    for (SimMachine node : group.others(primary)) {
      assertThat(node.log()).filteredOn(line -> line.contains(" is lost: no reply")).isEmpty();
    }
    assertThat(group.primary()).isSameAs(primary);
  }

  @Test
  @Tag("slow")
  @Planted("STEADY_NODE_IGNORES_CHANGES")
  void theCheckFindsAStepThatShouldHaveRun() {
    scenario = new Scenario(1);
    start("memory");
    scenario.run(450);
    group.nodes().forEach(SkippedStepCheck::install);
    group.nodes().forEach(Change.CLOCK::applyTo);
    assertThatThrownBy(() -> scenario.run(1_000)).hasMessageContaining(SkippedStepCheck.VIOLATION);
  }
}
