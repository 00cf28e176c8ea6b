package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.sim.SentinelGroup.Addressing;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Sequences that random seeds hit rarely, as scripts. */
final class SimulatorFindingsTest {
  private static final String LEASE = "vigil-min-sentinels-to-write 2";

  private final Scenario scenario = new Scenario(1);

  @Test
  void raisingDownAfterDoesNotInterruptTheLease() {
    SentinelGroup group = SentinelGroup.start(scenario, 2, LEASE, "");
    scenario.run(3_000);
    group.set("down-after-milliseconds", 30_000);
    assertStaysWritable(group.server(0));
  }

  @Test
  void aPrimaryThatIsAlsoListedUnderAnAliasKeepsItsLease() {
    String alias = "sentinel known-replica mymaster data1.sim 6379";
    SentinelGroup group = SentinelGroup.start(scenario, 2, LEASE, alias);
    assertStaysWritable(group.server(0));
  }

  @Test
  void aFailedSaveIsRetriedAlthoughNoSavePointIsDue() {
    SimMachine server = scenario.server("10.0.0.1", "save 3600 100");
    server.disk().full(true);
    server.call("BGSAVE");
    scenario.run(500);
    assertThat(server.call("PING")).startsWith("MISCONF");

    server.disk().full(false);
    scenario.run(7_000);

    assertThat(server.call("PING")).isEqualTo("PONG");
  }

  @Test
  void aPrimaryThatReturnsWhileItIsReplacedTakesNoWrite() {
    SentinelGroup group = SentinelGroup.start(scenario, 3, "appendonly yes", "");
    group.awaitGroupId();
    SimMachine old = group.server(0);
    scenario.delay(group.servers().subList(1, 2), group.servers().subList(2, 3), 200, 10_000);
    old.call("SHUTDOWN", "NOW");
    scenario.awaitLog("+slave-reconf-inprog", 5_000);

    old.start();

    assertThat(old.call("SET", "key", "value")).isNotEqualTo("OK");
  }

  @Test
  void aPrimaryWithJustEnoughLeasesKeepsThemWhileItDrainsConsumers() {
    SentinelGroup group = SentinelGroup.start(scenario, 2, "vigil-min-sentinels-to-write 3", "");
    SimMachine old = group.server(0);
    old.connect().send("BLPOP", "queue", "0");
    scenario.run(100);

    group.sentinel(0).require("SENTINEL", "FAILOVER", SentinelGroup.NAME);
    scenario.await(
        "the end of its lease", 2_000, () -> !old.node().replication().service.isAuthorized());

    assertThat(old.isPrimary()).isFalse();
  }

  private void assertStaysWritable(SimMachine primary) {
    assertThat(scenario.runUntil(3_000, () -> !primary.node().replication().service.isAuthorized()))
        .isFalse();
  }

  @Test
  void thePrimaryHandsOverToAReplicaThatOnlyTheSentinelKnowsByName() {
    SentinelGroup group = new SentinelGroup(scenario, 2, Addressing.MIXED, "", "");
    failOverTo(group.awaitHealthy(), group.server(1));
    failOverTo(group.awaitHealthy(), group.server(0));
    assertThat(group.sentinel(0).log()).noneMatch(line -> line.contains("does not hand over"));
  }

  @Test
  void aNodeThatRestartedEmptyCanBePromotedSoonAfterItsSync() {
    SentinelGroup group = SentinelGroup.start(scenario, 2, "", "");
    group.server(0).require("SET", "key", "value");
    scenario.run(3_000);
    group.server(0).kill().wipe().start();
    scenario.run(3_000);
    failOverTo(group, group.server(0));
  }

  private void failOverTo(SentinelGroup group, SimMachine target) {
    group.sentinel(0).require("SENTINEL", "FAILOVER", SentinelGroup.NAME);
    scenario.await("the failover", 2_000, () -> group.primary() == target);
  }

  @Test
  void aWriteAfterARestartFromAFileOlderThanTheSentinelsIsSavedAside() {
    SentinelGroup group = SentinelGroup.start(scenario, 2, "repl-diskless-sync no", "");
    SimMachine primary = group.server(0);
    primary.require("SET", "key", "value");
    scenario.run(3_000);
    scenario.delay(List.of(primary), scenario.machines(), 30, 200);
    primary.kill().disk().delete("dump.rdb.replicas"); // As after an upgrade; it would wait.
    primary.start();
    scenario.run(10);
    primary.require("SET", "early", "write");
    assertThat(group.awaitHealthy().primary().call("GET", "key")).isEqualTo("value");
    assertThat(primary.disk().list(".")).anyMatch(name -> name.startsWith("vigil-tail-"));
  }
}
