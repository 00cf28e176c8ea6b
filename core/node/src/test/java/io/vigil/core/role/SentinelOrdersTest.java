package io.vigil.core.role;

import static io.vigil.core.node.ReplicationTester.ID;
import static io.vigil.core.node.ReplicationTester.OTHER_GROUP;
import static io.vigil.core.node.ReplicationTester.OTHER_ID;
import static io.vigil.core.node.ReplicationTester.read;
import static io.vigil.core.node.ReplicationTester.say;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.ReplicationTester;
import io.vigil.core.node.TestClient;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SentinelOrdersTest {
  private static final String REPLICA = "replicaof 10.0.0.1 7000";
  private static final String FENCE = "REPLCONF FENCE 5 LEADER " + ID;
  private static final String FILE = "vigil-epoch-6379";

  private ReplicationTester node = ReplicationTester.syncedReplica();
  private final TestClient sentinel = node.sentinel();

  @Test
  void aFenceIsOnDiskAndStopsReplicationBeforeItIsGranted() {
    node.world.holdJobs(true);
    assertThat(say(sentinel, FENCE)).isEmpty();
    node.world.holdJobs(false);
    assertThat(read(sentinel)).isEqualTo("+OK");
    assertThat(node.disk.afterPowerCut().get(FILE)).startsWith("5 " + ID);
    assertThat(node.link().isClosed()).isTrue();
    assertThat(node.info("vigil_fence_epoch")).isEqualTo("5");
    assertThat(node.call("PSYNC " + ID + " 101"))
        .as("the successor may catch up")
        .isEqualTo("+CONTINUE");
  }

  @Test
  void aFenceThatIsLiftedBeforeItIsSavedKeepsTheLink() {
    node.world.holdJobs(true);
    say(sentinel, FENCE);
    node.call("REPLCONF UNFENCE 5");
    node.world.holdJobs(false);
    read(sentinel);
    assertThat(node.info("master_link_status")).isEqualTo("up");
  }

  @Test
  void anEpochGoesToOneLeaderAndEndsWithItsFence() {
    assertThat(say(sentinel, FENCE, FENCE)).isEqualTo("+OK +OK");
    for (String order :
        List.of(
            "FENCE 5 LEADER " + OTHER_ID,
            "FENCE 4 LEADER " + ID,
            "PROMOTE 4",
            "PROMOTE 6",
            "UNFENCE 4",
            "CATCHUP 4 HOST h PORT 1")) {
      assertThat(say(sentinel, "REPLCONF " + order)).as(order).isEqualTo("-FENCED 5");
    }
    assertThat(say(sentinel, "REPLCONF UNFENCE 5")).isEqualTo("+OK");
    assertThat(node.handshake()).isEqualTo("PSYNC " + ID + " 101");
    assertThat(say(sentinel, FENCE, "REPLCONF PROMOTE 5")).isEqualTo("-FENCED 5 -FENCED 5");
    assertThat(node.info("vigil_fence_epoch")).isEqualTo("0");
    node.pass(30_000);
    assertThat(node.logged("lifting its fence")).isZero();
    node = node.restart(REPLICA);
    assertThat(node.dials()).isOne();
    assertThat(node.call(FENCE)).isEqualTo("-FENCED 5");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theLatestFenceLastsThirtySecondsAlsoThroughARestart(boolean restarts) {
    say(sentinel, "REPLCONF FENCE 4 LEADER " + ID);
    node.pass(1_000);
    say(sentinel, FENCE);
    node = restarts ? node.restart(REPLICA) : node;
    int dials = restarts ? 0 : 1;
    node.pass(29_999);
    assertThat(node.dials()).isEqualTo(dials);
    node.pass(1);
    assertThat(node.dials()).isEqualTo(dials + 1);
  }

  @Test
  void aNodeThatRestartsAsPrimaryIsNotFenced() {
    say(sentinel, FENCE);
    assertThat(node.restart().info("vigil_fence_epoch")).isEqualTo("0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"5 leader", "five leader 9999999999999"})
  void aDamagedFenceFileOrAFailingDiskPreventsNoFailover(String content) {
    node.disk.put(FILE, content);
    node = node.restart(REPLICA);
    assertThat(node.logged("Ignoring " + FILE)).isOne();
    node.disk.fail("create .*");
    assertThat(node.call(FENCE)).isEqualTo("+OK");
    assertThat(node.logged("Cannot save " + FILE)).isOne();
  }

  @Test
  void aPausedReplicaAppliesWhatItHasBeforeItsOffsetIsFinal() {
    node.call("CLIENT PAUSE 9000 WRITE");
    say(node.link(), "SET k new");
    node.world.holdJobs(true);
    say(sentinel, FENCE);
    assertThat(node.call("GET k")).isEqualTo("$3 new");
  }

  @Test
  void aPromotionTakesTheFencesEpochAndSendsClientsBackToTheSentinels() {
    TestClient client = node.client();
    TestClient chained = node.replica(7001);
    assertThat(say(sentinel, FENCE, "CLIENT PAUSE 9000 WRITE", "REPLCONF PROMOTE 5"))
        .isEqualTo("+OK +OK +OK");
    assertThat(node.info("vigil_epoch")).isEqualTo("5");
    assertThat(node.info("vigil_fence_epoch")).isEqualTo("0");
    assertThat(client.isClosed() && chained.isClosed()).isTrue();
    assertThat(node.call("SET k v")).isEqualTo("+OK");

    client = node.client();
    TestClient replica = node.replica(7001);
    say(sentinel, "REPLICAOF NO ONE");
    assertThat(replica.isClosed()).as("a repeated order changes nothing").isFalse();
    say(sentinel, "REPLCONF FENCE 9 LEADER " + ID, "REPLCONF PROMOTE 9");
    assertThat(node.info("vigil_epoch")).isEqualTo("9");
    assertThat(node.info("vigil_fence_epoch")).isEqualTo("0");
    assertThat(replica.isClosed()).as("it must learn the epoch").isTrue();
    assertThat(client.isClosed()).isFalse();
  }

  @Test
  void aNewPrimarysWritersWaitUpToThreeSecondsForItsFirstReplica() {
    node.configure("min-replicas-to-write 1");
    say(sentinel, "REPLICAOF NO ONE");
    assertThat(node.replyAfter(3_000, node.client("SET k v"))).startsWith("-NOREPLICAS");
    say(sentinel, "REPLICAOF h 1", "REPLICAOF NO ONE");
    TestClient writer = node.client("SET k v");
    node.replica(7001);
    assertThat(node.replyAfter(5, writer)).isEqualTo("+OK");
  }

  @Test
  void aCatchUpKeepsTheFenceAndTheClientsUntilTheNextOrder() {
    TestClient client = node.client();
    assertThat(say(sentinel, FENCE, "REPLCONF CATCHUP 5 HOST h PORT 65535")).isEqualTo("+OK +OK");
    assertThat(node.link().remoteAddress()).isEqualTo("h:65535");
    assertThat(node.info("vigil_fence_epoch")).isEqualTo("5");
    assertThat(client.isClosed()).isFalse();
    say(sentinel, "REPLICAOF h 65535");
    assertThat(node.info("vigil_fence_epoch")).isEqualTo("0");
    assertThat(client.isClosed()).isTrue();
    client = node.client();
    say(sentinel, "REPLICAOF H 65535");
    assertThat(client.isClosed()).isFalse();
    assertThat(node.dials()).isEqualTo(2);
  }

  @Test
  void aSentinelCannotPromoteAReplicaThatNeverHadTheData() {
    node = new ReplicationTester(REPLICA);
    assertThat(say(node.sentinel(), "REPLICAOF NO ONE")).contains("never completed a sync");
    assertThat(node.call("REPLICAOF NO ONE", "SET k v")).isEqualTo("+OK +OK");
  }

  @Test
  void malformedOrForeignOrdersAreRefused() {
    say(sentinel, FENCE);
    for (String order :
        List.of(
            "GROUP abc", "GROUP ? OTHER 1", "FENCE 6 LEADER abc", "CATCHUP 5 HOST h PORT 65536")) {
      assertThat(node.call("REPLCONF " + order)).as(order).isEqualTo("-ERR syntax error");
    }
    assertThat(node.call("REPLCONF GROUP " + OTHER_GROUP)).contains("another group");
    assertThat(node.call("REPLCONF GROUP ?")).isEqualTo("+OK");
    assertThat(node.call("MULTI", FENCE, "EXEC")).contains("not allowed inside a transaction");
    assertThat(node.call("MULTI", "REPLCONF GROUP ?", "EXEC"))
        .contains("not allowed inside a transaction");
    node = new ReplicationTester("cluster-enabled yes");
    for (String order : List.of(FENCE, "REPLCONF PROMOTE 5", "REPLICAOF h 1", "FAILOVER")) {
      assertThat(node.call(order)).contains("not allowed in cluster mode");
    }
  }

  @Test
  void onlyAPrimaryThatHasRunForTwoSecondsFoundsAGroup() {
    for (String config : List.of("", REPLICA)) {
      node = new ReplicationTester(config);
      node.pass(1_999);
      node.call("REPLCONF GROUP ?");
      assertThat(node.info("vigil_group_id")).isEmpty();
      node.pass(1);
      node.call("REPLCONF GROUP ?");
      assertThat(node.info("vigil_group_id")).hasSize(config.isEmpty() ? 40 : 0);
    }
  }

  @Test
  void inStrongModeReplicaOfNeitherDemotesNorPromotesAVoter() {
    String strong = "vigil-consistency strong\nappendonly yes\nappendfsync always";
    node = new ReplicationTester(strong);
    node.client("CONSISTENCY ACCEPT-LOSS");
    node.pass(6_000);
    assertThat(node.call("SET k v", "REPLICAOF NO ONE")).isEqualTo("+OK +OK");
    assertThat(node.call("REPLICAOF h 1")).contains("not allowed on the elected primary");
    assertThat(node.call(FENCE)).contains("elect their primary");

    node = node.restart(strong, REPLICA, "replica-read-only no");
    assertThat(node.call("REPLICAOF NO ONE")).contains("could lose acknowledged writes");
    assertThat(node.call("REPLICAOF h 1")).as("it copies only a later log").isEqualTo("+OK");
    assertThat(node.call("SET k w")).startsWith("-READONLY");
    node.handshake();
    node.answer("+FULLRESYNC " + ID + " 0");
    assertThat(node.link().isClosed()).isTrue();
    assertThat(node.logged("Synchronization refused under strong consistency")).isOne();
    node.configure("vigil-consistency async");
    assertThat(node.call("REPLICAOF NO ONE", "GET k")).isEqualTo("+OK $1 v");
  }
}
