package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Links after a partition has healed, while TCP still backs off. */
final class SilentLinkTest {
  private static final String LONG_DOWN_AFTER = "sentinel down-after-milliseconds mymaster 30000";
  private static final String KEY = "{b}key";

  private Scenario scenario = new Scenario(1);

  private SentinelGroup start(String config) {
    SentinelGroup group = SentinelGroup.start(scenario, 3, config, LONG_DOWN_AFTER);
    if (config.contains("strong")) {
      scenario.await("voters", 20_000, () -> StrongGroupTest.hasVoters(group.server(0), 3));
    }
    scenario.await("a write", 5_000, () -> writes(group.server(0)));
    return group;
  }

  private static boolean writes(SimMachine node) {
    try (SimClient client = node.connect()) {
      return SimClient.text(client.send("SET", KEY, "value").read(50)).equals("OK");
    }
  }

  /** Cuts {@code primary} off while it has a write to send. */
  private void partition(SimMachine primary, List<SimMachine> others, long durationMs) {
    scenario.network.backOffRetransmissions();
    scenario.partition(List.of(primary), others, durationMs);
    primary.connect().send("SET", KEY, "during");
    scenario.run(durationMs);
  }

  private long msUntil(BooleanSupplier condition) {
    long startMs = scenario.nowMs();
    scenario.await("recovery", 30_000, condition);
    return scenario.nowMs() - startMs;
  }

  @ParameterizedTest
  @CsvSource({
    "vigil-consistency strong, 1500",
    "vigil-consistency strong, 3100",
    "vigil-consistency strong, 15000",
    "vigil-min-replicas-to-answer 1, 6500",
    "min-replicas-to-write 1, 15000",
    "'min-replicas-to-write 1\nrepl-timeout 12', 19500"
  })
  void writesResumeWithinASecondAndWithoutAFullSync(String config, long partitionMs) {
    SentinelGroup group = start(config);
    SimMachine primary = group.server(0);
    String fullSyncs = primary.info("sync_full");

    partition(primary, group.servers().subList(1, 3), partitionMs);

    assertThat(msUntil(() -> writes(primary))).isLessThan(1_000);
    scenario.run(500);
    assertThat(primary.info("sync_full")).isEqualTo(fullSyncs);
    assertThat(primary.info("connected_slaves")).isEqualTo("2");
    assertThat(msUntil(() -> group.divergence() == null)).isLessThan(100);
  }

  @Test
  @Tag("slow")
  @Planted("SILENT_LINK_NOT_REDIALLED")
  void withoutRedialingWritesWaitForTheRetransmission() {
    scenario = new Scenario(1);
    SentinelGroup group = start(StrongGroupTest.STRONG);
    partition(group.server(0), group.servers().subList(1, 3), 15_000);
    assertThat(msUntil(() -> writes(group.server(0)))).isGreaterThan(5_000);
  }

  @ParameterizedTest
  @ValueSource(longs = {7_500, 17_500})
  void sentinelsRenewTheLeaseWithinASecond(long partitionMs) {
    SentinelGroup group = start("vigil-min-sentinels-to-write 2");
    SimMachine primary = group.server(0);
    partition(primary, group.sentinels(), partitionMs);

    scenario.run(700);

    assertThat(primary.call("CLIENT", "LIST").lines())
        .filteredOn(line -> line.contains("-cmd ") && line.contains(" idle=0 "))
        .hasSize(3);
    assertThat(writes(primary)).isTrue();
  }

  @Test
  void aStrongShardWritesAndItsBusFlowsWithinASecond() {
    ClusterDeployment cluster =
        new ClusterDeployment(scenario, 2, StrongGroupTest.STRONG, "cluster-node-timeout 30000");
    SimMachine primary = cluster.primary();
    scenario.await("voters", 20_000, () -> StrongGroupTest.hasVoters(primary, 3));

    partition(primary, cluster.except(primary), 13_000);

    long tookMs = msUntil(() -> writes(primary));
    assertThat(tookMs).isLessThan(900);
    scenario.run(900 - tookMs);
    primary.call("PUBLISH", "news", "healed");
    scenario.run(10);
    for (SimMachine other : cluster.except(primary)) {
      assertThat(other.call("CLUSTER", "INFO")).contains("messages_publish_received:1");
    }
  }

  @Test
  void aLinkIsKeptIfOnlyItCanAvoidAFullSync() {
    SentinelGroup group = start("repl-backlog-size 16kb");
    SimMachine primary = group.server(0);
    scenario.network.backOffRetransmissions();
    scenario.partition(List.of(primary), group.servers().subList(1, 3), 7_000);
    for (int i = 0; i < 20; i++) {
      primary.require("SET", "key" + i, "x".repeat(20_000));
    }

    scenario.run(7_000);
    group.awaitHealthy();

    assertThat(primary.info("sync_full")).isEqualTo("2");
  }

  @Test
  void writesThatAwaitAMajorityStayInTheBacklog() {
    SentinelGroup group = start(StrongGroupTest.STRONG + "\nrepl-backlog-size 16kb");
    SimMachine primary = group.server(0);
    String fullSyncs = primary.info("sync_full");
    scenario.network.backOffRetransmissions();
    scenario.partition(List.of(primary), group.servers().subList(1, 3), 7_000);
    group.server(2).kill(); // It could return after the commit, when the backlog has shrunk.
    for (int i = 0; i < 20; i++) {
      primary.connect().send("SET", "key" + i, "x".repeat(20_000));
    }
    scenario.run(7_000);

    assertThat(msUntil(() -> writes(primary))).isLessThan(1_000);
    assertThat(primary.info("sync_full")).isEqualTo(fullSyncs);
  }

  @Test
  void aBusyPrimaryKeepsItsLinks() {
    SentinelGroup group = start("appendonly yes\nappendfsync always");
    SimMachine primary = group.server(0);
    scenario.run(2_000);
    group.servers().forEach(server -> server.slowFsync(4_000));
    primary.connect().send("SET", KEY, "slow");
    scenario.run(10_000);
    group.servers().forEach(server -> server.slowFsync(0));
    primary.pause(6_000);
    scenario.run(8_000);

    assertThat(primary.info("sync_partial_ok")).isEqualTo("0");
    assertThat(primary.info("sync_full")).isEqualTo("2");
  }

  @Test
  void anIdleLinkIsNotProbed() {
    SimMachine primary = start("").server(0);
    long connections = Long.parseLong(primary.info("total_connections_received"));
    scenario.run(25_000);
    assertThat(Long.parseLong(primary.info("total_connections_received")))
        .isEqualTo(connections + 1);
  }
}
