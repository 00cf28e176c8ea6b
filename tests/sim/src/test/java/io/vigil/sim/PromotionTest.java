package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fences, and role changes of nodes in awkward states. */
final class PromotionTest {
  private static final String LEADER = "a".repeat(40);
  private static final String RIVAL = "b".repeat(40);

  private final Scenario scenario = new Scenario(1);

  private void awaitPrimary(SentinelGroup group, int index) {
    scenario.await("a failover", 4_000, () -> group.primary() == group.server(index));
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "200"})
  void thePreferredReplicaFirstCatchesUpFromTheNewest(String priorityOfNewest) {
    SentinelGroup group = SentinelGroup.start(scenario, 3, "vigil-min-replicas-to-answer 1", "");
    group.server(2).call("CONFIG", "SET", "replica-priority", priorityOfNewest);
    scenario.partition(List.of(group.server(0)), List.of(group.server(1)), 60_000);
    assertThat(group.server(0).call("SET", "key", "value")).isEqualTo("OK");

    group.server(0).kill();

    awaitPrimary(group, 1);
    assertThat(group.server(1).call("GET", "key")).isEqualTo("value");
  }

  @Test
  void replicasStayPromotableWhenThePingPeriodIsShortened() {
    SentinelGroup group = SentinelGroup.start(scenario, 3, "", "");
    group.sentinel(0).require("SENTINEL", "DEBUG", "ping-period", "4");
    scenario.run(25);

    assertThat(group.sentinel(0).call("SENTINEL", "FAILOVER", SentinelGroup.NAME)).isEqualTo("OK");
  }

  @Test
  void anEpochIsGrantedToOneLeaderAlsoAfterAPowerLoss() {
    scenario.server("10.0.0.1", "repl-diskless-sync-delay 0");
    SimMachine replica = scenario.server("10.0.0.2", "replicaof 10.0.0.1 6379");
    scenario.run(2_000);
    assertThat(replica.call("REPLCONF", "FENCE", "7", "LEADER", LEADER)).isEqualTo("OK");

    replica.powerOff().start();
    scenario.run(2_000);

    assertThat(replica.info("master_link_status")).isEqualTo("down");
    assertThat(replica.call("REPLCONF", "FENCE", "7", "LEADER", RIVAL)).contains("FENCED 7");
    assertThat(replica.call("REPLCONF", "FENCE", "8", "LEADER", RIVAL)).isEqualTo("OK");
    assertThat(replica.call("REPLCONF", "PROMOTE", "7")).contains("FENCED 8");
    assertThat(replica.call("REPLCONF", "UNFENCE", "7")).contains("FENCED 8");
    scenario.run(31_000);
    assertThat(replica.info("master_link_status")).isEqualTo("up");
    assertThat(replica.call("REPLCONF", "PROMOTE", "8")).contains("FENCED 8");
  }

  @Test
  void aPromotionByAStockLeaderIsNotUndoneBeforeItCanBeAnnounced() {
    ScriptedGroup group = new ScriptedGroup(1);
    group.start(1, "repl-diskless-sync-delay 0");
    group.start(2, "replicaof 10.0.0.1 6379");
    group.run(2_000);
    group.start(3, "sentinel monitor mymaster 10.0.0.1 6379 2");
    group.run(2_000);
    assertThat(group.text(3, "SENTINEL DEBUG info-period 500")).isEqualTo("OK");
    group.list(3, "SENTINEL is-master-down-by-addr 10.0.0.1 6379 1 " + LEADER);

    assertThat(group.text(2, "REPLICAOF NO ONE")).isEqualTo("OK");

    group.run(7_000);
    assertThat(group.text(2, "INFO replication")).contains("role:master");
    group.run(3_000);
    assertThat(group.text(2, "INFO replication")).as("never announced").contains("role:slave");
  }

  @Test
  void anAbandonedFenceStartsAnElectionThatKeepsThePrimary() {
    SentinelGroup group = SentinelGroup.start(scenario, 2, "", "");
    SimMachine replica = group.server(1);
    replica.call("REPLCONF", "FENCE", "7", "LEADER", LEADER);

    scenario.await("the fence to be lifted", 25_000, replica.node().replica()::isConnected);

    assertThat(group.primary()).isSameAs(group.server(0));
    assertThat(replica.call("REPLCONF", "PROMOTE", "7")).contains("FENCED");
  }

  @Test
  void sentinelsThatLostTheirEpochRetryAboveTheGrantedOne() {
    SentinelGroup group = SentinelGroup.start(scenario, 2, "", "");
    group.server(1).call("REPLCONF", "FENCE", "70", "LEADER", LEADER);
    group.server(1).call("REPLCONF", "UNFENCE", "70");

    group.server(0).kill();

    awaitPrimary(group, 1);
    assertThat(group.server(1).info("vigil_epoch")).isEqualTo("71");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"CONFIG SET maxmemory 1", "CLIENT PAUSE 60000 WRITE", "CLIENT PAUSE 60000 ALL"})
  void aPlannedFailoverSwapsTheRolesWhateverStateBothNodesAreIn(String command) {
    SentinelGroup group = SentinelGroup.start(scenario, 2, "", "");
    group.server(0).call("SET", "key", "value");
    group.server(1).call(command.split(" "));
    scenario.run(2_500);
    group.server(0).call(command.split(" "));

    assertThat(group.sentinel(0).call("SENTINEL", "FAILOVER", "mymaster")).isEqualTo("OK");

    awaitPrimary(group, 1);
    group.awaitHealthy();
    assertThat(group.server(1).call("GET", "key")).isEqualTo("value");
    assertThat(group.server(0).config()).contains("replicaof 10.0.0.2");
    assertThat(group.server(1).config()).doesNotContain("replicaof");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "sentinel auth-user mymaster old\nsentinel auth-pass mymaster pw"})
  void aFailoverWorksWithoutConfigAndWithAnAclUserThatLacksReplconf(String sentinelConfig) {
    String config = "rename-command CONFIG \"\"\nuser old on >pw allchannels +@all -replconf";
    SentinelGroup group = SentinelGroup.start(scenario, 2, config, sentinelConfig);

    group.server(0).kill();
    awaitPrimary(group, 1);
    group.server(0).start();

    assertThat(group.awaitHealthy().server(0).config()).contains("replicaof 10.0.0.2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"PING", "CLIENT PAUSE 5000 WRITE"})
  void aWorkerCanRecordTheJobItPoppedAndGetsNoOtherBeforeAPlannedFailover(String preparation) {
    SentinelGroup group = SentinelGroup.start(scenario, 2, "", "");
    SimMachine old = group.server(0);
    old.call("RPUSH", "jobs", "first", "second");
    SimClient worker = old.connect();
    assertThat(worker.call("BLPOP", "jobs", "0")).contains("first");

    old.connect().send(preparation.split(" ")).send("FAILOVER");
    scenario.run(50);

    assertThat(worker.call("SADD", "unacked", "first")).isEqualTo("1");
    assertThat(worker.call("BLPOP", "jobs", "0")).isEqualTo(SimClient.CLOSED);
    awaitPrimary(group, 1);
    assertThat(group.server(1).call("SMEMBERS", "unacked")).isEqualTo("[first]");
    assertThat(group.server(1).call("LRANGE", "jobs", "0", "-1")).isEqualTo("[second]");
  }

  @Test
  void ckquorumAndTheLogSayWhenNoReplicaWouldObey() {
    SentinelGroup group = SentinelGroup.start(scenario, 2, "rename-command SLAVEOF OBEY", "");
    SimMachine sentinel = group.sentinel(0);
    scenario.run(7_000);

    assertThat(sentinel.call("SENTINEL", "CKQUORUM", "mymaster"))
        .contains("NOGOODSLAVE", "unknown command");
    assertThat(sentinel.log()).anyMatch(line -> line.contains("would fail: NOGOODSLAVE"));

    sentinel.call("SENTINEL", "SET", "mymaster", "rename-command", "SLAVEOF", "OBEY");
    scenario.run(11_000);
    assertThat(sentinel.call("SENTINEL", "CKQUORUM", "mymaster")).startsWith("OK");

    group.server(1).kill();
    scenario.run(2_000);
    assertThat(sentinel.call("SENTINEL", "CKQUORUM", "mymaster"))
        .contains("no replica can be promoted");
  }

  @Test
  void withoutSentinelsFailoverClosesNoClientAndRewritesNoFile() {
    SimMachine primary = scenario.server("10.0.0.1", "repl-diskless-sync-delay 0");
    scenario.server("10.0.0.2", "replicaof 10.0.0.1 6379");
    scenario.run(2_000);
    SimClient client = primary.connect();

    assertThat(client.call("FAILOVER")).isEqualTo("OK");
    scenario.run(1_000);

    assertThat(client.call("SET", "key", "value")).contains("READONLY");
    assertThat(primary.config()).doesNotContain("replicaof");
  }
}
