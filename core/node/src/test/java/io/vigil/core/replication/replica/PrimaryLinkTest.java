package io.vigil.core.replication.replica;

import static io.vigil.core.node.ReplicationTester.GROUP;
import static io.vigil.core.node.ReplicationTester.ID;
import static io.vigil.core.node.ReplicationTester.OTHER_GROUP;
import static io.vigil.core.node.ReplicationTester.OTHER_ID;
import static io.vigil.core.node.ReplicationTester.position;
import static io.vigil.core.node.ReplicationTester.read;
import static io.vigil.core.node.ReplicationTester.resp;
import static io.vigil.core.node.ReplicationTester.say;
import static io.vigil.core.propagation.Position.CANDIDATE;
import static io.vigil.core.propagation.Position.COLD;
import static io.vigil.core.propagation.Position.EMPTY;
import static io.vigil.core.propagation.Position.ESTABLISHED;
import static io.vigil.core.propagation.Position.EXACT;
import static io.vigil.core.propagation.Position.MANAGED;
import static io.vigil.core.propagation.Position.PROTECTED;
import static io.vigil.core.propagation.Position.RECORDED;
import static io.vigil.core.propagation.Position.RETURNING;
import static io.vigil.core.propagation.Position.SYNCED;
import static io.vigil.core.replication.PlayedPrimary.snapshot;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import io.vigil.core.env.IoError;
import io.vigil.core.node.ReplicationTester;
import io.vigil.core.node.TestClient;
import io.vigil.core.propagation.Position;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.replication.SyncOffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica's link meets each reply, error and silence that a primary can give. */
class PrimaryLinkTest {
  private static final String FULL = "+FULLRESYNC " + OTHER_ID + " 0\r\n";

  private ReplicationTester node = ReplicationTester.syncedReplica();

  private TestClient reconnect() {
    node.link().hangUp();
    assertThat(node.handshake()).startsWith("PSYNC");
    return node.link();
  }

  private void assertRedialsAfter(long ms) {
    int dials = node.dials();
    node.pass(ms - 1);
    assertThat(node.dials()).isEqualTo(dials);
    node.pass(1);
    assertThat(node.dials()).isEqualTo(dials + 1);
  }

  @Test
  void aBadReplyEndsTheLinkButKeepsTheDataAndTheirPosition() {
    reconnect();
    for (String reply :
        List.of(
            "+FULLRESYNC " + ID,
            "+FULLRESYNC short 0",
            "+FULLRESYNC " + ID + " x",
            "+OK",
            "-LOADING",
            "-NOAUTH",
            "-NOMASTERLINK",
            "+POSITION " + "x".repeat(8192),
            FULL + "-ERR failed",
            FULL + "+OK",
            FULL + "$x",
            FULL + "$EOF:short")) {
      TestClient link = node.link();
      node.answer(reply);
      assertThat(link.isClosed()).as(reply).isTrue();
      if (!reply.startsWith(FULL)) {
        assertThat(node.node.replica().isTurnedAway()).isEqualTo(!reply.equals("-NOMASTERLINK"));
        assertRedialsAfter(1_000);
      }
      assertThat(node.handshake()).as(reply).isEqualTo("PSYNC " + ID + " 101");
    }
    assertThat(node.logged("currently unable to PSYNC")).isEqualTo(2);
    assertThat(node.logged("Set masterauth")).isOne();
    assertThat(node.logged("MASTER aborted replication")).isOne();
    assertThat(node.logged("the first byte is not")).isOne();
    node.answer("\n+POSITION malformed\r\n+POSITION still malformed\r\n+CONTINUE");
    assertThat(node.call("GET k")).isEqualTo("$3 old");
    assertThat(node.id()).isEqualTo(ID);
    assertThat(node.node.replica().isTurnedAway()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"-NOPERM", "-ERR operation not permitted"})
  void aPrimaryMayRefusePingAndOptions(String toPing) {
    node.configure("replica-announce-ip db1");
    node.link().hangUp();
    node.link().accept();
    node.answer(toPing);
    assertThat(ReplicationTester.arguments(node.link()))
        .contains("REPLCONF listening-port 6379 REPLCONF ip-address db1");
    node.answer("-ERR\r\n-ERR\r\n-ERR");
    assertThat(read(node.link())).contains("PSYNC");
    assertThat(node.logged("does not understand REPLCONF")).isEqualTo(3);
  }

  @Test
  void infoFollowsTheLinkThroughAFullSync() {
    node.link().sendRaw(resp("MULTI"));
    node.pass(2_000);
    assertThat(node.call("ROLE")).endsWith("connected :100");
    assertThat(node.call("INFO replication"))
        .contains(
            "role:slave master_host:10.0.0.1 master_port:7000 master_link_status:up"
                + " master_last_io_seconds_ago:2 master_sync_in_progress:0"
                + " slave_read_repl_offset:115 slave_repl_offset:100 slave_priority:100"
                + " slave_read_only:1 replica_announced:1 master_link_up_since_seconds:2 ");
    node.configure("replica-read-only no replica-announced no");
    reconnect();
    assertThat(node.call("ROLE")).endsWith("handshake :-1");
    node.answer(FULL);
    assertThat(node.info("master_sync_total_bytes")).isEqualTo("-1");
    node.link().sendRaw("$20\r\nREDIS");
    node.pass(1_000);
    assertThat(node.link().takeText()).as("a sign of life").isEqualTo("\n");
    assertThat(node.node.replica().silentMs()).isEqualTo(3_000);
    assertThat(node.call("INFO replication"))
        .contains(
            "master_link_status:down master_last_io_seconds_ago:-1 master_sync_in_progress:1"
                + " slave_read_repl_offset:100 slave_repl_offset:100 master_sync_total_bytes:20"
                + " master_sync_read_bytes:5 master_sync_left_bytes:15 master_sync_perc:25.00"
                + " master_sync_last_io_seconds_ago:1 master_link_down_since_seconds:1"
                + " slave_priority:100 slave_read_only:0 replica_announced:0 connected_slaves");
    node.call("REPLICAOF h 1");
    assertThat(node.info("master_link_down_since_seconds")).isEqualTo("1");
    assertThat(new ReplicationTester("replicaof h 1").call("INFO replication"))
        .contains("slave_read_repl_offset:1 slave_repl_offset:1 master_link_down_since_seconds:-1");
  }

  @Test
  void aLostTransferAndASlowDialAreRepeatedAtOnceButAFailedHandshakeIsNot() {
    for (String received : List.of(FULL, FULL + "$20\r\nREDIS")) {
      reconnect().sendRaw(received);
    }
    reconnect().hangUp();
    assertRedialsAfter(1_000);
    node.link().hangUp();
    assertThat(node.node.replica().isTurnedAway()).isFalse();
    assertRedialsAfter(1_000);
    node.pass(1_000);
    reconnect();
  }

  @Test
  void underSentinelItRedialsQuicklyForFiveSecondsAndLogsOnceASecond() {
    node.sentinel();
    for (int ms = 0; ms < 6_000; ms += 50) {
      node.link().fail(IoError.REFUSED);
      node.pass(50);
    }
    assertThat(node.dials()).isGreaterThan(15);
    assertThat(node.logged("Error condition on socket")).isBetween(5L, 7L);
    node.link().hangUp();
    assertRedialsAfter(1_000);
  }

  @ParameterizedTest
  @CsvSource({"stale-primary, 0", "other-group, 2"})
  void aRefusedReplicaProtectsItsDataUntilTheOperatorRepeatsTheOrder(
      String reason, String downSeconds) {
    TestClient sentinel = node.sentinel();
    node.call("REPLICAOF 10.0.0.1 7000");
    reconnect();
    node.pass(2_000);
    node.answer("-NOMASTERLINK " + reason + ": no");
    assertThat(node.info("vigil_full_sync_refused")).isEqualTo(reason);
    assertThat(node.info("master_link_down_since_seconds")).isEqualTo(downSeconds);
    say(sentinel, "REPLICAOF 10.0.0.1 7000");
    assertRedialsAfter(1_000);
    node.handshake();
    assertThat(node.claim().has(PROTECTED)).isTrue();
    node.answer("-NOMASTERLINK " + reason + ": no");
    assertThat(node.logged("this replica keeps its 1 keys")).isOne();
    node.call("REPLICAOF 10.0.0.1 7000");
    node.handshake();
    assertThat(node.claim().has(PROTECTED)).isFalse();
    assertThat(node.info("vigil_full_sync_refused")).isEqualTo("none");
  }

  @Test
  void theHandshakeSaysWhatTheReplicaHolds() {
    assertFlags(RECORDED, COLD, CANDIDATE, EMPTY);
    node.configure("replica-priority 0");
    say(node.link(), "SELECT 1");
    reconnect();
    assertFlags(EXACT, SYNCED, ESTABLISHED, RETURNING, RECORDED);
    assertThat(node.claim().database()).isOne();
    assertThat(node.introduction)
        .doesNotContain("rdb14", "vigil-donor", "vigil-rewind", "vigil-voter");
    node.sentinel();
    node.call("SAVE");
    node = node.restart("replicaof h 1", "repl-diskless-load swapdb");
    node.handshake();
    assertFlags(EXACT, SYNCED, MANAGED, ESTABLISHED, PROTECTED, RECORDED, COLD, CANDIDATE);
    assertThat(node.introduction).contains("rdb14");
    assertThat(node.claim().epoch()).isOne();
    node.answer("+CONTINUE");
    say(node.link(), "SET in one");
    assertThat(node.call("SELECT 1", "GET in")).isEqualTo("+OK $3 one");
  }

  private void assertFlags(char... flags) {
    assertThat(node.claim().flags().toCharArray()).containsExactlyInAnyOrder(flags);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void itStaysManagedThirtySecondsAfterItsSentinelsLeaveOrWhileItIsCutOff(boolean cutOff) {
    node.call("REPLCONF GROUP " + GROUP);
    if (cutOff) {
      node.link().hangUp();
    }
    Lineage lineage = node.node.replica().lineage();
    node.pass(29_999);
    assertThat(lineage.isManaged()).isTrue();
    node.pass(1);
    assertThat(lineage.isManaged()).isEqualTo(cutOff);
    node.link().hangUp();
    node.pass(1_000);
    assertThat(lineage.isManaged()).isEqualTo(cutOff);
    assertThat(lineage.wasManaged()).isTrue();
  }

  @Test
  void itEntersItsPrimarysEpochOnlyAtTheOffsetWhereThatBegan() {
    TestClient chained = node.replica(7001);
    TestClient sentinel = node.sentinel();
    reconnect();
    node.offer(position(1, ID, 0), OTHER_ID);
    node.answer("+CONTINUE " + ID);
    assertThat(chained.isClosed() || sentinel.isClosed()).isFalse();
    reconnect();
    node.offer(position(5, OTHER_ID, 100 + resp("PING").length()), ID);
    node.answer("+CONTINUE " + OTHER_ID);
    assertThat(chained.isClosed()).isTrue();
    assertThat(node.info("master_replid2")).isEqualTo(ID);
    assertThat(node.info("vigil_epoch")).isEqualTo("1");
    say(node.link(), "PING");
    assertThat(node.info("vigil_epoch")).isEqualTo("5");
    assertThat(node.info("vigil_group_id")).isEqualTo(GROUP);

    reconnect();
    node.offer(new Position(OTHER_GROUP, 9, ID, 0, 0, ""), OTHER_ID);
    node.fullSync(ID, 0, snapshot("k", "v"));
    assertThat(sentinel.isClosed()).as("it would hear another group's hellos").isTrue();
    assertThat(node.info("vigil_group_id")).isEmpty();
  }

  @Test
  void aRedisPrimaryEndsTheEpochAndItsDataEndTheGroup() {
    reconnect();
    node.answer("+CONTINUE");
    assertThat(node.info("vigil_epoch") + node.info("vigil_group_id")).isEqualTo("0" + GROUP);
    reconnect();
    node.fullSync(OTHER_ID, 0, snapshot("k", "v"));
    assertThat(node.info("vigil_group_id")).isEmpty();
  }

  @Test
  void itAcknowledgesEachSecondAndWhenAskedButNeverAfterSync() {
    assertThat(say(node.link(), "PING")).isEmpty();
    assertThat(say(node.link(), "REPLCONF GETACK *")).endsWith("ACK $3 151");
    node.link().takeFlushes();
    node.pass(1_000);
    assertThat(node.link().takeFlushes()).isPositive();
    assertThat(ReplicationTester.arguments(node.link())).isEqualTo("REPLCONF ACK 151");
    reconnect();
    assertThat(node.node.replica().acknowledgeWith(List.of("a", "b"))).isFalse();
    assertThat(read(node.link())).isEmpty();
    node.answer("+KEEPALIVES\r\n+CONTINUE");
    node.pass(1_000);
    assertThat(ReplicationTester.arguments(node.link())).contains("ACK 151 DISK working NODE");
    String rdb = snapshot("k", "v");
    reconnect().sendRaw("-ERR unknown command\r\n$" + rdb.length() + "\r\n" + rdb);
    node.pass(1_000);
    assertThat(read(node.link())).isEqualTo("SYNC");
    assertThat(node.id()).isNotIn(ID, ReplicationStream.NO_ID);
  }

  @Test
  void aDonorIsTriedOnceAndItsLinkCountsAsASyncInProgress() {
    node.node.replica().donors().bind(() -> new Address("donor", 1));
    reconnect();
    assertThat(node.introduction).contains("vigil-donor");
    node.answer("-" + SyncOffer.USE_DONOR);
    assertThat(node.link().remoteAddress()).isEqualTo("donor:1");
    node.handshake();
    node.fullSync(OTHER_ID, 0, snapshot("k", "v"));
    assertThat(node.info("master_sync_in_progress")).isEqualTo("1");
    assertThat(reconnect().remoteAddress()).isEqualTo("10.0.0.1:7000");
    assertThat(node.introduction).doesNotContain("vigil-donor");
    node.answer("+CONTINUE");
    reconnect();
    assertThat(node.introduction).contains("vigil-donor");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyThePrimaryMayKeepItWaitingForASnapshotBeyondTheTimeout(boolean donor) {
    node.configure("repl-timeout 2");
    node.node.replica().donors().bind(() -> new Address("donor", 1));
    reconnect();
    if (donor) {
      node.answer("-" + SyncOffer.USE_DONOR);
      node.handshake();
    }
    TestClient link = node.link();
    for (int second = 1; second <= 3; second++) {
      link.sendRaw("\n");
      node.pass(1_000);
      assertThat(link.isClosed()).isEqualTo(donor && second == 3);
    }
  }

  @Test
  void dataOfAnotherPrimaryAreNeitherContinuedNorOffered() {
    ReplicaSide side = node.node.replica();
    side.disownData();
    node.link().hangUp();
    assertThat(side.appliedOffset()).isEqualTo(100);
    side.disownData();
    assertThat(side.appliedOffset()).isZero();
    assertThat(node.info("vigil_synced")).isEqualTo("0");
    assertThat(node.handshake()).isEqualTo("PSYNC ? -1");
  }

  @ParameterizedTest
  @CsvSource({
    "+yes, true",
    "+no, false",
    "150 a, true",
    "151 a, false",
    "151 b, true",
    "x a, false"
  })
  void afterAnOutageASilentLinkIsReplacedUnlessThatCostsAFullSync(String reply, boolean replaced) {
    TestClient silent = node.link();
    PrimaryLink link = node.node.replica().link();
    link.onOutageEnded();
    link.onOutageEnded();
    assertThat(node.dials()).isEqualTo(2);
    TestClient check = node.link();
    check.accept();
    assertThat(ReplicationTester.arguments(check)).matches("REPLCONF REDIAL \\w+ FROM 101");
    if (reply.startsWith("+")) {
      node.answer(reply);
    } else {
      // Redis is asked for its offset and replication id instead.
      String[] fields = reply.split(" ", -1);
      String info =
          "# Replication\nrepl_backlog_size:100\nmaster_repl_offset:"
              + fields[0]
              + "\nmaster_replid:"
              + fields[1].repeat(40);
      node.answer("-ERR Unrecognized REPLCONF option");
      node.answer("$" + info.length() + "\r\n" + info);
    }
    assertThat(check.isClosed()).isTrue();
    assertThat(node.dials()).isEqualTo(replaced ? 3 : 2);
    assertThat(silent.isReadingPaused()).isEqualTo(replaced);
    assertThat(silent.isClosed()).as("the primary keeps the backlog for it").isFalse();
    node.pass(1_000);
    assertThat(silent.isClosed()).isEqualTo(replaced);
  }

  @Test
  void aLinkThatRecoversOrEndsMeanwhileIsNotReplacedAgain() {
    TestClient silent = node.link();
    node.node.replica().link().onOutageEnded();
    node.link().accept();
    node.pass(1);
    say(silent, "PING");
    node.answer("+yes");
    assertThat(node.info("master_link_status")).isEqualTo("up");
    node.node.replica().link().onOutageEnded();
    TestClient check = node.link();
    silent.hangUp();
    assertThat(check.isClosed()).isTrue();
    assertThat(node.call("CLIENT LIST TYPE master")).isEqualTo("$0");
    node.node.replica().link().onOutageEnded();
    node.handshake();
    node.node.replica().link().onOutageEnded();
    assertThat(node.logged("reachable again after a network outage")).isEqualTo(2);
    assertThat(node.handshake()).startsWith("PSYNC");
  }
}
