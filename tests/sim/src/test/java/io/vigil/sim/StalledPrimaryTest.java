package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.spec.Obstacle;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A primary that may have been replaced without its knowledge. */
@Tag("extended")
class StalledPrimaryTest {
  private final Scenario scenario = new Scenario(1);
  private SentinelGroup group;

  private SimMachine start(int size, String serverConfig, String sentinelConfig) {
    group = SentinelGroup.start(scenario, size, serverConfig, sentinelConfig);
    group.awaitGroupId();
    scenario.run(2_500);
    return group.primary();
  }

  private static SimClient connect(SimMachine node) {
    SimClient client = node.connect();
    assertThat(client.call("PING")).isEqualTo("PONG");
    return client;
  }

  private static Obstacle obstacle(SimMachine node) {
    return node.node().replication().service.forWrites();
  }

  @ParameterizedTest
  @ValueSource(longs = {800, 1_000, 1_100, 1_200, 1_300, 1_500, 4_000, 20_000})
  void noWriteAcknowledgedAfterAFreezeIsLost(long frozenMs) {
    SimMachine primary = start(2, "", "");
    SimClient client = connect(primary);

    primary.pause(frozenMs);
    String reply = SimClient.text(client.send("SET", "key", "value").read(frozenMs + 2_000));
    group.awaitHealthy();

    assertThat(reply).isEqualTo(group.primary() == primary ? "OK" : SimClient.CLOSED);
  }

  @Test
  void aPrimaryThatKeptItsPlaceServesAtOnce() {
    SimMachine primary = start(2, "replica-priority 0", "");
    group.set("quorum", 4);
    SimClient client = connect(primary);

    primary.pause(3_000);
    client.send("SET", "key", "value");
    scenario.run(3_050);

    assertThat(obstacle(primary)).isEqualTo(Obstacle.UNCONFIRMED);
    assertThat(client.read(400).asText()).isEqualTo("OK");
    assertThat(obstacle(primary)).isNull();
  }

  @Test
  void aPausedPrimaryDoesNotClaimToAcceptWrites() {
    SimMachine server = scenario.server("10.0.0.1");
    server.require("CLIENT", "PAUSE", "1000", "WRITE");
    assertThat(obstacle(server)).isEqualTo(Obstacle.PAUSED);
    scenario.run(1_001);
    assertThat(obstacle(server)).isNull();
  }

  @Test
  void aBacklogOfOldHellosConfirmsNothing() {
    SimMachine primary = scenario.server("10.0.0.1", "repl-diskless-sync-delay 0");
    scenario.server("10.0.0.2", "replicaof 10.0.0.1 6379");
    scenario.run(1_000);
    String from = "10.0.1.1,26379," + "a".repeat(40);
    String[] old = {"PUBLISH", "__sentinel__:hello", from + ",0,mymaster,10.0.0.1,6379,0"};
    SimClient sentinel = connect(primary);
    sentinel.call("CLIENT", "SETNAME", "sentinel-aaaaaaaa-cmd");
    sentinel.call(old);
    SimClient client = connect(primary);

    primary.pause(3_000);
    client.send("SET", "key", "value");
    scenario.run(3_000);
    for (int i = 0; i < 100; i++) {
      assertThat(sentinel.call(old)).startsWith("TRYAGAIN");
      scenario.run(3);
    }
    sentinel.call("PUBLISH", "__sentinel__:hello", from + ",1,mymaster,10.0.0.2,6379,1");
    scenario.run(200);
    sentinel.call(old);

    assertThat(client.read().asText()).isEqualTo(SimClient.CLOSED);
    scenario.run(200);
    assertThat(obstacle(primary)).isEqualTo(Obstacle.UNCONFIRMED);
  }

  @Test
  void itServesIfNoSentinelReplies() {
    SimMachine primary = start(2, "", "");
    SimClient client = connect(primary);
    group.sentinels().forEach(SimMachine::kill);

    primary.pause(3_000);

    assertThat(client.send("SET", "key", "value").read(5_700).asText()).isEqualTo("OK");
  }

  @Test
  void aStallShorterThanDownAfterDelaysNobody() {
    SimMachine primary = start(2, "", "sentinel down-after-milliseconds mymaster 30000");
    SimClient client = connect(primary);

    primary.pause(15_000);

    assertThat(client.send("SET", "key", "value").read(15_020).asText()).isEqualTo("OK");
  }

  @Test
  void aReplyThatWasProducedBeforeTheStallIsNotSent() {
    SimMachine primary =
        start(2, "appendonly yes\nappendfsync always\nvigil-min-replicas-to-answer 0", "");
    SimClient client = connect(primary);

    primary.slowFsync(4_000);
    client.send("SET", "key", "value");
    scenario.run(3_000);
    primary.slowFsync(0);

    assertThat(client.read().asText()).startsWith("INDOUBT");
    assertThat(group.awaitHealthy().primary()).isNotEqualTo(primary);
  }

  @ParameterizedTest
  @ValueSource(strings = {"vigil-min-sentinels-to-write 2", "vigil-consistency strong"})
  void trackingClientsOfAnIsolatedPrimaryAreClosed(String config) {
    SimMachine primary = start(3, "appendonly yes\nappendfsync always\n" + config, "");
    assertTrackingEndsOnIsolation(primary);
  }

  @Test
  void trackingClientsOfAClusterMinorityAreClosed() {
    ClusterDeployment cluster = new ClusterDeployment(scenario, 1);
    assertTrackingEndsOnIsolation(cluster.primary());
  }

  private void assertTrackingEndsOnIsolation(SimMachine primary) {
    SimClient plain = connect(primary);
    SimClient receiver = connect(primary);
    SimClient caching = connect(primary);
    assertThat(caching.call("CLIENT", "TRACKING", "ON", "REDIRECT", receiver.call("CLIENT", "ID")))
        .isEqualTo("OK");
    scenario.run(1_000);
    assertThat(caching.isClosed()).isFalse();

    List<SimMachine> others = scenario.machines().stream().filter(m -> m != primary).toList();
    scenario.partition(List.of(primary), others, 60_000);
    scenario.await("an obstacle", 20_000, () -> obstacle(primary) != null);
    scenario.run(1_000);

    assertThat(List.of(caching, receiver)).allMatch(SimClient::isClosed);
    assertThat(plain.isClosed()).isFalse();
  }
}
