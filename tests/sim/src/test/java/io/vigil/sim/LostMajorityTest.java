package io.vigil.sim;

import static io.vigil.sim.OneLineGroup.consensus;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** After the loss of a majority, a group destroys nothing that has survived. */
@Tag("extended")
class LostMajorityTest {
  private static final String LEVEL = "vigil-group-durability ";
  private static final String WAITING = "vigil_group_waiting_for";
  private static final long LONG_MS = 1_000_000;
  private static final String LIBRARY =
      "#!lua name=l\nredis.register_function('f', function() return 7 end)";

  private final Scenario scenario = new Scenario(1);
  private OneLineGroup group;
  private SimMachine primary;
  private SimMachine first;
  private SimMachine second;

  private void start(String level) {
    group = OneLineGroup.start(scenario, 3, LEVEL + level);
    primary = group.primary();
    first = group.others(primary).getFirst();
    second = group.others(primary).getLast();
    primary.require("SET", "early", "1");
    scenario.run(1_500);
  }

  private void isolate(SimMachine node) {
    scenario.partition(List.of(node), group.others(node), LONG_MS);
  }

  private String keysOnceHealed() {
    scenario.network.heal();
    return group.awaitWhole().primary().call("KEYS", "*");
  }

  private static void assertSavedAndReported(SimMachine node, String key) {
    assertThat(node.disk().paths())
        .filteredOn(path -> path.startsWith("vigil-tail-"))
        .map(path -> new String(node.disk().contentOf(path), StandardCharsets.ISO_8859_1))
        .anyMatch(content -> content.contains(key));
    assertThat(node.log()).anyMatch(line -> line.startsWith("Discarding writes that may"));
  }

  @ParameterizedTest
  @CsvSource({"memory,false", "memory,true", "everysec,true"})
  void theOnlyCopyIsOnAnUnlistedNodeWithoutAVote(String level, boolean wiped) {
    start(level);
    SimMachine spare = group.add(OneLineGroup.line(4), LEVEL + level);
    group.awaitWhole().primary().require("CONSISTENCY", "REMOVE", spare.info("vigil_group_self"));
    scenario.run(1_000);
    group.others(spare).forEach(SimMachine::kill);
    group.others(spare).forEach(node -> (wiped ? node.wipe() : node).start());
    // Wiped nodes know of no other, and form a new group, which must leave that copy alone.
    assertThat(group.awaitSuccessor(spare, 15_000).call("GET", "early"))
        .isEqualTo(wiped ? "nil" : "1");
    scenario.run(10_000);
    assertThat(spare.node().keyspace().size()).isEqualTo(1);
  }

  @Test
  void aNodeBehindARejectingFirewallIsAwaitedAndLaterSavesWhatIsLost() {
    start("memory");
    scenario.network.reject(Scenario.ways(List.of(primary), List.of(second)));
    primary.require("SET", "late", "1");
    scenario.network.reject(Scenario.ways(List.of(primary), List.of(first)));
    first.kill().start();
    scenario.run(119_000);
    assertThat(group.primary()).isNull();
    assertThat(second.info(WAITING)).contains(primary.info("vigil_group_self"), "120 s");
    group.awaitSuccessor(primary, 8_000);
    assertThat(keysOnceHealed()).isEqualTo("[early]");
    assertSavedAndReported(primary, "late");
  }

  @Test
  void aReplicaBehindASilentPartitionIsNotReady() {
    start("always");
    isolate(second);
    scenario.run(2_000);
    assertThat(second.telemetry().readiness().problem()).isEqualTo("its primary does not reply");
    assertThat(first.info("vigil_ready")).isEqualTo("1");
    scenario.network.heal();
    scenario.await("readiness", 5_000, () -> second.info("vigil_ready").equals("1"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writesThatCannotBeSavedStayUntilTheOperatorActs(boolean givesUp) {
    start("memory");
    primary.require("CONFIG", "SET", "rdbcompression", "no");
    primary.require("SET", "large", "v".repeat(100_000));
    primary.disk().capacity(50_000);
    isolate(primary);
    group.others(primary).forEach(node -> node.kill().start());
    scenario.run(5_000);
    first.require("CONSISTENCY", "ACCEPT-LOSS");
    scenario.network.heal();
    scenario.run(10_000);
    assertThat(primary.node().keyspace().size()).isEqualTo(2);
    if (givesUp) {
      primary.require("CONFIG", "SET", "vigil-tail-files", "0");
    } else {
      primary.disk().capacity(1_000_000);
    }
    assertThat(keysOnceHealed()).isEqualTo("[]");
    if (!givesUp) {
      assertSavedAndReported(primary, "early");
    }
  }

  @Test
  void aUserThatCannotBeSavedIsRefused() {
    start("memory");
    group.nodes().forEach(node -> node.disk().full(true));
    assertThat(first.call("ACL", "SETUSER", "app", "on")).startsWith("MISCONF");
    assertThat(first.call("ACL", "USERS")).doesNotContain("app");
    first.require("SET", "key", "1");
    group.nodes().forEach(node -> node.disk().full(false));
    first.require("ACL", "SETUSER", "app", "on");
  }

  @Test
  void changesAreRefusedUntilAFailedSaveHasBeenRepeated() {
    start("memory");
    String library = "#!lua name=lib\nredis.register_function('f', function() return 1 end)";
    group.nodes().forEach(node -> node.disk().failSyncs(1_000));
    assertThat(first.call("SCRIPT", "LOAD", "return 1")).hasSize(40);
    scenario.run(500);
    assertThat(first.call("ACL", "SETUSER", "app", "on")).startsWith("MISCONF");
    assertThat(first.call("FUNCTION", "LOAD", library)).startsWith("MISCONF");
    group.nodes().forEach(node -> node.disk().failSyncs(0));
    scenario.run(6_000);
    assertThat(first.call("FUNCTION", "LOAD", library)).isEqualTo("lib");
    scenario.run(500);
    assertThat(group.primary().disk().paths()).noneMatch(path -> path.endsWith(".trial"));
  }

  @Test
  void theOperatorCanEndTheWait() {
    start("memory");
    isolate(primary);
    group.others(primary).forEach(node -> node.kill().start());
    scenario.run(5_000);
    assertThat(group.primary()).isNull();
    first.require("CONSISTENCY", "ACCEPT-LOSS");
    assertThat(keysOnceHealed()).isEqualTo("[]");
    assertSavedAndReported(primary, "early");
  }

  @ParameterizedTest
  @ValueSource(strings = {"leads", "is copied", "is forced"})
  void laterUsersOutlastTheirDataIfTheOutdatedSurvivor(String role) {
    start("memory");
    primary.require("ACL", "SETUSER", "old", "on");
    second.require("CONFIG", "SET", "replica-priority", role.equals("is copied") ? "0" : "1");
    scenario.network.backOffRetransmissions();
    isolate(second);
    scenario.run(13_000); // What is sent from now on is not retransmitted before the recovery.
    primary.call("FUNCTION", "LOAD", LIBRARY);
    String sha = primary.call("SCRIPT", "LOAD", "return 1");
    primary.call("ACL", "DELUSER", "old");
    primary.require("CONFIG", "SET", "maxmemory-policy", "allkeys-lru");
    primary.require("ACL", "SETUSER", "new", "on");
    group.others(second).forEach(SimMachine::powerOff);
    scenario.network.heal();
    first.start();
    if (role.equals("is forced")) {
      scenario.run(5_000);
      second.require("CONSISTENCY", "ACCEPT-LOSS");
    }
    primary.start();
    assertThat(keysOnceHealed()).isEqualTo("[early]");
    assertThat(group.primary().log()).anyMatch(line -> line.startsWith("Restoring users"));
    for (int restarts = 0; restarts < 2; restarts++) {
      for (SimMachine node : group.awaitWhole().nodes()) {
        assertThat(node.call("ACL", "USERS")).contains("new").doesNotContain("old");
        assertThat(node.call("EVALSHA", sha, "0")).isEqualTo("1");
        assertThat(node.call("FCALL", "f", "0")).isEqualTo("7");
        assertThat(node.call("CONFIG", "GET", "maxmemory-policy")).contains("allkeys-lru");
      }
      group.nodes().forEach(node -> node.powerOff().start());
    }
  }

  @Test
  void aPowerCutRevivesNoUserAtEverysec() {
    start("everysec");
    for (int round = 0; round < 3; round++) {
      group.primary().require("ACL", "SETUSER", "old", "on");
      scenario.run(1_500);
      group.primary().call("ACL", "DELUSER", "old");
      group.nodes().forEach(node -> node.powerOff().start());
      assertThat(group.awaitWhole().primary().call("ACL", "USERS")).doesNotContain("old");
    }
  }

  @Test
  void fullCachesDropTheirOldCopiesOneAfterAnother() {
    scenario.dataLimitBytes = 16 << 20;
    start("memory");
    for (int i = 0; i < 1_200; i++) {
      primary.require("SET", "key" + i % 900, "v".repeat(10_000));
      if (i == 900) {
        scenario.network.reject(Scenario.ways(List.of(second), group.others(second)));
      }
    }
    scenario.network.heal();
    isolate(primary);
    primary.connect().send("SET", "in flight", "v");
    scenario.run(10);
    scenario.network.reject(Scenario.ways(List.of(primary), group.others(primary)));
    scenario.await("an election", 10_000, () -> consensus(first).leadership() != null);
    scenario.network.heal();
    scenario.partition(List.of(first), List.of(second), 15_000);
    scenario.await(
        "a whole group",
        50_000,
        () -> {
          assertThat(group.nodes())
              .filteredOn(node -> node.node().keyspace().size() > 900)
              .hasSizeGreaterThan(1);
          return group.primary() != null && consensus(group.primary()).servesWithAllOf(3);
        });
    assertThat(primary.log()).anyMatch(line -> line.endsWith("until another replica has the data"));
  }

  private static void damage(SimMachine node) {
    node.disk().paths().stream()
        .filter(path -> path.contains(".base."))
        .forEach(path -> node.disk().install(path, new byte[] {'R', 'E', 'D', 'I', 'S'}));
  }

  @ParameterizedTest
  @ValueSource(strings = {"intact", "outdated", "damaged", "wiped"})
  void twoDamagedNodesGoOnOnlyWithAThirdThatIsIntact(String third) {
    start("everysec");
    if (third.equals("outdated")) {
      second.kill();
    }
    primary.require("SET", "late", "1");
    scenario.run(1_500);
    group.nodes().forEach(SimMachine::kill);
    (third.equals("damaged") ? group.nodes() : group.others(second))
        .forEach(LostMajorityTest::damage);
    group.others(second).forEach(SimMachine::start);
    scenario.run(1_000);
    group.others(second).forEach(node -> node.kill().start());
    (third.equals("wiped") ? second.wipe() : second).start();
    if (third.equals("intact")) {
      assertThat(keysOnceHealed()).contains("early", "late");
    } else {
      scenario.run(6_000);
      assertThat(group.primary()).isNull();
      assertThat(first.info(WAITING)).contains("damaged");
    }
    if (third.equals("outdated")) {
      force(second, "forced");
      assertThat(keysOnceHealed()).contains("early", "forced");
    }
  }

  private void force(SimMachine node, String key) {
    scenario.run(3_000);
    node.require("CONSISTENCY", "ACCEPT-LOSS");
    scenario.await("service", 2_000, consensus(node)::isServing);
    node.require("SET", key, "1");
  }

  @ParameterizedTest
  @CsvSource({"always,true", "always,false", "memory,true"})
  void oneContactStopsTheOldMajorityForGood(String level, boolean oldSideDials) {
    start(level);
    isolate(second);
    force(second, "forced");
    primary.require("SET", "overruled", "1");
    scenario.run(5_000);
    scenario.network.heal();
    scenario.partition(List.of(second), List.of(primary), LONG_MS);
    scenario.network.reject(
        SimNetwork.ways(second.id(), List.of(first.id()), oldSideDials, !oldSideDials));
    scenario.await("the end", 2_000, () -> !consensus(primary).isServing());
    isolate(second);
    (level.equals("always") ? primary : first).powerOff().start();
    scenario.run(5_000);
    assertThat(primary.info(WAITING)).contains("ACCEPT-LOSS has promoted");
    assertThat(keysOnceHealed()).contains("early", "forced").doesNotContain("overruled");
    assertSavedAndReported(primary, "overruled");
  }

  @Test
  void theOldMajorityFindsAPromotedNodeThatNoListOfItsOwnNames() {
    start("always");
    SimMachine spare = group.add(OneLineGroup.line(4));
    group.awaitWhole().primary().require("CONSISTENCY", "REMOVE", spare.info("vigil_group_self"));
    scenario.run(1_000);
    isolate(spare);
    force(spare, "forced");
    assertThat(keysOnceHealed()).contains("early", "forced");
  }

  @Test
  void anOldSideThatANewPasswordLocksOutStillStops() {
    start("always");
    try (SimClient operator = second.connect()) {
      assertThat(operator.call("CONFIG", "SET", "requirepass", "old")).isEqualTo("OK");
    }
    scenario.run(3_000);
    isolate(second);
    scenario.run(3_000);
    try (SimClient operator = second.connect()) {
      operator.call("AUTH", "old");
      assertThat(operator.call("CONSISTENCY", "ACCEPT-LOSS")).isEqualTo("OK");
    }
    scenario.run(1_000);
    try (SimClient operator = second.connect()) {
      operator.call("AUTH", "old");
      assertThat(operator.call("CONFIG", "SET", "requirepass", "new")).isEqualTo("OK");
    }
    scenario.run(5_000);
    scenario.network.heal();

    scenario.await("the end", 10_000, () -> !consensus(primary).isServing());
    assertThat(group.primary()).isSameAs(second);
  }

  @Test
  void aCopyThatArrivesQuicklyWaitsForTheSaveOfTheOldData() {
    start("always");
    isolate(second);
    force(second, "forced");
    for (int i = 0; i < 30; i++) {
      primary.require("SET", "overruled" + i, "v".repeat(100_000));
    }
    primary.call("BGREWRITEAOF"); // The common point leaves the AOF, so it takes a full sync.
    scenario.run(3_000);
    primary.slowDisk(100);
    assertThat(keysOnceHealed()).doesNotContain("overruled");
    assertSavedAndReported(primary, "overruled29");
  }

  @Test
  void theLaterOfTwoForcedPromotionsHolds() {
    start("always");
    // Generations count the seconds since 2025, and simulated time starts in 2023.
    group.nodes().forEach(node -> node.jumpClock(Duration.ofDays(730).toMillis()));
    group.nodes().forEach(this::isolate);
    force(first, "one");
    force(second, "two");
    assertThat(keysOnceHealed()).contains("two").doesNotContain("one");
    assertSavedAndReported(first, "one");
  }

  @Test
  void aPromotionThatDiesHalfwayIsRepeated() {
    start("always");
    isolate(second);
    force(second, "forced");
    scenario.run(5_000);
    scenario.network.heal();
    scenario.network.reject(
        SimNetwork.ways(second.id(), List.of(first.id(), primary.id()), false, true));
    scenario.await("the end", 2_000, () -> !consensus(primary).isServing());
    second.kill();
    force(primary, "again");
    second.start();
    assertThat(keysOnceHealed()).contains("early", "again");
  }
}
