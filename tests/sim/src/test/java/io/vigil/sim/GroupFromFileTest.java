package io.vigil.sim;

import static io.vigil.sim.CopiedFileTest.COMMAND;
import static io.vigil.sim.CopiedFileTest.KEY;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The nodes of a group start from an RDB file that the operator has supplied. */
@Tag("extended")
final class GroupFromFileTest {
  private final Scenario scenario = new Scenario(1);
  private OneLineGroup group;
  private SimMachine first;
  private byte[] backup;

  private void form(int size, String level, String source) {
    group = OneLineGroup.start(scenario, size, "vigil-group-durability " + level);
    first = group.primary();
    backup = CopiedFileTest.backup(scenario, source, first);
    first.require("SET", KEY, "mistake");
    scenario.run(1_500);
  }

  private void stopAll() {
    group.nodes().forEach(SimMachine::kill);
  }

  private void preload(SimMachine node) {
    node.disk().install("copy.rdb", backup);
    node.config(node.config() + "preload-file rdb:copy.rdb\n").start();
    scenario.run(2_000);
  }

  private void assertAllHold(String value) {
    group.awaitWhole();
    for (SimMachine node : group.nodes()) {
      assertThat(new RawClient(scenario, node).call("READONLY", "GET " + KEY)).endsWith(value);
    }
  }

  private void assertTheOthersGiveWay() {
    // Forced promotions are ordered by the time since 2025, and simulated clocks start earlier.
    long laterMs = Duration.ofDays(2_000).toMillis();
    first.jumpClock(laterMs);
    first.require("CONSISTENCY", "ACCEPT-LOSS");
    first.jumpClock(-laterMs);
    scenario.run(2_000);
    List<SimMachine> others = group.nodes().stream().filter(node -> !node.isAlive()).toList();
    others.forEach(SimMachine::start);
    assertThat(scenario.runUntil(5_000, () -> OneLineGroup.primaryOf(others) != null)).isFalse();
    assertAllHold("backup");
  }

  @ParameterizedTest
  @CsvSource({
    "always,own,3,false",
    "always,redis,3,false",
    "always,vigil,3,true",
    "always,own,1,false",
    "everysec,own,3,true",
    "everysec,redis,3,true",
    "everysec,own,2,false",
    "memory,own,3,true",
    "memory,redis,3,false",
    "memory,vigil,1,true"
  })
  void nodesWithNothingButTheSameFileTakeIt(
      String level, String source, int copies, boolean restart) {
    form(3, level, source);
    stopAll();
    List<SimMachine> order = group.nodes().reversed();
    order.forEach(SimMachine::wipe);
    order.subList(0, copies).forEach(node -> node.disk().install("dump.rdb", backup));
    for (SimMachine node : order) {
      node.start();
      scenario.run(2_000);
      if (restart) {
        node.kill().start();
      }
    }
    assertAllHold("backup");
    group.primary().require("SET", KEY, "later");
    group.primary().kill().start();
    assertAllHold("later");
  }

  @ParameterizedTest
  @Tag("slow")
  @CsvSource({"always,3,false", "always,1,false", "memory,3,false", "always,3,true"})
  void eachShardTakesItsFile(String level, int copies, boolean interrupted) {
    ShardedGroups shards = ShardedGroups.start(scenario, 1, "vigil-group-durability " + level);
    shards.add();
    shards.awaitBalanced(2);
    List.of("a", "b").forEach(key -> shards.primary(0).require("SET", key, "backup"));
    scenario.run(2_000);
    List<SimMachine> primaries = List.of(shards.primary(0), shards.primary(1));
    primaries.forEach(node -> node.require("SAVE"));
    for (int i = 0; i < 2; i++) {
      byte[] file = primaries.get(i).disk().contentOf("dump.rdb");
      shards.shard(i).forEach(node -> node.kill().wipe());
      shards.shard(i).subList(0, copies).forEach(node -> node.disk().install("dump.rdb", file));
    }
    for (SimMachine node : interrupted ? shards.shard(0) : List.<SimMachine>of()) {
      node.start();
      scenario.run(500);
      node.kill();
    }
    shards.nodes().forEach(SimMachine::start);
    scenario.run(12_000);
    first = shards.shard(0).getFirst();
    if (interrupted) {
      assertThat(first.log()).anyMatch(line -> line.contains("run CONSISTENCY ACCEPT-LOSS"));
      first.require("CONSISTENCY", "ACCEPT-LOSS");
      scenario.run(3_000);
    }
    (level.equals("always") ? shards.nodes() : List.of(first)).forEach(node -> node.kill().start());
    scenario.run(5_000);
    assertThat(List.of(first.call("GET", "a"), first.call("GET", "b"))).containsOnly("backup");
  }

  @ParameterizedTest
  @CsvSource({
    "always,own,3",
    "always,redis,3",
    "always,vigil,3",
    "everysec,redis,3",
    "always,own,1",
    "always,redis,1",
    "always,latest,3"
  })
  void theAofsAreMovedAsideForACopy(String level, String source, int copies) {
    group =
        OneLineGroup.start(
            scenario, 3, "user app on >pw +@all ~*\nvigil-group-durability " + level);
    backup = CopiedFileTest.backup(scenario, source, group.primary());
    first = group.primary();
    first.require("SET", KEY, source.equals("latest") ? "backup" : "mistake");
    for (SimMachine node : Stream.concat(group.others(first).stream(), Stream.of(first)).toList()) {
      node.terminate();
      scenario.await("the shutdown", 90_000, () -> !node.isAlive());
      List.copyOf(node.disk().paths()).stream()
          .filter(path -> path.startsWith("appendonlydir/"))
          .forEach(node.disk()::delete);
    }
    if (source.equals("latest")) {
      backup = first.disk().contentOf("dump.rdb");
    }
    group.nodes().subList(0, copies).forEach(node -> node.disk().install("dump.rdb", backup));
    for (SimMachine node : group.nodes()) {
      node.start();
      scenario.run(2_000);
      if (copies == 1 && node.equals(group.node(0))) {
        assertThat(node.log())
            .anyMatch(
                line -> line.contains("stop the others and run CONSISTENCY ACCEPT-LOSS here"));
        first = node;
        assertTheOthersGiveWay();
        break;
      }
    }
    assertAllHold("backup");
    group.nodes().forEach(node -> node.require("AUTH", "app", "pw"));
    group.primary().require("SET", KEY, "later");
    stopAll();
    group.nodes().forEach(SimMachine::start);
    assertAllHold("later");
  }

  @Test
  void aFileFromAnEarlierGroupAtTheSameAddressesLeavesOnePrimary() {
    form(3, "always", "own");
    stopAll();
    group.nodes().forEach(node -> node.wipe().start());
    group.awaitWhole().primary().require("SET", KEY, "mistake");
    stopAll();
    preload(first.wipe());
    assertTheOthersGiveWay();
  }

  @Test
  void aFileAtOtherAddressesCanStillBeForked() {
    form(3, "always", "own");
    SimMachine copy =
        scenario.server("10.0.8.1", "vigil-group 10.0.8.1:6379 10.0.8.2:6379 10.0.8.3:6379");
    copy.kill().wipe().disk().install("dump.rdb", backup);
    copy.start();
    scenario.run(3_000);
    copy.require("CONSISTENCY", "FORK");
    assertThat(copy.call("GET", KEY)).isEqualTo("backup");
    assertAllHold("mistake");
  }

  @Test
  void soDoNodesThatAllPreloadIt() {
    form(3, "always", "redis");
    stopAll();
    group.nodes().forEach(node -> preload(node.wipe()));
    assertAllHold("backup");
  }

  @Test
  void theLaterOfTwoSnapshotsLeadsAlsoAfterARestart() {
    form(3, "always", "own");
    first.require("SAVE");
    byte[] later = first.disk().contentOf("dump.rdb");
    stopAll();
    group.nodes().forEach(node -> node.wipe().disk().install("dump.rdb", backup));
    group.node(2).disk().install("dump.rdb", later);
    group.node(2).start();
    scenario.run(1_000);
    group.node(2).kill();
    group.nodes().forEach(SimMachine::start);
    assertAllHold("mistake");
  }

  @ParameterizedTest
  @CsvSource({"always,own,true", "memory,own,true", "everysec,vigil,false", "memory,vigil,false"})
  void aCopyOnOneMemberLosesAndTheLogGivesTheCommand(String level, String source, boolean wiped) {
    form(3, level, source);
    SimMachine node = group.node(2).kill();
    (wiped ? node.wipe() : node).disk().install("dump.rdb", backup);
    scenario.partition(List.of(node), group.others(node), 500);
    node.start();
    scenario.run(100);
    assertThat(new RawClient(scenario, node).call("READONLY", "GET " + KEY))
        .doesNotContain("backup");
    scenario.run(3_000);
    assertAllHold("mistake");
    assertThat(node.log()).anyMatch(line -> line.contains(COMMAND));
  }

  @ParameterizedTest
  @CsvSource({
    "always,vigil,false",
    "always,own,true",
    "everysec,redis,true",
    "memory,vigil,false",
    "memory,own,true"
  })
  void aRestoreOnAnEmptiedNodeLeavesOnePrimary(String level, String source, boolean restarts) {
    form(3, level, source);
    for (int i = 0; i < 2; i++) {
      stopAll();
      preload(first.wipe());
      if (restarts) {
        first.kill().start();
        scenario.run(2_000);
      }
      assertTheOthersGiveWay();
      first.require("SET", KEY, "mistake");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"copied", "another list", "a new member first"})
  void soDoesItsVariant(String how) {
    form(5, "always", "vigil");
    stopAll();
    first.wipe();
    if (how.equals("copied")) {
      first.disk().install("dump.rdb", backup);
      first.start();
      scenario.run(2_000);
    } else if (how.equals("another list")) {
      preload(
          first.config(first.config().replace("node5.sim:6379", "node5.sim:6379 10.0.8.1:6379")));
    } else {
      group.node(1).wipe().start();
      preload(first);
    }
    assertTheOthersGiveWay();
  }

  @ParameterizedTest
  @ValueSource(strings = {"always", "memory"})
  void nodesThatStartCutOffGiveWayLaterAndSaveTheirWrites(String level) {
    form(3, level, "vigil");
    scenario.partition(List.of(first), group.others(first), 10_000);
    preload(first.kill().wipe());
    first.require("CONSISTENCY", "ACCEPT-LOSS");
    assertAllHold("backup");
    assertThat(group.others(first)).allMatch(node -> node.info("vigil_kept_tail").endsWith(".rdb"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"always", "memory"})
  void aNewCopyAtTheSamePathIsRestored(String level) {
    form(3, level, "own");
    for (int i = 0; i < 2; i++) {
      stopAll();
      preload(first);
      assertTheOthersGiveWay();
      backup = CopiedFileTest.backup(scenario, "own", first);
      first.require("SET", KEY, "mistake");
    }
  }
}
