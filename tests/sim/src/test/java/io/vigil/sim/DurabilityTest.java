package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.JsonObject;
import io.vigil.core.config.Durability;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code vigil-group-durability} promises at its relaxed levels. */
@Tag("extended")
class DurabilityTest {
  private static final String LEVEL = "vigil-group-durability";
  private static final String LOSS = "vigil_group_last_loss_epoch";
  private static final String LIBRARY =
      "#!lua name=l\nredis.register_function('f', function() return 7 end)";

  private Scenario scenario = new Scenario(1);
  private OneLineGroup group;
  private SimMachine primary;
  private SimMachine first;
  private SimMachine second;

  private void start(String level) {
    group = OneLineGroup.start(scenario, 3, LEVEL + " " + level);
    primary = group.primary();
    first = group.others(primary).getFirst();
    second = group.others(primary).getLast();
    primary.require("SET", "key", "1");
    group.awaitWhole();
  }

  private void assertKeptWithoutLoss() {
    for (SimMachine node : group.awaitWhole().nodes()) {
      assertThat(node.call("GET", "key")).isEqualTo("1");
      assertThat(node.info(LOSS)).isEqualTo("0");
    }
  }

  private void assertLossRecorded() {
    group.awaitWhole();
    scenario.run(300);
    assertThat(console(group.primary())).contains("Data lost");
    for (SimMachine node : group.nodes()) {
      if (node.isAlive()) {
        assertThat(node.info(LOSS)).isEqualTo(node.info("vigil_epoch"));
        assertThat(node.log())
            .anyMatch(line -> line.matches("Writes from before .* may be lost.*"));
      }
    }
  }

  private static String console(SimMachine node) {
    JsonObject out = new JsonObject();
    node.telemetry().writeStatus(out, "");
    return out.toString();
  }

  private static List<String> dataFiles(SimMachine node) {
    return node.disk().paths().stream()
        .filter(name -> !name.matches(".*\\.(conf|voter|ack|shared|state|saved)"))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"everysec", "memory"})
  void aReplyWaitsForNoDisk(String level) {
    start(level);
    scenario.run(2_000); // The nodes save their keys.
    group.nodes().forEach(node -> node.slowFsync(200));
    try (SimClient client = primary.connect()) {
      for (int i = 0; i < 60; i++) {
        long beforeMs = scenario.nowMs();
        assertThat(client.call("INCR", "n")).isEqualTo(Integer.toString(i + 1));
        assertThat(scenario.nowMs() - beforeMs).isLessThan(20);
        scenario.run(50);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"everysec", "memory"})
  void aReplyWaitsForAMajority(String level) {
    start(level);
    scenario.partition(List.of(primary), group.others(primary), 500);
    long beforeMs = scenario.nowMs();
    primary.require("SET", "key", "2");
    assertThat(scenario.nowMs() - beforeMs).isGreaterThanOrEqualTo(500);
  }

  @Test
  void crashesOfAllProcessesLoseNothingAtEverysec() {
    start("everysec");
    group.nodes().forEach(SimMachine::kill);
    first.start();
    second.start();
    assertThat(group.awaitSuccessor(null, 2_000).call("GET", "key")).isEqualTo("1");
    primary.start();
    assertKeptWithoutLoss();
  }

  @Test
  void aCleanShutdownAndARebootOfAllLoseNothingAtEverysec() {
    start("everysec");
    group.nodes().forEach(SimMachine::terminate);
    scenario.await("the end", 30_000, () -> group.nodes().stream().noneMatch(SimMachine::isAlive));
    group.nodes().forEach(node -> node.powerOff().start());
    assertKeptWithoutLoss();
  }

  @Test
  void aPowerCutOfAllKeepsWhatIsOlderThanASecond() {
    start("everysec");
    scenario.run(1_200);
    group.nodes().forEach(SimMachine::powerOff);
    group.nodes().forEach(SimMachine::start);
    assertLossRecorded();
    assertThat(first.call("GET", "key")).isEqualTo("1");
  }

  @Test
  void aRollingRestartLosesNothingWithoutDataFiles() {
    start("memory");
    for (SimMachine node : List.of(primary, first, second, primary)) {
      node.kill().start();
      scenario.await("readiness", 10_000, () -> node.telemetry().readiness().problem() == null);
    }
    assertKeptWithoutLoss();
    scenario.run(1_000);
    group.nodes().forEach(node -> assertThat(dataFiles(node)).isEmpty());
  }

  @Test
  void afterARestartOfAllOnlyTheDataAreGone() {
    start("memory");
    String id = primary.info("vigil_group_id");
    assertThat(primary.call("FUNCTION", "LOAD", LIBRARY)).isEqualTo("l");
    scenario.run(200);
    String sha = primary.call("SCRIPT", "LOAD", "return 1");
    primary.require("CONFIG", "SET", "maxmemory-policy", "allkeys-lru");
    primary.require("ACL", "SETUSER", "app", "on");
    group.nodes().forEach(SimMachine::powerOff);
    group.nodes().forEach(SimMachine::start);

    assertLossRecorded();
    for (SimMachine node : group.nodes()) {
      assertThat(node.call("DBSIZE")).isEqualTo("0");
      assertThat(node.call("EVALSHA", sha, "0")).isEqualTo("1");
      assertThat(node.call("FCALL", "f", "0")).isEqualTo("7");
      assertThat(node.call("ACL", "USERS")).contains("app");
      assertThat(node.call("CONFIG", "GET", "maxmemory-policy")).contains("allkeys-lru");
      assertThat(node.info("vigil_group_id")).isEqualTo(id);
    }
  }

  @Test
  void aSurvivingPrimaryLosesNothingAndKeepsItsClients() {
    start("memory");
    try (SimClient client = primary.connect()) {
      client.call("GET", "key");
      List.of(first, second).forEach(SimMachine::kill);
      scenario.run(2_000);
      first.start();
      group.awaitSuccessor(null, 2_000);
      second.start();
      assertKeptWithoutLoss();
      assertThat(client.call("GET", "key")).isEqualTo("1");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theGroupRestartsFromASurvivingReplicaAndClosesItsClients(boolean wiped) {
    start("memory");
    try (SimClient used = second.connect();
        SimClient unused = second.connect()) {
      used.call("GET", "key");
      for (SimMachine node : List.of(primary, first)) {
        node.kill();
        (wiped ? node.wipe() : node).start();
      }
      assertLossRecorded();
      assertThat(used.isClosed()).isTrue();
      assertThat(unused.call("GET", "key")).isEqualTo("1");
    }
  }

  @Test
  @Tag("slow")
  void aMajorityThatRestartedGoesOnWithoutAnAbsentNodeWhichLaterJoins() {
    start("memory");
    scenario.partition(List.of(primary), group.others(primary), 130_000);
    List.of(first, second).forEach(node -> node.kill().start());
    scenario.run(119_500);
    assertThat(first.info("vigil_group_waiting_for")).contains("better copy");
    group.awaitSuccessor(primary, 3_000).require("SET", "other", "1");
    assertLossRecorded();
    assertThat(primary.call("KEYS", "*")).isEqualTo("[other]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"everysec", "memory"})
  @Tag("slow")
  void nothingIsGivenUpWhileAMajorityMayBeRunning(String level) {
    restartOneWhileThePrimaryIsAway(level);
    assertThat(group.primary()).isNull();
    assertKeptWithoutLoss();
    assertThat(second.call("GET", "late")).isEqualTo("1");
  }

  @Test
  @Tag("slow")
  @Planted("RECOVERY_TOO_EAGER")
  void aRecoveryThatIsTooEagerLosesThatWrite() {
    scenario = new Scenario(1);
    restartOneWhileThePrimaryIsAway("memory");
    assertThat(group.primary().call("GET", "late")).isEqualTo("nil");
  }

  /** For longer than a recovery waits for an absent node. */
  private void restartOneWhileThePrimaryIsAway(String level) {
    start(level);
    scenario.partition(List.of(primary), List.of(second), 140_000);
    primary.require("SET", "late", "1");
    scenario.partition(List.of(primary), List.of(first), 140_000);
    first.powerOff().start();
    scenario.run(130_000);
  }

  @Test
  void nodesWithoutFilesWaitForAllOthers() {
    start("memory");
    scenario.partition(List.of(primary), group.others(primary), 140_000);
    List.of(first, second).forEach(node -> node.kill().wipe().start());
    scenario.run(130_000);
    assertThat(group.primary()).isNull();
    assertLossRecorded();
    assertThat(first.call("GET", "key")).isEqualTo("1");
  }

  @Test
  void aWipedMajorityStillNeedsTheOperatorAtAlways() {
    start("always");
    List.of(primary, first).forEach(node -> node.kill().wipe().start());
    scenario.run(30_000);
    assertThat(group.primary()).isNull();
    second.require("CONSISTENCY", "ACCEPT-LOSS");
    assertLossRecorded();
  }

  @Test
  void theOnlyNodeThatMayLeadIsElectedAgainByTheOthers() {
    start("memory");
    List.of(first, second).forEach(node -> node.require("CONFIG", "SET", "replica-priority", "0"));
    primary.kill().start();
    assertKeptWithoutLoss();
    assertThat(group.primary()).isSameAs(primary);
  }

  @Test
  void aRemovedNodeDoesNotHoldUpARecovery() {
    group = OneLineGroup.start(scenario, 4, LEVEL + " memory");
    SimMachine removed = group.others(group.primary()).getLast();
    group.primary().require("CONSISTENCY", "REMOVE", removed.info("vigil_group_self"));
    scenario.run(1_000);
    group.primary().require("SET", "key", "1");
    removed.kill().start();
    scenario.run(1_000);
    group.nodes().forEach(SimMachine::kill);
    group.nodes().forEach(SimMachine::start);
    assertThat(group.awaitSuccessor(null, 5_000)).isNotSameAs(removed);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void aDamagedStateFileDoesNotReplaceTheIntactOnes(int damaged) {
    start("memory");
    primary.require("ACL", "SETUSER", "app", "on");
    group.awaitWhole().nodes().forEach(SimMachine::kill);
    group.node(damaged).disk().install("dump.rdb.state", new byte[] {'x'});
    group.nodes().forEach(SimMachine::start);
    assertThat(group.awaitWhole().primary().call("ACL", "USERS")).contains("app");
  }

  @Test
  void aKillRightAfterAChangeToAlwaysLosesNoVote() {
    start("everysec");
    primary.require("CONFIG", "SET", LEVEL, "always");
    primary.require("SET", "key", "0");
    primary.require("SET", "key", "1");
    group.nodes().forEach(SimMachine::kill);
    group.nodes().forEach(SimMachine::start);
    assertKeptWithoutLoss();
  }

  @Test
  void theLevelChangesWhileRunningAndOutlastsTheConfigurationFile() {
    start("always");
    first.require("CONFIG", "SET", LEVEL, "memory");
    scenario.run(500);
    for (SimMachine node : group.nodes()) {
      assertThat(dataFiles(node)).isEmpty();
      assertThat(node.call("CONFIG", "GET", "appendonly")).contains("no");
    }
    first.kill().start();
    assertKeptWithoutLoss();
    assertThat(dataFiles(first)).isEmpty();

    first.require("CONFIG", "SET", LEVEL, "always");
    for (SimMachine node : group.nodes()) {
      scenario.await("an AOF", 5_000, () -> node.info("vigil_voter_durable").equals("1"));
    }
    primary.require("SET", "late", "1");
    group.nodes().forEach(SimMachine::powerOff);
    group.nodes().forEach(SimMachine::start);
    assertKeptWithoutLoss();
    assertThat(first.call("GET", "late")).isEqualTo("1");
  }

  @Test
  void aFileThatIsRewrittenRightAfterAChangeStartsAgain() {
    start("always\nappendonly yes\nappendfsync always");
    try (SimClient client = primary.connect()) {
      client.send("CONFIG", "SET", LEVEL, "memory");
      client.read();
      assertThat(client.call("CONFIG", "REWRITE")).isEqualTo("OK");
    }
    assertThat(primary.config()).contains(LEVEL + " memory").doesNotContain("append");
    primary.kill().start();
    assertKeptWithoutLoss();
  }

  @Test
  void anEditOfMostFilesChangesTheLevelOfAll() {
    start("always");
    for (SimMachine node : group.others(primary)) {
      node.kill().config(node.config().replace(" always", " everysec")).start();
      group.awaitWhole();
    }
    for (SimMachine node : group.nodes()) {
      scenario.await(
          "the level", 5_000, () -> node.call("CONFIG", "GET", "appendfsync").contains("everysec"));
    }
    assertKeptWithoutLoss();
  }

  @Test
  void theDirectivesForFilesFollowTheLevel() {
    start("everysec");
    assertThat(primary.call("CONFIG", "SET", "appendfsync", "always")).contains(LEVEL);
    assertThat(primary.call("CONFIG", "SET", "appendonly", "no")).contains(LEVEL);
    assertThat(scenario.server("10.0.0.9").call("CONFIG", "SET", LEVEL, "memory"))
        .contains("needs vigil-group");
  }

  @Test
  void savingUsersOnASlowDiskCausesNoElection() {
    group = new OneLineGroup(scenario);
    for (int i = 0; i < 3; i++) {
      group.add(OneLineGroup.line(3), LEVEL + " memory").slowFsync(200);
    }
    group.awaitWhole();
    scenario.run(10_000);
    String epoch = group.primary().info("vigil_epoch");
    try (SimClient client = group.primary().connect()) {
      client.send("ACL", "SETUSER", "app", "on");
      assertThat(SimClient.text(client.read(10_000))).isEqualTo("OK");
    }
    scenario.run(3_000);
    assertThat(group.primary().info("vigil_epoch")).isEqualTo(epoch);
  }

  @Test
  void aNodeWithAFullDiskTakesPartAtMemory() {
    start("memory");
    first.kill().wipe().disk().full(true);
    first.start();
    group.awaitWhole();
    primary.kill();
    assertThat(group.awaitSuccessor(primary, 2_000).call("GET", "key")).isEqualTo("1");
  }

  @Test
  void theFirstSeedsHold() {
    var summary = SimMain.relaxed(1, 2, List.of());
    assertThat(summary.failures()).as(summary.toString()).isEmpty();
  }

  @Test
  @Tag("slow")
  void everySeedHolds() {
    FixedSeeds.assertHold(30, seed -> SimMain.relaxed(seed, seed, List.of()));
  }

  @Tag("slow")
  @Test
  void amnesiaMustBeNoticed() {
    new PlantedBug("AMNESIA_IGNORED")
        .assertCaught(
            "is lost|not recorded",
            300,
            seed -> new RecoveryWorld(seed, Durability.EVERYSEC, false).run().violation());
  }
}
