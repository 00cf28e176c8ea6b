package io.vigil.sim;

import static io.vigil.sim.StrongGroupTest.DURABLE;
import static io.vigil.sim.StrongGroupTest.hasVoters;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With {@code appendfsync always}, a primary and its replicas fsync a write at the same time. */
@Tag("extended")
final class ParallelFsyncTest {
  private static final String ACKNOWLEDGED =
      "appendonly yes\nappendfsync always\nvigil-min-replicas-to-answer 1";

  private final Scenario scenario = new Scenario(1);
  private SentinelGroup group;

  private SimMachine start(String config) {
    group = SentinelGroup.start(scenario, 3, config, "");
    SimMachine primary = group.awaitHealthy().primary();
    if (config.equals(DURABLE)) {
      scenario.await("3 voters", 20_000, () -> hasVoters(primary, 3));
    }
    scenario.run(2_000);
    primary.require("SET", "key", "old");
    scenario.run(100);
    return primary;
  }

  private long writeMs(SimMachine primary) {
    long startMs = scenario.nowMs();
    primary.require("SET", "key", "new");
    return scenario.nowMs() - startMs;
  }

  private static String within(long timeoutMs, SimClient client) {
    return SimClient.text(client.read(timeoutMs));
  }

  @ParameterizedTest
  @ValueSource(strings = {DURABLE, ACKNOWLEDGED})
  void aWriteTakesOneFsync(String config) {
    SimMachine primary = start(config);
    group.servers().forEach(each -> each.slowFsync(100));

    assertThat(writeMs(primary)).isBetween(100L, 125L);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void oneSlowDiskCostsNothingInStrongMode(int slow) {
    SimMachine primary = start(DURABLE);
    group.server(slow).slowFsync(1_000);

    for (int i = 0; i < 20; i++) {
      assertThat(writeMs(primary)).isLessThan(25);
      assertThat(within(25, group.server(slow).connect().send("PING"))).isEqualTo("PONG");
    }
  }

  @Test
  void aPrimaryThatWasOvertakenKeepsItsIdAndLosesNoWrite() {
    SimMachine primary = start(DURABLE);
    String id = new String(primary.disk().contentOf("dump.rdb.voter")).split(" ")[1];
    primary.slowDisk(5_000);
    primary.require("SET", "other", "1");
    primary.require("SET", "key", "new");

    primary.powerOff().start();
    primary.slowDisk(0);

    scenario.await(
        "3 voters", 20_000, () -> group.primary() != null && hasVoters(group.primary(), 3));
    assertThat(group.awaitHealthy().primary().call("GET", "key")).isEqualTo("new");
    assertThat(new String(primary.disk().contentOf("dump.rdb.voter"))).contains(id);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void writesThatWaitForASlowDiskTakeBoundedMemory(int slow) {
    SimMachine primary = start(DURABLE);
    group.server(slow).slowFsync(60_000);

    for (int i = 0; i < 30; i++) {
      primary.require("SET", "key", "x".repeat(100_000));
    }

    assertThat(group.server(slow).info("aof_pending_bio_fsync")).isEqualTo("1");
    assertThat(Long.parseLong(group.server(slow).info("mem_aof_buffer"))).isLessThan(500_000);
  }

  @Test
  void aMajorityOfHangingDisksIsReportedAsNoQuorum() {
    SimMachine primary = start(DURABLE);
    group.servers().subList(1, 3).forEach(each -> each.slowFsync(15_000));
    primary.connect().send("SET", "key", "new");

    scenario.await("no quorum", 11_000, primary.node().replication().service::lacksQuorum);
    group.servers().forEach(each -> each.slowFsync(0));
    scenario.await(
        "service",
        20_000,
        () -> group.primary() != null && group.primary().call("SET", "key", "1").equals("OK"));
  }

  @Test
  void waitaofCountsThePrimaryOnlyAfterItsOwnFsync() {
    SimMachine primary = start(DURABLE);
    primary.slowFsync(500);
    SimClient client = primary.connect();
    client.call("SET", "key", "new");

    assertThat(client.call("WAITAOF", "1", "2", "100")).isEqualTo("[0, 2]");
    assertThat(client.call("WAITAOF", "1", "2", "0")).isEqualTo("[1, 2]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"GET key", "EVAL_RO return(1) 0"})
  void outsideStrongModeNoReplyShowsAWriteBeforeThePrimarysFsync(String command) {
    SimMachine primary = start(ACKNOWLEDGED);
    primary.require("CONFIG", "SET", "notify-keyspace-events", "E$");
    SimClient subscriber = primary.connect();
    subscriber.call("SUBSCRIBE", "__keyevent@0__:set");
    primary.slowFsync(300);
    SimClient writer = primary.connect().send("SET", "key", "new");
    scenario.run(20);
    List<SimClient> waiting =
        List.of(writer, subscriber.send("PING"), primary.connect().send(command.split(" ")));

    assertThat(within(25, primary.connect().send("PING"))).isEqualTo("PONG");
    waiting.forEach(each -> assertThat(within(70, each)).isEqualTo(SimClient.TIMEOUT));
    waiting.forEach(
        each -> assertThat(within(150, each)).isNotIn(SimClient.TIMEOUT, SimClient.CLOSED));
  }

  @Test
  void outsideStrongModeAReadDoesNotWaitForTheReplicas() {
    SimMachine primary = start(ACKNOWLEDGED);
    primary.slowFsync(100);
    scenario.delay(List.of(primary), group.servers().subList(1, 3), 300, 60_000);
    SimClient writer = primary.connect().send("SET", "key", "new");
    scenario.run(20);
    writer.send("GET", "key");

    assertThat(within(120, primary.connect().send("GET", "key"))).isEqualTo("new");
    assertThat(within(100, writer)).isEqualTo(SimClient.TIMEOUT);
    assertThat(List.of(within(2_000, writer), within(10, writer))).containsExactly("OK", "new");
  }

  @ParameterizedTest
  @ValueSource(strings = {"appendfsync no", "appendonly no", "vigil-min-replicas-to-answer 0"})
  void aChangeOfConfigurationStillFsyncsWhatRepliesWaitFor(String change) {
    SimMachine primary = start(ACKNOWLEDGED);
    primary.slowDisk(60_000);
    SimClient writer = primary.connect().send("SET", "key", "new");
    assertThat(within(100, writer)).isEqualTo(SimClient.TIMEOUT);

    primary.require(("CONFIG SET " + change).split(" "));

    assertThat(within(50, writer)).isEqualTo("OK");
    scenario.machines().forEach(SimMachine::powerOff);
    primary.start();
    scenario.await("the load", 20_000, () -> primary.call("GET", "key").equals("new"));
  }

  @Test
  void aFailedFsyncReleasesNoReplyOutsideStrongMode() {
    SimMachine primary = start(ACKNOWLEDGED);
    primary.disk().failSyncs(1);

    assertThat(primary.call("SET", "key", "new")).isEqualTo(SimClient.CLOSED);
    assertThat(primary.isAlive()).isFalse();
  }

  @Test
  void aPlannedFailoverWaitsForTheFsyncThatRepliesWaitFor() {
    SimMachine primary = start(ACKNOWLEDGED);
    primary.slowFsync(200);
    SimClient writer = primary.connect().send("SET", "key", "new");
    scenario.run(20);

    primary.require("FAILOVER");

    assertThat(within(1_000, writer)).isEqualTo("OK");
    scenario.await("the hand-over", 1_000, () -> !primary.isPrimary());
  }

  @ParameterizedTest
  @ValueSource(strings = {DURABLE, ACKNOWLEDGED})
  void aManualClusterFailoverWaitsForItToo(String config) {
    ClusterDeployment cluster = new ClusterDeployment(scenario, 2, config);
    scenario.run(5_000);
    SimMachine primary = cluster.primary();
    List<SimMachine> replicas =
        scenario.machines().stream().filter(each -> !each.isPrimary()).toList();
    primary.slowDisk(200);
    replicas.getLast().slowDisk(200);
    SimClient writer = primary.connect().send("SET", ClusterDeployment.TAG, "new");
    scenario.run(20);

    replicas.getFirst().require("CLUSTER", "FAILOVER");

    assertThat(within(1_000, writer)).isEqualTo("OK");
    scenario.await("the hand-over", 1_000, replicas.getFirst()::isPrimary);
  }
}
