package io.vigil.core.role;

import static io.vigil.core.node.ReplicationTester.ID;
import static io.vigil.core.node.ReplicationTester.position;
import static io.vigil.core.node.ReplicationTester.read;
import static io.vigil.core.node.ReplicationTester.resp;
import static io.vigil.core.node.ReplicationTester.say;
import static io.vigil.core.propagation.Position.RECORDED;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.ByteString;
import io.vigil.core.node.ReplicationTester;
import io.vigil.core.node.TestClient;
import io.vigil.core.propagation.Position;
import io.vigil.core.session.Session;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicationCommandsTest {
  private ReplicationTester node = new ReplicationTester();

  @Test
  void argumentsAreCheckedAtTheirLimits() {
    """
    WAIT 0 -1 | -ERR timeout is negative
    WAIT 0 0 | :0
    WAITAOF -1 0 0 | -ERR value is out of range, value must between 0 and 1
    WAITAOF 2 0 0 | -ERR value is out of range, value must between 0 and 1
    WAITAOF 0 -1 0 | -ERR value is out of range, must be positive
    WAITAOF 1 0 0 | -ERR WAITAOF cannot be used when numlocal is set
    WAITAOF 0 0 0 | *2 :0 :0
    REPLCONF rdb-only 2 | -ERR value is out of range
    REPLCONF rdb-only 0 | +OK
    REPLCONF rdb-filter-only keys | -ERR Unsupported
    REPLCONF REDIAL token | -ERR Unrecognized
    REPLCONF REDIAL token TO 1 | -ERR Unrecognized
    REPLCONF REDIAL token FROM 1 | $3 yes
    REPLICAOF NO TWO | -ERR Invalid master port
    REPLICAOF h ONE | -ERR Invalid master port
    REPLICAOF h -1 | -ERR Invalid master port
    REPLICAOF h 65536 | -ERR Invalid master port
    REPLICAOF h 0 | +OK
    REPLICAOF h 65535 | +OK
    ROLE | *5 $5 slave $1 h :65535 $10 connecting :-1
    WAIT 0 0 | -ERR WAIT cannot be used with replica
    WAITAOF 0 0 0 | -ERR WAITAOF cannot be used with replica
    PSYNC ? -1 | -NOMASTERLINK
    """
        .lines()
        .map(line -> line.split(" \\| ", -1))
        .forEach(row -> assertThat(node.call(row[0])).as(row[0]).startsWith(row[1]));
    assertThat(node.call("REPLCONF ip-address " + "x".repeat(255))).isEqualTo("+OK");
    assertThat(node.call("REPLCONF ip-address " + "x".repeat(256))).contains("too long");
    assertThat(
            node.call(
                "REPLCONF ACK x",
                "REPLCONF capa eof",
                "REPLCONF ACK 1 FACK x",
                "REPLCONF GETACK *"))
        .isEqualTo("+OK");
  }

  @Test
  void roleAndInfoListReplicasUnderTheirAnnouncedAddresses() {
    node.replica(7001, "ip-address db1");
    TestClient ipv6 = node.clientAt("[::1]:40000");
    say(ipv6, "REPLCONF listening-port 7002");
    ipv6.raw("REPLCONF", "ip-address", "");
    say(ipv6, "PSYNC ? -1");
    node.greet(7003);
    assertThat(node.call("ROLE"))
        .isEqualTo("*3 $6 master :0 *2 *3 $3 db1 $4 7001 $1 0 *3 $3 ::1 $4 7002 $1 0");
    assertThat(node.logged("Replica [::1]:7002 asks")).isOne();
    assertThat(node.logged("Replica db1:7001 asks")).isOne();
    node.configure("repl-diskless-sync-delay 9");
    say(node.greet(7004), "PSYNC ? -1");
    node.pass(2_000);
    assertThat(node.info("slave0")).isEqualTo("ip=db1,port=7001,state=online,offset=0,lag=2");
    assertThat(node.info("slave2")).endsWith("state=wait_bgsave,offset=0,lag=0");
  }

  @Test
  void aPrimarysInfoHasRedisFieldsInRedisOrderAndThenItsOwn() {
    assertThat(node.call("INFO replication").replaceAll(":\\S*", ""))
        .contains(
            "# Replication role connected_slaves master_failover_state master_replid master_replid2"
                + " master_repl_offset second_repl_offset repl_backlog_active repl_backlog_size"
                + " repl_backlog_first_byte_offset repl_backlog_histlen"
                + " vigil_min_replicas_to_answer vigil_stream_failures"
                + " vigil_backlog_spilled_bytes vigil_writers_slowed_ms vigil_dropped_replicas"
                + " vigil_last_dropped_replica vigil_kept_tail vigil_kept_tail_bytes vigil_group_id"
                + " vigil_epoch vigil_synced vigil_fence_epoch vigil_restart_check vigil_reads"
                + " vigil_writes vigil_ready vigil_repairing vigil_consistency");
    assertThat(node.info("repl_backlog_active")).isEqualTo("0");
    node.replica(7001);
    assertThat(node.info("repl_backlog_active")).isEqualTo("1");
  }

  @Test
  void aReplicaIsGoodUpToTheMaximumLagAndZeroTurnsTheCheckOff() {
    node.replica(7001);
    node.configure("min-replicas-to-write 1 min-replicas-max-lag 2");
    node.pass(2_000);
    assertThat(node.info("min_slaves_good_slaves")).isEqualTo("1");
    node.pass(1_000);
    assertThat(node.call("SET k v")).startsWith("-NOREPLICAS");
    node.configure("min-replicas-to-write 2 min-replicas-max-lag 0 vigil-min-replicas-to-answer 1");
    assertThat(node.info("min_slaves_good_slaves")).isNull();
    assertThat(node.info("vigil_writes")).isEqualTo("ok");
  }

  @Test
  void aReplicasConnectionCannotSyncAgainOrChangeTheRole() {
    TestClient replica = node.replica(7001);
    assertThat(say(replica, "PSYNC ? -1", "SYNC")).isEmpty();
    say(replica, "REPLICAOF h 1");
    assertThat(node.info("role")).isEqualTo("master");
    assertThat(node.call("PING", "PSYNC ? -1")).contains("invalid with pending output");
  }

  @Test
  void waitEndsWithEnoughAcknowledgementsOrItsTimeout() {
    TestClient replica = node.replica(7001);
    node.call("SET k v");
    read(replica);
    TestClient one = node.client();
    one.arrives(resp("WAIT 1 0"));
    TestClient two = node.client("WAIT 2 50");
    assertThat(ReplicationTester.arguments(replica))
        .as("one request for both")
        .isEqualTo("REPLCONF GETACK *");
    assertThat(node.call("MULTI", "WAIT 1 0", "EXEC")).endsWith("*1 :0");
    one.takeFlushes();
    node.acknowledge(replica);
    assertThat(one.takeFlushes()).isPositive();
    assertThat(say(one, "PING")).isEqualTo(":1 +PONG");
    assertThat(node.replyAfter(50, two)).isEqualTo(":1");
  }

  @Test
  void anUnfinishedRestoreReachesOnlyThoseWhoKnowThatItIsUnfinished() {
    Position current = position(0, ID, 0, RECORDED);
    TestClient redis = node.replica(7001);
    TestClient older = node.psync(7002, position(0, ID, 0));
    TestClient vigil = node.psync(7003, current);
    TestClient observer = node.replica(0, "capa vigil-observer");
    ServiceState service = node.node.replication().service;
    service.reserveFor(ByteString.of(Session.IMPORT_NAME + "1"));
    assertThat(node.call("GET k")).startsWith("-LOADING vigil import");
    assertThat(service.writeProblem()).contains("import");
    assertThat(redis.isClosed()).isFalse();

    service.reserveFor(ByteString.of(Session.IMPORT_NAME + ServiceState.RESTORE_ID_PREFIX + "1"));
    assertThat(node.call("GET k")).startsWith("-LOADING vigil backup restore");
    assertThat(service.writeProblem()).contains("restore");
    assertThat(node.info("vigil_reads")).isEqualTo("importing");
    assertThat(List.of(redis, older)).allMatch(TestClient::isClosed);
    assertThat(List.of(vigil, observer)).noneMatch(TestClient::isClosed);
    assertThat(say(node.greet(0, "capa vigil-observer rdb-only 1"), "SYNC"))
        .contains("has not finished");
    assertThat(node.call("PSYNC ? -1")).contains("has not finished");
    assertThat(node.logged("is refused")).isOne();
    assertThat(read(node.psync(7004, current))).contains("+FULLRESYNC");
    service.reserveFor(null);
    assertThat(node.call("GET k")).isEqualTo("$-1");
    assertThat(node.logged("open to clients again")).isOne();
  }
}
