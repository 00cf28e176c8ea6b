package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.sim.InSyncWorld.Mode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** With default settings, a failover under Sentinel or in a cluster loses no acknowledged write. */
class InSyncReplicasTest {
  private static final String LIST = ClusterDeployment.TAG;
  private static final String ACCEPT_LOSS = "CONSISTENCY ACCEPT-LOSS";
  private static final long LONG_MS = 600_000;

  private final Scenario scenario = new Scenario(1);
  private final List<String> acknowledged = new ArrayList<>();
  private SentinelGroup sentinels;
  private ClusterDeployment cluster;
  private SimMachine primary;
  private List<SimMachine> replicas;
  private List<SimMachine> managers;
  private int writes;

  private void start(Mode mode, int replicaCount, String... config) {
    String lines = "appendonly yes\n" + String.join("\n", config);
    if (mode == Mode.SENTINEL) {
      sentinels = SentinelGroup.start(scenario, replicaCount + 1, lines, "");
      sentinels.awaitGroupId();
      primary = sentinels.primary();
      replicas = sentinels.servers().subList(1, replicaCount + 1);
      managers = sentinels.sentinels();
    } else {
      cluster = new ClusterDeployment(scenario, replicaCount, lines);
      primary = cluster.primary();
      replicas = cluster.replicas();
      managers = cluster.voters();
    }
    assertThat(write(primary, 100)).isEqualTo("OK");
  }

  /** OK, or whatever else has arrived in time. */
  private String write(SimMachine node, long timeoutMs) {
    String value = "v" + writes++;
    try (SimClient client = node.connect()) {
      String reply = SimClient.text(client.send("RPUSH", LIST, value).read(timeoutMs));
      if (!reply.matches("\\d+")) {
        return reply;
      }
      acknowledged.add(value);
      return "OK";
    }
  }

  private void isolate(SimMachine... side) {
    List<SimMachine> inside = List.of(side);
    scenario.partition(
        inside, scenario.machines().stream().filter(m -> !inside.contains(m)).toList(), LONG_MS);
  }

  private SimMachine awaitSuccessor() {
    scenario.await("a failover", 30_000, () -> replicas.stream().anyMatch(SimMachine::isPrimary));
    return replicas.stream().filter(SimMachine::isPrimary).findFirst().orElseThrow();
  }

  private void assertNothingLost() {
    scenario.network.heal();
    SimMachine current;
    if (sentinels != null) {
      current = sentinels.awaitHealthy().primary();
    } else {
      cluster.awaitHealthy();
      current = cluster.primary();
    }
    assertThat(write(current, 2_000)).isEqualTo("OK");
    assertThat(current.call("LRANGE", LIST, "0", "-1").split("\\W+")).containsAll(acknowledged);
  }

  @ParameterizedTest
  @EnumSource
  void anIsolatedPrimaryAcknowledgesNothing(Mode mode) {
    start(mode, 1);
    isolate(primary);
    for (int i = 0; i < 8; i++) {
      assertThat(write(primary, 1_000)).isNotEqualTo("OK");
    }
    assertThat(write(primary, 10)).startsWith(mode == Mode.SENTINEL ? "READONLY" : "CLUSTERDOWN");
    assertThat(write(awaitSuccessor(), 1_000)).isEqualTo("OK");
    assertNothingLost();
  }

  @ParameterizedTest
  @EnumSource
  void norDoesOneThatIsIsolatedTogetherWithAReplica(Mode mode) {
    start(mode, 2);
    isolate(primary, replicas.getFirst(), mode == Mode.SENTINEL ? managers.getFirst() : primary);
    for (int i = 0; i < 8; i++) {
      assertThat(write(primary, 1_000)).isNotEqualTo("OK");
    }
    assertThat(awaitSuccessor()).isSameAs(replicas.getLast());
    assertNothingLost();
  }

  @ParameterizedTest
  @EnumSource
  void norOnceThePartitionHeals(Mode mode) {
    start(mode, 2, "min-replicas-max-lag 60");
    isolate(primary);
    SimClient waiting = primary.connect().send("RPUSH", LIST, "late");
    awaitSuccessor();
    scenario.run(10_000);
    // The managers come first, and the successor's claim last.
    scenario.network.heal();
    scenario.partition(List.of(primary), replicas, 5_000);
    assertThat(SimClient.text(waiting.read(20_000))).startsWith("INDOUBT");
  }

  @ParameterizedTest
  @EnumSource
  void writesGoOnWithoutTheOnlyReplica(Mode mode) {
    start(mode, 1);
    replicas.getFirst().kill();
    assertThat(write(primary, 500)).isEqualTo("OK");
    assertThat(write(primary, 10)).isEqualTo("OK");
    assertThat(primary.info("vigil_in_sync_replicas")).isEqualTo("0");
  }

  @ParameterizedTest
  @EnumSource
  void oneFrozenReplicaOfTwoCostsAShortPauseAndIsNotPromoted(Mode mode) {
    start(mode, 2);
    replicas.getFirst().pause(LONG_MS);
    assertThat(write(primary, 400)).isEqualTo("OK");
    for (int i = 0; i < 3; i++) {
      assertThat(write(primary, 10)).isEqualTo("OK");
    }
    primary.kill();
    assertThat(awaitSuccessor()).isSameAs(replicas.getLast());
    replicas.getFirst().resume();
    primary.start();
    assertNothingLost();
  }

  @ParameterizedTest
  @EnumSource
  void aReplicaThatHasMissedWritesWaitsForItsPrimaryEvenAfterItsManagersRestart(Mode mode) {
    start(mode, 1);
    missWritesAndLosePrimary();
    managers.forEach(each -> each.kill().start());
    scenario.run(15_000);
    assertThat(replicas.getFirst().isPrimary()).isFalse();
    assertThat(managers.stream().flatMap(each -> each.log().stream()))
        .noneMatch(line -> line.contains("+try-failover"));
    assertThat(managers.stream().flatMap(each -> each.log().stream()))
        .anyMatch(
            line ->
                line.contains(
                    mode == Mode.SENTINEL ? "SENTINEL FAILOVER" : "CLUSTER FAILOVER FORCE"));
    primary.start();
    assertNothingLost();
  }

  private void missWritesAndLosePrimary() {
    scenario.partition(replicas, List.of(primary), LONG_MS);
    assertThat(write(primary, 1_200)).isEqualTo("OK");
    scenario.run(100);
    primary.kill();
    scenario.network.heal();
  }

  @ParameterizedTest
  @EnumSource
  void anOperatorCanPromoteItAnyway(Mode mode) {
    start(mode, 1);
    missWritesAndLosePrimary();
    scenario.run(5_000);
    if (mode == Mode.SENTINEL) {
      assertThat(managers.getFirst().call("SENTINEL", "CKQUORUM", SentinelGroup.NAME))
          .contains("no replica can be promoted");
      managers.getFirst().require("SENTINEL", "FAILOVER", SentinelGroup.NAME);
    } else {
      replicas.getFirst().require("CLUSTER", "FAILOVER", "FORCE");
    }
    assertThat(write(awaitSuccessor(), 3_000)).isEqualTo("OK");
  }

  @ParameterizedTest
  @EnumSource
  void itIsPromotedIfItsPrimaryReturnsEmpty(Mode mode) {
    start(mode, 1);
    missWritesAndLosePrimary();
    if (mode == Mode.SENTINEL) {
      primary.wipe().start();
    } else {
      ClusterDeployment.restoreData(primary, managers.getFirst().disk().copy()).start();
    }
    assertThat(awaitSuccessor().call("LINDEX", LIST, "0")).isEqualTo("v0");
  }

  @ParameterizedTest
  @EnumSource
  void aReplicaThatHasCaughtUpUnderLoadIsPromotedAgain(Mode mode) {
    start(mode, 1);
    replicas.getFirst().pause(2_000);
    for (int i = 0; i < 100; i++) {
      assertThat(write(primary, 1_200)).isEqualTo("OK");
      scenario.run(20);
    }
    assertThat(primary.info("vigil_in_sync_replicas")).isEqualTo("1");
    primary.kill();
    awaitSuccessor();
    primary.start();
    assertNothingLost();
  }

  @ParameterizedTest
  @EnumSource
  void zeroMakesReplicationAsynchronousAgain(Mode mode) {
    start(mode, 1);
    primary.require("CONFIG", "SET", "vigil-min-replicas-to-answer", "0");
    scenario.run(100);
    scenario.partition(replicas, List.of(primary), LONG_MS);
    assertThat(write(primary, 10)).isEqualTo("OK");
    primary.kill();
    assertThat(write(awaitSuccessor(), 3_500)).isEqualTo("OK");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void writesGoOnWithoutSentinels(boolean frozen) {
    start(Mode.SENTINEL, 2);
    managers.forEach(frozen ? each -> each.pause(LONG_MS) : SimMachine::kill);
    for (int i = 0; i < 40; i++) {
      assertThat(write(primary, 10)).isEqualTo("OK");
      scenario.run(1_000);
    }
  }

  @Test
  void withoutTheReplicaTooNothingIsServedUntilTheOperatorAcceptsTheRisk() {
    start(Mode.SENTINEL, 1);
    managers.forEach(SimMachine::kill);
    scenario.run(60_000);
    replicas.getFirst().kill();
    assertThat(write(primary, 5_000)).startsWith("INDOUBT");
    assertThat(write(primary, 10)).startsWith("READONLY").contains(ACCEPT_LOSS);
    assertThat(primary.call("LLEN", LIST)).startsWith("READONLY").contains(ACCEPT_LOSS);
    assertThat(primary.log()).anyMatch(line -> line.contains(ACCEPT_LOSS));

    primary.require(ACCEPT_LOSS.split(" "));
    assertThat(write(primary, 10)).isEqualTo("OK");
    primary.kill().start();
    assertThat(write(primary, 3_000)).isEqualTo("OK");
  }

  @Test
  void aRestartedPrimaryWaitsForItsSentinelsHoweverLongTheyHaveBeenAway() {
    start(Mode.SENTINEL, 1);
    managers.forEach(SimMachine::kill);
    scenario.run(60_000);
    primary.kill().start();
    scenario.run(6_000);
    assertThat(write(primary, 10)).contains(ACCEPT_LOSS);
    managers.getFirst().start();
    assertThat(write(primary, 3_000)).isNotEqualTo("OK");
    managers.getLast().start();
    scenario.await("writes", 2_000, () -> write(primary, 100).equals("OK"));
  }

  @Test
  void aCutOffPrimaryThatIsOnlyReadStopsServingToo() {
    start(Mode.SENTINEL, 1);
    isolate(primary);
    scenario.await("a refusal", 6_000, () -> primary.call("LLEN", LIST).startsWith("READONLY"));
    assertThat(primary.info("vigil_reads")).isEqualTo("no-lease");
  }

  @Test
  void aReplicaThatTheOperatorPromotesWithoutSentinelsServesAlsoAfterARestart() {
    start(Mode.SENTINEL, 1);
    managers.forEach(SimMachine::kill);
    primary.kill();
    SimMachine replica = replicas.getFirst();
    replica.config(replica.config() + "replicaof 10.0.0.1 6379\n").kill().start();
    replica.require("REPLICAOF", "NO", "ONE");
    assertThat(write(replica, 100)).isEqualTo("OK");
    scenario.run(100);
    replica.kill().start();
    assertThat(write(replica, 12_000)).isEqualTo("OK");
  }

  @Test
  void acceptingTheRiskDoesNotOverwriteAReplicaWithNewerData() {
    start(Mode.SENTINEL, 1);
    SimDisk older = primary.disk().copy();
    assertThat(write(primary, 100)).isEqualTo("OK");
    managers.forEach(SimMachine::kill);
    primary.kill().restore(older).start();
    scenario.run(3_000);
    assertThat(primary.call(ACCEPT_LOSS.split(" "))).startsWith("ERR A replica has newer data");
    assertThat(replicas.getFirst().call("LLEN", LIST)).isEqualTo("2");
  }

  @Test
  void anOperatorCanPromoteAReplicaThatHasLongBeenCutOff() {
    start(Mode.SENTINEL, 1);
    scenario.partition(replicas, List.of(primary), LONG_MS);
    assertThat(write(primary, 1_200)).isEqualTo("OK");
    scenario.run(100_000);
    primary.kill();
    scenario.run(5_000);
    managers.getFirst().require("SENTINEL", "FAILOVER", SentinelGroup.NAME);
    assertThat(write(awaitSuccessor(), 3_000)).isEqualTo("OK");
  }

  @Test
  void aBindingThatCouldNotBeSavedIsSavedLater() {
    start(Mode.SENTINEL, 1);
    managers.forEach(SimMachine::kill);
    scenario.run(100);
    primary.require(ACCEPT_LOSS.split(" "));
    scenario.run(100);
    primary.disk().full(true);
    managers.forEach(SimMachine::start);
    scenario.run(3_000);
    primary.disk().full(false);
    scenario.run(2_000);
    isolate(primary);
    assertThat(primary.kill().start().info("vigil_sentinel_quorum")).isEqualTo("2");
  }

  @Test
  void aPlannedFailoverIsRefusedWhileTheSuccessorCouldNotBeConfirmed() {
    start(Mode.SENTINEL, 1);
    managers.subList(1, 3).forEach(SimMachine::kill);
    scenario.run(100);
    assertThat(managers.getFirst().call("SENTINEL", "FAILOVER", SentinelGroup.NAME))
        .startsWith("NOQUORUM");
  }

  @Test
  void aSentinelThatCannotSaveTheSetDoesNotConfirmIt() {
    start(Mode.SENTINEL, 1);
    managers.subList(1, 3).forEach(each -> each.slowDisk(1_500));
    replicas.getFirst().kill();
    assertThat(write(primary, 1_400)).isNotEqualTo("OK");
  }

  @ParameterizedTest
  @EnumSource
  void writesWaitOnlyWhileAReplicaMayBePromoted(Mode mode) {
    start(mode, 2);
    String directive = mode == Mode.SENTINEL ? "replica-priority" : "cluster-replica-no-failover";
    SimMachine distant = replicas.getLast();
    scenario.network.distance(Scenario.ways(List.of(primary), List.of(distant)), 60);
    assertThat(write(primary, 100)).isNotEqualTo("OK");

    distant.require("CONFIG", "SET", directive, mode == Mode.SENTINEL ? "0" : "yes");
    scenario.run(1_500);
    assertThat(write(primary, 10)).isEqualTo("OK");
    assertThat(primary.info("vigil_in_sync_replicas")).isEqualTo("1");

    distant.require("CONFIG", "SET", directive, mode == Mode.SENTINEL ? "100" : "no");
    scenario.run(1_500);
    assertThat(write(primary, 100)).isNotEqualTo("OK");
    assertThat(primary.info("vigil_in_sync_replicas")).isEqualTo("2");
  }

  @Test
  void aValidityFactorOfZeroPromotesNoReplicaThatLacksWrites() {
    start(Mode.CLUSTER, 1, "cluster-replica-validity-factor 0");
    missWritesAndLosePrimary();
    scenario.run(15_000);
    assertThat(replicas.getFirst().isPrimary()).isFalse();
  }

  @Test
  void writesGoOnAloneOnceTheSentinelsNoLongerMonitorThePrimary() {
    start(Mode.SENTINEL, 1);
    managers.forEach(each -> each.require("SENTINEL", "REMOVE", SentinelGroup.NAME));
    replicas.getFirst().require("REPLICAOF", "NO", "ONE");
    assertThat(write(primary, 10)).isEqualTo("OK");
  }

  @Test
  void sentinelsNeedNoMoreRightsThanRedissManualGivesThem() {
    String rights = "+multi +slaveof +ping +exec +subscribe +config|rewrite +role +publish +info";
    sentinels =
        SentinelGroup.start(
            scenario,
            2,
            "user watcher on >pw allchannels +client|setname +client|kill +script|kill " + rights,
            "sentinel auth-user mymaster watcher\nsentinel auth-pass mymaster pw");
    primary = sentinels.primary();
    assertThat(write(primary, 100)).isEqualTo("OK");
    isolate(primary);
    assertThat(write(primary, 5_000)).isNotEqualTo("OK");
    assertNothingLost();
  }

  @Test
  void butNotIfSomeAreOnlySilent() {
    start(Mode.SENTINEL, 1);
    managers.getFirst().kill();
    scenario.run(2_000);
    isolate(primary, managers.getFirst());
    assertThat(write(primary, 8_000)).isNotEqualTo("OK");
  }

  @Test
  void howeverLongTheyAreSilent() {
    start(Mode.SENTINEL, 1);
    List<SimMachine> minority = List.of(primary, managers.getFirst());
    scenario.partition(
        minority, List.of(replicas.getFirst(), managers.get(1), managers.get(2)), 7_200_000);
    awaitSuccessor();
    scenario.run(3_700_000);
    assertThat(write(primary, 8_000)).isNotEqualTo("OK");
  }

  @Test
  void aSentinelThatHasMissedTheRemovalLearnsItBeforeItLeads() {
    start(Mode.SENTINEL, 1);
    SimMachine absent = managers.getFirst();
    absent.kill();
    missWritesAndLosePrimary();
    managers.getLast().kill();
    absent.start();
    scenario.run(15_000);
    assertThat(replicas.getFirst().isPrimary()).isFalse();
    assertThat(Stream.of(absent, managers.get(1)).map(SimMachine::config))
        .allMatch(text -> text.matches("(?s).* in-sync=\\d+%2f .*"));
  }
}
