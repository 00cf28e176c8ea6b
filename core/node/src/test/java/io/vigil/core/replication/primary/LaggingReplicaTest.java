package io.vigil.core.replication.primary;

import static io.vigil.core.node.ReplicationTester.read;
import static io.vigil.core.node.ReplicationTester.say;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.node.ReplicationTester;
import io.vigil.core.node.TestClient;
import io.vigil.core.replication.Standby;
import io.vigil.core.spec.CommandError;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How much backlog a primary keeps for a replica that is slow, distant or absent. */
class LaggingReplicaTest {
  private static final String VALUE = "v".repeat(100_000);

  private final ReplicationTester node =
      new ReplicationTester("repl-backlog-size 16kb", "vigil-backlog-memory 1mb");
  private final PrimarySide primary = node.node.primary();

  private TestClient stuckInSync(int port, String... options) {
    TestClient replica = node.greet(port, options);
    replica.stopReading();
    return replica.send("PSYNC", "?", "-1");
  }

  private void write(int kilobytes) {
    for (int done = 0; done < kilobytes; done += 100) {
      node.client().send("SET", "k", VALUE);
      node.pass(20);
    }
  }

  private boolean wereWritersSlowed() {
    return !node.info("vigil_writers_slowed_ms").equals("0");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyTheReplicaThatIsFurthestBehindIsDropped(boolean connectedFirst) {
    node.configure("vigil-backlog-limit 2mb");
    node.greet(7009);
    List<TestClient> links = List.of(node.greet(7001), node.greet(7002));
    List<TestClient> byLag = connectedFirst ? links : links.reversed();
    byLag.getFirst().send("PSYNC", "?", "-1");
    write(900);
    assertThat(wereWritersSlowed()).isFalse();
    byLag.getLast().send("PSYNC", "?", "-1");
    write(1_400);
    assertThat(byLag).extracting(TestClient::closedBecause).containsExactly("backlog-limit", null);
    assertThat(
            node.logged(
                "Writers are throttled until replica 127.0.0.1:700" + (connectedFirst ? 1 : 2)))
        .isOne();
  }

  @ParameterizedTest
  @CsvSource({"capa vigil-observer, 0", "'', 5001"})
  void writersAreNotSlowedForAnObserverOrAReplicaWithoutProgress(String options, long silentMs) {
    node.configure("vigil-backlog-limit 2mb");
    stuckInSync(7001, options);
    node.pass(silentMs);
    write(1_500);
    assertThat(wereWritersSlowed()).isFalse();
  }

  @Test
  void aStandbyOnASlowLinkIsDroppedOnceAFullSyncWouldBeShorter() {
    TestClient local = stuckInSync(7001);
    TestClient remote = stuckInSync(7002);
    primary.replicas().getLast().remoteWhile(() -> true, Standby.NONE);
    write(1_100);
    assertThat(remote.isClosed()).isFalse();
    write(1_500);
    assertThat(remote.closedBecause()).isEqualTo("standby-link");
    assertThat(local.isClosed()).isFalse();
  }

  @Test
  void aStandbyThatLagsIsNotCountedAndOneThatIsTooSmallGetsNoMoreWrites() {
    Standby troubled =
        new Standby() {
          @Override
          public boolean lags() {
            return true;
          }

          @Override
          public String shortage() {
            return "it has 1 MB";
          }
        };
    TestClient remote = node.replica(7001);
    TestClient local = node.replica(7002);
    node.replica(7003);
    List<Replica> replicas = primary.replicas();
    replicas.get(0).remoteWhile(() -> true, troubled);
    replicas.get(1).remoteWhile(() -> false, troubled);
    replicas.get(2).remoteWhile(() -> true, Standby.NONE);
    assertThat(node.info("connected_slaves")).isEqualTo("2");
    assertThat(node.info("slave2")).contains("port=7001");
    assertThatThrownBy(() -> primary.requireRoom(replicas.getFirst()))
        .isInstanceOf(CommandError.class);
    node.call("SET k v");
    assertThat(read(remote)).isEmpty();
    assertThat(remote.closedBecause()).isEqualTo("standby-memory");
    assertThat(read(local)).contains("SET");
  }

  @ParameterizedTest
  @ValueSource(strings = {"is unreadable", "is read too late", "is written too late"})
  void aSpilledFileIsRemovedIfIt(String fault) {
    TestClient replica = stuckInSync(7001);
    node.world.holdJobs(fault.contains("written"));
    write(6_000);
    replica.startReading();
    node.disk.fail(fault.contains("unreadable") ? "read vigil-backlog.*" : "");
    node.world.holdJobs(fault.contains("late"));
    say(replica, "REPLCONF ACK 0");
    replica.hangUp();
    node.world.holdJobs(false);
    node.call("SET k v");
    assertThat(replica.closedBecause())
        .isEqualTo(fault.contains("late") ? "peer" : "backlog-file-unreadable");
    assertThat(node.disk.count("create vigil-backlog.*")).isPositive();
    assertThat(node.files("vigil-backlog.*")).isEmpty();
  }

  @Test
  void aFailedSpillIsRemovedAndRepeatedAfterTenSeconds() {
    stuckInSync(7001);
    node.disk.fail("write vigil-backlog.*");
    write(6_000);
    assertThat(node.logged("The backlog cannot be written")).isOne();
    assertThat(node.files("vigil-backlog.*")).isEmpty();
    node.disk.fail("");
    node.pass(10_000);
    write(100);
    assertThat(node.files("vigil-backlog.*")).isNotEmpty();
  }

  @ParameterizedTest
  @CsvSource({"true, 500, true", "false, 500, false", "true, 1200, false"})
  void theStreamIsKeptForAMissingMemberWhileThatCostsLittle(
      boolean stillMissing, int kilobytes, boolean kept) {
    node.call("SETRANGE data 2000000 x");
    node.replica(7001).hangUp();
    primary.absentMembers().update(true, false);
    write(kilobytes);
    primary.absentMembers().update(stillMissing, false);
    write(100);
    assertThat(node.node.stream().covers(1)).isEqualTo(kept);
    assertThat(node.files("vigil-backlog.*")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void bytesInFlightAreKeptOnlyWhereRepliesWaitForThem(int required) {
    TestClient replica = node.replica(7001);
    node.configure("vigil-min-replicas-to-answer " + required);
    write(200);
    replica.pump();
    assertThat(node.node.stream().covers(1)).isEqualTo(required == 1);
  }

  @Test
  void theBacklogsTtlCountsFromTheLastReplicaOrAPromotion() {
    node.configure("repl-backlog-ttl 2");
    TestClient replica = node.replica(7001);
    node.pass(5_000);
    replica.hangUp();
    node.pass(2_000);
    node.call("REPLICAOF h 1");
    node.pass(5_000);
    node.call("REPLICAOF NO ONE");
    node.pass(2_000);
    node.greet(7002).hangUp();
    node.configure("repl-backlog-ttl 0");
    node.pass(1_000);
    assertThat(node.info("repl_backlog_active")).isEqualTo("1");
    node.configure("repl-backlog-ttl 3");
    node.pass(1_000);
    assertThat(node.info("repl_backlog_active")).isEqualTo("0");
    node.pass(1_000);
    assertThat(node.logged("backlog freed")).isOne();
    String unrecorded = node.id();
    node.replica(7001);
    assertThat(node.id()).isNotEqualTo(unrecorded);
  }
}
