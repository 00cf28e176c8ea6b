package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A primary that replies but cannot do its job. */
@Tag("extended")
final class UnfitPrimaryTest {
  private static final String ALWAYS = "appendonly yes\nappendfsync always";
  private static final String GUARDED =
      ALWAYS + "\nvigil-min-replicas-to-answer 1\nvigil-min-sentinels-to-write 2";
  private static final String DOWN_AFTER = "sentinel down-after-milliseconds mymaster 3000";
  private static final String COUNTER = "{b}counter";

  private final Scenario scenario = new Scenario(1);
  private long acknowledged;

  /** Keeps writing to {@code primary} until {@code done} or the time is up; true if done. */
  private boolean write(SimMachine primary, long forMs, BooleanSupplier done) {
    long endMs = scenario.nowMs() + forMs;
    while (scenario.nowMs() < endMs && !done.getAsBoolean()) {
      try (SimClient client = primary.connect()) {
        String reply = SimClient.text(client.send("INCR", COUNTER).read(2_500));
        acknowledged = reply.matches("\\d+") ? Long.parseLong(reply) : acknowledged;
      }
      scenario.run(50);
    }
    return done.getAsBoolean();
  }

  private void assertHasAllAndWrites(SimMachine successor) {
    scenario.await("a write", 1_000, () -> successor.call("SET", "{b}x", "1").equals("OK"));
    assertThat(Long.parseLong(successor.call("GET", COUNTER))).isGreaterThanOrEqualTo(acknowledged);
  }

  private ClusterDeployment cluster(String config) {
    ClusterDeployment cluster =
        new ClusterDeployment(scenario, 2, config, "cluster-node-timeout 2000");
    if (config.contains("strong")) {
      scenario.await("voters", 20_000, () -> StrongGroupTest.hasVoters(cluster.primary(), 3));
    }
    write(cluster.primary(), 1_500, () -> false);
    assertThat(acknowledged).isPositive();
    return cluster;
  }

  private SentinelGroup group(String config) {
    SentinelGroup group = SentinelGroup.start(scenario, 3, config, DOWN_AFTER);
    group.awaitGroupId();
    if (config.contains("strong")) {
      scenario.await("voters", 20_000, () -> StrongGroupTest.hasVoters(group.server(0), 3));
    }
    write(group.server(0), 1_000, () -> false);
    assertThat(acknowledged).isPositive();
    return group;
  }

  private static BooleanSupplier anyLeads(List<SimMachine> nodes) {
    return () -> nodes.stream().anyMatch(SimMachine::isPrimary);
  }

  @ParameterizedTest
  @ValueSource(strings = {"appendonly yes", "save 1 1", "appendonly yes\nvigil-consistency strong"})
  void aClusterPrimaryWithAFullDiskHandsOverToTheReplicaWhoseDiskWorks(String config) {
    ClusterDeployment cluster = cluster(config);
    SimMachine primary = cluster.primary();
    SimMachine healthy = cluster.replicas().getLast();
    if (!config.contains("strong")) {
      cluster.replicas().getFirst().disk().full(true);
      write(primary, 2_500, () -> false);
    }
    List<SimMachine> replicas = cluster.replicas();

    primary.disk().full(true);

    assertThat(write(primary, 5_000, anyLeads(replicas))).isTrue();
    assertHasAllAndWrites(config.contains("strong") ? cluster.primary() : healthy);
  }

  @Test
  void nobodyTakesOverWhenAllDisksAreFull() {
    ClusterDeployment cluster = cluster("appendonly yes");
    cluster.shard().forEach(node -> node.disk().full(true));
    assertThat(write(cluster.primary(), 8_000, anyLeads(cluster.replicas()))).isFalse();
    assertThat(cluster.primary().log()).noneMatch(line -> line.contains("should be replaced"));
  }

  @Test
  void aClusterPrimaryWithASlowDiskHandsOver() {
    ClusterDeployment cluster = cluster(ALWAYS);
    SimMachine primary = cluster.primary();
    List<SimMachine> replicas = cluster.replicas();
    primary.slowFsync(300);

    assertThat(write(primary, 4_000, anyLeads(replicas))).isTrue();
    assertHasAllAndWrites(cluster.primary());
  }

  @ParameterizedTest
  @ValueSource(strings = {ALWAYS, GUARDED})
  void sentinelsReplaceASlowPrimaryWithTheFastReplica(String config) {
    SentinelGroup group = group(config);
    group.server(1).require("CONFIG", "SET", "replica-priority", "1");
    scenario.run(10_000);
    group.server(0).slowFsync(500);
    group.server(1).slowFsync(500);

    assertThat(write(group.server(0), 5_000, group.server(2)::isPrimary)).isTrue();
    scenario.await("the Sentinels", 10_000, () -> group.primary() == group.server(2));
    assertHasAllAndWrites(group.server(2));
    assertThat(write(group.server(2), 5_000, anyLeads(group.servers().subList(0, 2)))).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPrimaryWhoseBackgroundFsyncHangsIsReplaced(boolean clustered) {
    List<SimMachine> nodes =
        clustered
            ? cluster(ALWAYS + "\nvigil-min-replicas-to-answer 1").shard()
            : group(GUARDED).servers();
    List<SimMachine> replicas = nodes.subList(1, 3);
    nodes.getFirst().slowFsync(600_000);
    nodes.getFirst().connect().send("INCR", COUNTER);

    scenario.await("the failover", clustered ? 4_000 : 5_000, anyLeads(replicas));
    SimMachine successor = replicas.stream().filter(SimMachine::isPrimary).findAny().orElseThrow();
    scenario.run(3_000); // The old primary's lease runs out.
    assertHasAllAndWrites(successor);
  }

  @Test
  void nobodyTakesOverWhenAllDisksAreSlow() {
    SentinelGroup group = group(ALWAYS);
    group.servers().forEach(server -> server.slowFsync(500));
    assertThat(write(group.server(0), 12_000, anyLeads(group.servers().subList(1, 3)))).isFalse();
  }

  @Test
  void aBusyEventLoopIsNotTakenForASlowDisk() {
    SentinelGroup group = group(GUARDED);
    group.server(0).slowCpu(300);
    assertThat(write(group.server(0), 12_000, anyLeads(group.servers().subList(1, 3)))).isFalse();
  }

  private static void fill(SimMachine primary) {
    for (int i = 0; i < 20; i++) {
      primary.require("SET", "key" + i, "x".repeat(1_000));
    }
  }

  /** The load of what {@link #fill} wrote then takes over ten seconds. */
  private static void restartSlowly(SimMachine node) {
    // Otherwise PING would wait for the first three seconds, which alone causes a failover.
    String slow = "\nkey-load-delay 600000\nloading-process-events-interval-bytes 1024\n";
    node.kill().config(node.config() + slow).start();
  }

  @ParameterizedTest
  @ValueSource(strings = {"rdbcompression no", ALWAYS, StrongGroupTest.DURABLE})
  void aLongLoadCountsAsDownIfAReplicaHasEverything(String config) {
    SentinelGroup group = group(config);
    SimMachine old = group.server(0);
    fill(old);
    old.save();
    scenario.run(100);
    restartSlowly(old);

    scenario.await("the failover", 5_000, anyLeads(group.servers().subList(1, 3)));
    assertThat(old.info("loading")).isEqualTo("1");
    scenario.await("the Sentinels", 3_000, () -> group.primary() != null && group.primary() != old);
    assertHasAllAndWrites(group.primary());
    scenario.run(30_000);
    assertThat(group.awaitHealthy().primary()).isNotSameAs(old);
  }

  @Test
  void aLongLoadIsAwaitedIfItHoldsWritesThatTheReplicasLack() {
    SentinelGroup group = group(ALWAYS + "\nvigil-min-replicas-to-answer 0");
    SimMachine primary = group.server(0);
    fill(primary);
    scenario.run(100);
    scenario.partition(List.of(primary), group.servers().subList(1, 3), 500);
    primary.require("SET", "last", "only here");
    restartSlowly(primary);

    scenario.run(8_000);
    assertThat(primary.info("loading")).isEqualTo("1");
    scenario.await("the load", 90_000, () -> !primary.node().replication().service.isLoading());
    assertThat(group.awaitHealthy().primary()).isSameAs(primary);
    assertThat(primary.call("GET", "last")).isEqualTo("only here");
  }
}
