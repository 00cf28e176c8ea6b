package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.resp.Reply;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A primary that takes writes only while two Sentinels let it. */
class LeasedPrimaryTest {
  private static final String REFUSED =
      "-READONLY This master serves no data: it holds leases from fewer Sentinels than"
          + " 'vigil-min-sentinels-to-write'.\r\n";

  private final CommandTester tester = new CommandTester("vigil-min-sentinels-to-write 2\n");

  /** Has a Sentinel lend the right for a second. */
  private void lend(String sentinel) {
    List<Reply> moment = ((Reply.Array) tester.run("REPLCONF", "LEASE", sentinel)).elements();
    String run = moment.get(0).asText();
    String nowMs = Long.toString(((Reply.Int) moment.get(1)).value());
    tester.run("REPLCONF", "LEASE", sentinel, "RUN", run, "SINCE", nowMs, "FOR", "1000");
  }

  @Test
  void servesOnlyWithIt() {
    assertThat(tester.text("SET", "a", "1")).isEqualTo(REFUSED);
    lend("first");
    assertThat(tester.text("SET", "a", "1")).isEqualTo(REFUSED);
    lend("second");
    assertThat(tester.text("SET", "a", "1")).isEqualTo("+OK\r\n");
    assertThat(tester.text("INFO", "replication"))
        .contains("vigil_min_sentinels_to_write:2\r\nvigil_lending_sentinels:2\r\n");
    tester.world().advanceMs(1000);
    assertThat(tester.text("SET", "a", "2")).isEqualTo(REFUSED);
    assertThat(tester.text("GET", "a")).isEqualTo(REFUSED);
  }

  @Test
  void scriptsAndTransactionsWriteOnlyWithIt() {
    assertThat(tester.text("EVAL", "return redis.call('SET', 'a', '1')", "0"))
        .startsWith("-READONLY This master serves no data");
    tester.run("MULTI");
    assertThat(tester.text("SET", "a", "1")).isEqualTo(REFUSED);
    assertThat(tester.text("EXEC")).startsWith("-EXECABORT");
    lend("first");
    lend("second");
    assertThat(tester.text("EVAL", "return redis.call('SET', 'a', '1')", "0")).isEqualTo("+OK\r\n");
  }

  /** The process is stopped between a write and its answer. */
  @Test
  void aWriteThatOutlivesItIsNotAnswered() {
    TestClient reader = tester.connect();
    lend("first");
    lend("second");
    tester.client().arrives(TestClient.encode("SET", "a", "1"));
    tester.world().passMs(1000);
    tester.world().runTurns();
    assertThat(tester.client().isClosed()).isTrue();
    assertThat(reader.isClosed()).isFalse();
    assertThat(reader.raw("INFO", "replication")).contains("vigil_outlived_leases:1\r\n");
  }

  @Test
  void anExpiredLeaseClosesOnlyUnansweredWritersAndIsCountedOnce() {
    lend("first");
    lend("second");
    assertThat(tester.text("SET", "a", "1")).isEqualTo("+OK\r\n");
    TestClient writer = tester.connect();
    writer.arrives(TestClient.encode("DEL", "missing"));
    tester.world().passMs(1000);
    assertThat(tester.text("ECHO", "x")).isEqualTo("$1\r\nx\r\n");
    assertThat(writer.isClosed()).isTrue();
    assertThat(writer.takeText()).startsWith("-INDOUBT");
    assertThat(tester.text("SET", "a", "2")).isEqualTo(REFUSED);
    assertThat(tester.text("INFO", "replication")).contains("vigil_outlived_leases:1\r\n");
  }

  @Test
  void aScriptThatOutlivesTheLeaseIsInDoubt() {
    lend("first");
    lend("second");
    TestClient writer = tester.connect();
    tester.world().eachLookTakes(1_000_000);
    writer.arrives(
        TestClient.encode("EVAL", "redis.call('SET','a',1) for i=1,3e6 do end return 1", "0"));
    tester.world().eachLookTakes(0);
    assertThat(tester.node().sessions().exclusive().isActive()).isTrue();
    tester.node().replication().gate.beforeOutput();
    tester.world().passMs(1000);
    tester.world().runTurns();
    assertThat(writer.isClosed()).isTrue();
    assertThat(writer.takeText()).startsWith("-INDOUBT");
  }

  @Test
  void aSentinelTakesItBack() {
    lend("first");
    lend("second");
    tester.run("REPLCONF", "LEASE", "second", "FOR", "0");
    assertThat(tester.text("INFO", "replication")).contains("vigil_lending_sentinels:1\r\n");
    assertThat(tester.text("SET", "a", "1")).isEqualTo(REFUSED);
  }

  @Test
  void whoeverIsPromotedBeginsWithoutIt() {
    lend("first");
    lend("second");
    tester.run("REPLICAOF", "10.0.0.2", "6379");
    tester.run("REPLICAOF", "NO", "ONE");
    assertThat(tester.text("SET", "a", "1")).isEqualTo(REFUSED);
  }

  @Test
  void badWordsAreErrors() {
    assertThat(tester.text("REPLCONF", "LEASE")).isEqualTo("-ERR syntax error\r\n");
    assertThat(tester.text("REPLCONF", "LEASE", "me", "UNTIL", "5"))
        .isEqualTo("-ERR Unrecognized REPLCONF LEASE option: UNTIL\r\n");
    assertThat(tester.text("REPLCONF", "LEASE", "me", "FOR", "x"))
        .isEqualTo("-ERR value is not an integer or out of range\r\n");
  }

  /** Nobody would lend it: a cluster has no Sentinels. */
  @Test
  void isNothingForACluster() {
    assertThatThrownBy(
            () -> new CommandTester("cluster-enabled yes\nvigil-min-sentinels-to-write 2\n"))
        .hasStackTraceContaining("vigil-min-sentinels-to-write directive not allowed in cluster");
  }
}
