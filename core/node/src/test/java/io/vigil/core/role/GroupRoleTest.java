package io.vigil.core.role;

import static io.vigil.core.node.ReplicationTester.ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.CommandTester;
import io.vigil.core.node.TestSocket;
import io.vigil.core.node.WiredGroup;
import io.vigil.core.session.ClientPause;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Role changes and commits in a self-managed group. */
class GroupRoleTest {
  private final WiredGroup group = new WiredGroup(3);
  private final CommandTester primary = group.primary();
  private final CommandTester first = group.replicas().getFirst();
  private final CommandTester second = group.replicas().getLast();
  private final TestSocket client = group.connect(primary);

  private static String failoverTo(CommandTester node) {
    return "FAILOVER TO 127.0.0.1 " + node.node().replication().settings.announcedPort();
  }

  private static String problemOf(CommandTester node) {
    return node.node().replication().service.problem();
  }

  @Test
  void nobodyOutsideTheGroupSetsARole() {
    assertThat(client.call("REPLICAOF h 1")).contains("not allowed in a vigil-group");
    assertThat(first.text("REPLCONF", "FENCE", "9", "LEADER", ID)).contains("elect their primary");
    assertThat(
            client
                .call("FAILOVER TO 127.0.0.2 7001", "FAILOVER TO 127.0.0.1 1")
                .split("is not a replica", -1))
        .hasSize(3);
    TestSocket outsider = group.connect(primary);
    outsider.call("CONFIG SET repl-diskless-sync-delay 0", "REPLCONF listening-port 1 capa eof");
    outsider.call("PSYNC ? -1");
    assertThat(client.call("FAILOVER TO 127.0.0.1 1")).contains("is no voter");
  }

  @Test
  void aFailoverGoesToTheVoterWithTheBestPriorityAndNeverToZero() {
    first.configure("replica-priority", "0");
    second.configure("replica-priority", "0");
    group.advanceMs(1_500);
    assertThat(client.call(failoverTo(first))).contains("replica-priority 0");
    assertThat(client.call("FAILOVER")).contains("requires a connected voter");
    first.configure("replica-priority", "300");
    second.configure("replica-priority", "200");
    group.advanceMs(1_500);
    assertThat(client.call("SET k v", "FAILOVER")).isEqualTo("+OK +OK");
    group.await(
        () -> WiredGroup.serves(second) && problemOf(primary) == null && problemOf(first) == null);
    group.advanceMs(100);
    assertThat(client.call("GET k")).isEqualTo("$1 v");
    assertThat(second.node().replication().counters.fullSyncs).isZero();
  }

  @Test
  void writesResumeAfterFiveSecondsIfTheSuccessorNeverCatchesUp() {
    first
        .node()
        .sessions()
        .pause()
        .pause(ClientPause.Purpose.CLIENT_COMMAND, ClientPause.Mode.WRITE, 60_000);
    assertThat(client.call("SET k 1", failoverTo(first))).isEqualTo("+OK +OK");
    client.send("INCR k");
    group.advanceMs(4_900);
    assertThat(client.read()).isEmpty();
    group.advanceMs(200);
    assertThat(client.read()).isEqualTo(":2");
    assertThat(WiredGroup.serves(primary)).isTrue();
  }

  @Test
  void onlyRepliesThatCouldShowAnUncommittedWriteWait() {
    group.advanceMs(500);
    client.call("MSET clean 1 weight1 1", "RPUSH list 1");
    client.call("GET clean"); // A read renews the lease.
    group.hold(traffic -> traffic.to() == primary);
    assertThat(client.call("SET weight1 2")).isEmpty();
    assertThat(group.connect(primary).call("GET clean", "ECHO x")).isEqualTo("$1 1 $1 x");
    List<TestSocket> waiting =
        Stream.of(
                "GET weight1", "SORT_RO list GET weight*", "DBSIZE", "FUNCTION LIST", "DEL absent")
            .map(command -> group.connect(primary).send(command))
            .toList();
    assertThat(waiting).allMatch(each -> each.read().isEmpty());
    assertThat(primary.node().replication().isCommitted(primary.node().stream().offset()))
        .isFalse();
    group.heal();
    group.advanceMs(25);
    assertThat(waiting)
        .extracting(TestSocket::read)
        .containsExactly("$1 2", "*1 $1 2", ":3", "*0", ":0");
  }

  @Test
  void aNodeIsReadyOnlyWhileItCountsInTheMajority() {
    group.await(() -> problemOf(first) == null);
    assertThat(first.node().replication().isInWorkingGroup()).isTrue();
    assertThat(primary.node().replication().service.hasLostMajority()).isFalse();
    group.hold(traffic -> true);
    group.advanceMs(3_000);
    assertThat(List.of(primary, first)).allMatch(node -> problemOf(node) != null);
    assertThat(primary.node().replication().service.hasLostMajority()).isTrue();
    assertThat(first.node().replication().service.hasLostMajority()).isFalse();
    assertThat(primary.text("FAILOVER", "TO", "127.0.0.1", "7001")).contains("needs a majority");
  }
}
