package io.vigil.core.role;

import static io.vigil.core.node.ReplicationTester.GROUP;
import static io.vigil.core.node.ReplicationTester.ID;
import static io.vigil.core.node.ReplicationTester.OTHER_ID;
import static io.vigil.core.node.ReplicationTester.read;
import static io.vigil.core.node.ReplicationTester.say;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.env.IoError;
import io.vigil.core.node.ReplicationTester;
import io.vigil.core.node.TestClient;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** FAILOVER between asynchronous nodes, at the old primary and at its successor. */
class FailoverCommandTest {
  private ReplicationTester node = new ReplicationTester();
  private final TestClient first = node.replica(7001);
  private final TestClient second = node.replica(7002);

  private void assertState(String role, String state) {
    assertThat(node.info("role")).isEqualTo(role);
    assertThat(node.info("master_failover_state")).isEqualTo(state);
  }

  private void assertAborted(TestClient writer) {
    assertState("master", "no-failover");
    assertThat(read(writer)).isEqualTo("+OK");
  }

  private void stepDownForFirst(TestClient orderer) {
    assertThat(say(orderer, "FAILOVER TO 127.0.0.1 7001")).isEqualTo("+OK");
    node.acknowledge(first);
    assertState("slave", "failover-in-progress");
  }

  private void finish() {
    assertThat(node.handshake()).isEqualTo("PSYNC %s %d FAILOVER", node.id(), node.offset() + 1);
    node.answer("+CONTINUE " + OTHER_ID);
    assertState("slave", "no-failover");
  }

  @Test
  void badRequestsChangeNothing() {
    for (String arguments :
        List.of(
            "NOW",
            "NOW 1",
            "NOW a 1",
            "ABORT FORCE",
            "TIMEOUT",
            "TO a",
            "TIMEOUT 1 TIMEOUT 1",
            "TO a 1 TO a 1",
            "FORCE FORCE")) {
      assertThat(node.call("FAILOVER " + arguments)).as(arguments).isEqualTo("-ERR syntax error");
    }
    assertThat(node.call("FAILOVER TIMEOUT 0")).contains("greater than 0");
    assertThat(node.call("FAILOVER ABORT")).contains("No failover in progress");
    assertThat(node.call("FAILOVER FORCE TIMEOUT 1")).contains("requires both");
    assertThat(node.call("FAILOVER TO 127.0.0.1 7001 FORCE")).contains("requires both");
    assertThat(node.call("FAILOVER TO 127.0.0.1 7003")).contains("is not a replica");
    assertThat(node.call("FAILOVER TO 127.0.0.2 7001")).contains("is not a replica");
    node.configure("repl-diskless-sync-delay 5");
    say(node.greet(7003), "PSYNC ? -1");
    assertThat(node.call("FAILOVER TO 127.0.0.1 7003")).contains("is not online");
    assertAborted(node.client("SET k v"));
    assertThat(new ReplicationTester().call("FAILOVER")).contains("requires connected replicas");
    assertThat(ReplicationTester.syncedReplica().call("FAILOVER")).contains("server is a replica");
  }

  @Test
  void writesAndOtherRoleChangesWaitUntilItIsAborted() {
    assertThat(node.call("FAILOVER")).isEqualTo("+OK");
    assertThat(read(first)).contains("GETACK");
    TestClient writer = node.client("SET k v");
    node.pass(6_000);
    assertState("master", "waiting-for-sync");
    assertThat(node.call("GET k")).isEqualTo("$-1");
    assertThat(node.call("FAILOVER")).contains("already in progress");
    assertThat(node.call("REPLICAOF a 1")).contains("not allowed while failing over");
    assertThat(node.call("PSYNC ? -1")).contains("while failing over");
    assertThat(node.call("SYNC")).contains("while failing over");
    long offset = node.offset();
    node.client("WAIT 2 0");
    assertThat(node.offset()).as("the successor waits for a fixed offset").isEqualTo(offset);
    assertThat(node.call("FAILOVER ABORT")).isEqualTo("+OK");
    assertAborted(writer);
    assertThat(node.logged("FAILOVER to any replica aborted")).isOne();
  }

  @ParameterizedTest
  @CsvSource({"FAILOVER, 7002", "FAILOVER TO 127.0.0.1 7001, 7001"})
  void theNamedReplicaTakesOverOrElseTheFirstWithAllWrites(String command, int successor) {
    node.call("SET k v", command);
    TestClient writer = node.client("SET k late");
    say(first, "REPLCONF ACK " + (node.offset() - 1));
    node.acknowledge(second);
    node.acknowledge(first);
    assertThat(node.link().remoteAddress()).isEqualTo("127.0.0.1:" + successor);
    assertThat(read(writer)).isEmpty();
    finish();
    assertThat(read(writer)).startsWith("-READONLY");
    assertThat(first.isClosed()).as("it must learn the new replication id").isTrue();
  }

  @Test
  void theTimeoutAbortsUnlessForced() {
    node.call("FAILOVER TO 127.0.0.1 7001 TIMEOUT 300");
    assertThat(node.replyAfter(300, node.client("SET k v"))).isEqualTo("+OK");
    assertThat(node.logged("FAILOVER to 127.0.0.1:7001 aborted")).isOne();
    node.call("FAILOVER TO 127.0.0.1 7001 TIMEOUT 300 FORCE");
    first.hangUp();
    node.pass(299);
    assertState("master", "waiting-for-sync");
    node.pass(1);
    finish();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void itEndsOnceNoPossibleSuccessorIsConnected(boolean named) {
    node.call(named ? "FAILOVER TO 127.0.0.1 7001" : "FAILOVER");
    TestClient writer = node.client("SET k v");
    first.hangUp();
    node.pass(100);
    if (!named) {
      assertState("master", "waiting-for-sync");
      second.hangUp();
      node.pass(100);
    }
    assertAborted(writer);
  }

  @ParameterizedTest
  @ValueSource(strings = {"nobody", "Sentinel", "successor"})
  void itEndsOnceTheSuccessorAndTheOrderingSentinelAreSilent(String speaker) {
    TestClient sentinel = node.sentinel();
    say(sentinel, "REPLCONF GROUP " + GROUP + " DOWN-AFTER 400", "FAILOVER TO 127.0.0.1 7001");
    TestClient writer = node.client("SET k v");
    if (!speaker.equals("nobody")) {
      node.pass(1_000);
      say(speaker.equals("Sentinel") ? sentinel : first, "REPLCONF ACK 0");
    }
    // Three quarters of down-after, a second between acknowledgements, and one check.
    assertThat(node.replyAfter(300 + 1_000 + 100, writer)).isEqualTo("+OK");
  }

  @Test
  void aRunningScriptDelaysTheStepDown() {
    node.call("FAILOVER TO 127.0.0.1 7001");
    TestClient script = node.client("SCRIPT DEBUG SYNC", "EVAL_RO return(1) 0");
    node.node
        .primary()
        .acknowledged(node.node.primary().replicas().getFirst().session(), node.offset(), 0);
    assertState("master", "waiting-for-sync");
    say(script, "continue");
    node.pass(100);
    finish();
  }

  @ParameterizedTest
  @ValueSource(strings = {"refuses", "is down", "has restarted", "is given up"})
  void thePrimaryLeadsAgainIfItsSuccessor(String fault) {
    stepDownForFirst(node.sentinel());
    TestClient writer = node.client("SET k v");
    switch (fault) {
      case "refuses" -> {
        node.handshake();
        node.answer("-ERR PSYNC FAILOVER replid must match my replid.");
      }
      case "is down" -> node.link().fail(IoError.REFUSED);
      case "has restarted" -> {
        first.hangUp();
        assertThat(node.handshake()).isEmpty();
      }
      default -> node.call("FAILOVER ABORT");
    }
    assertAborted(writer);
    assertThat(node.link().isClosed()).isTrue();
    assertThat(node.dials()).isOne();
  }

  @Test
  void aSuccessorThatMayHaveTakenOverIsWaitedFor() {
    stepDownForFirst(node.client());
    node.handshake();
    node.link().hangUp();
    node.pass(1_000);
    node.link().hangUp();
    assertState("slave", "failover-in-progress");
  }

  @ParameterizedTest
  @CsvSource({
    "+CONTINUE NEW, slave",
    "+CONTINUE OLD, master",
    "+FULLRESYNC NEW 0, master",
    "-NOMASTERLINK, master"
  })
  void afterARestartARedisSuccessorIsFollowedIfItContinuesTheHistory(String reply, String role) {
    node.call("SET k v");
    stepDownForFirst(node.client());
    String id = node.id();
    String request = "PSYNC " + id + " " + (node.offset() + 1);
    node = node.restart();
    assertThat(node.handshake()).isEqualTo(request + " FAILOVER");
    node.answer("-ERR refused");
    assertThat(node.handshake()).isEqualTo(request);
    TestClient probe = node.link();
    node.answer(reply.replace("NEW", OTHER_ID).replace("OLD", id));
    assertState(role, "no-failover");
    assertThat(probe.isClosed()).as("the node lacks the data before that stream").isTrue();
  }

  @ParameterizedTest
  @CsvSource({"LOADING, true", "BUSY, true", "BUSY, false", "NOAUTH, true", "NOPERM, false"})
  void aRefusalThatHidesTheSuccessorsRoleKeepsWritesPaused(String code, boolean restarts) {
    node.call("SET k v");
    stepDownForFirst(node.client());
    node.handshake();
    if (restarts) {
      node = node.restart();
    } else {
      node.link().hangUp();
      node.pass(1_000);
    }
    String request = node.handshake();
    node.answer("-" + code + " refused");
    assertState("slave", "failover-in-progress");
    node.pass(1_000);
    assertThat(node.handshake()).isEqualTo(request);
    node.answer("+CONTINUE " + OTHER_ID);
    assertState("slave", "no-failover");
  }

  @ParameterizedTest
  @CsvSource({"true, 0, slave", "true, 1, master", "false, 0, master"})
  void aRedisSuccessorBeyondItsBacklogIsFollowedIfItWasPromotedWithAllWrites(
      boolean sameHistory, int missingBytes, String role) {
    node.call("SET k v");
    stepDownForFirst(node.client());
    String info =
        "# Replication\r\nmaster_replid2:"
            + (sameHistory ? node.id() : ID)
            + "\r\nsecond_repl_offset:"
            + (node.offset() + 1 - missingBytes)
            + "\r\n";
    node = node.restart();
    node.infoReply = "$" + info.length() + "\r\n" + info + "\r\n";
    node.handshake();
    node.answer("-ERR refused");
    node.handshake();
    node.answer("+FULLRESYNC " + OTHER_ID + " 9000000");
    assertState(role, "no-failover");
  }

  @Test
  void underSentinelClientsAreDisconnectedInsteadOfGettingErrors() {
    TestClient sentinel = node.sentinel();
    TestClient popper = node.client("BLPOP list 0");
    TestClient waiter = node.client("WAIT 3 0");
    TestClient idle = node.client();
    say(sentinel, "FAILOVER TO 127.0.0.1 7001 TIMEOUT 999");
    node.acknowledge(first);
    assertThat(List.of(popper, waiter)).allMatch(each -> each.isClosed() && read(each).isEmpty());
    TestClient writer = node.client("SET k v");
    finish();
    assertThat(idle.isClosed()).isFalse();
    assertThat(say(sentinel, "REPLICAOF 127.0.0.1 7001")).startsWith("+OK Already");
    assertThat(node.replyAfter(200, writer)).isEqualTo("closed");
    assertThat(idle.isClosed()).isTrue();
    assertThat(sentinel.isClosed() || node.link().isClosed()).isFalse();
    assertThat(node.call("SET k v")).startsWith("-READONLY");
  }

  @Test
  void sentinelsThatGaveNoOrderAreToldByDisconnectingThem() {
    TestClient sentinel = node.sentinel();
    stepDownForFirst(node.client());
    HandOver handOver = node.node.replication().handOver;
    assertThat(handOver.holdsClients()).isFalse();
    finish();
    assertThat(sentinel.isClosed()).isTrue();
    assertThat(handOver.holdsClients()).isTrue();
    handOver.releaseClientsWithin(5_000);
    assertThat(node.replyAfter(3_000, node.client("SET k v"))).isEqualTo("closed");
    assertThat(handOver.holdsClients()).isFalse();
  }

  @Test
  void aSentinelsChoiceOfAnotherPrimaryEndsIt() {
    TestClient sentinel = node.sentinel();
    stepDownForFirst(sentinel);
    assertThat(say(sentinel, "REPLICAOF 127.0.0.1 7002")).isEqualTo("+OK");
    assertState("slave", "no-failover");
    assertThat(node.handshake()).startsWith("PSYNC").doesNotContain("FAILOVER");
    assertThat(node.call("SET k v")).startsWith("-READONLY");
  }

  @Test
  void onlyAnUnfencedReplicaOfTheSameHistoryTakesOver() {
    String request = "PSYNC " + ID + " 101 FAILOVER";
    assertThat(node.call(request)).contains("can't be sent to a master");
    node = ReplicationTester.syncedReplica();
    assertThat(node.call("PSYNC " + OTHER_ID + " 101 FAILOVER")).contains("replid must match");
    assertThat(node.call("PSYNC " + ID + " 101 OTHER")).isEqualTo("+CONTINUE");
    TestClient sentinel = node.sentinel();
    say(sentinel, "REPLCONF FENCE 2 LEADER " + ID);
    assertThat(node.call(request)).contains("a Sentinel is choosing");
    say(sentinel, "REPLCONF UNFENCE 2");
    assertState("slave", "no-failover");
    TestClient reader = node.client();
    assertThat(say(node.greet(7000), request)).isEqualTo("+CONTINUE " + node.id());
    assertThat(reader.isClosed()).isTrue();
    assertThat(node.call("SET k v")).isEqualTo("+OK");
  }

  @Test
  void aDelayedRequestCannotFollowThePrimarysQuestionForItsOutcome() {
    node = ReplicationTester.syncedReplica();
    TestClient delayed = node.greet(7000);
    TestClient other = node.greet(7001);
    node.link().hangUp();
    assertThat(say(node.greet(7000), "PSYNC " + ID + " 101")).startsWith("-NOMASTERLINK");
    say(delayed, "PSYNC " + ID + " 101 FAILOVER");
    assertState("slave", "no-failover");
    assertThat(other.isClosed()).isFalse();
  }

  @Test
  void aRedisSuccessorThatCannotProveItsPromotionIsReported() {
    stepDownForFirst(node.client());
    node.handshake();
    node.link().hangUp();
    node.pass(1_000);
    node.handshake();
    node.answer("+FULLRESYNC " + OTHER_ID + " 0");
    assertState("master", "no-failover");
    assertThat(node.logged("Both nodes now take writes")).isOne();
  }

  @Test
  void aSuccessorMayLagByForceButNotBecauseItRestarted() {
    node = ReplicationTester.syncedReplica();
    node.call("SAVE");
    assertThat(node.call("PSYNC " + ID + " 102 FAILOVER")).startsWith("+FULLRESYNC");
    node = ReplicationTester.syncedReplica();
    node.call("SAVE");
    node = node.restart("replicaof 10.0.0.1 7000");
    assertThat(node.call("PSYNC " + ID + " 102 FAILOVER")).contains("restarted with less data");
    assertThat(node.call("PSYNC " + ID + " 101 FAILOVER")).isEqualTo("+CONTINUE");
  }
}
