package io.vigil.core.replication.primary;

import static io.vigil.core.node.ReplicationTester.ID;
import static io.vigil.core.node.ReplicationTester.read;
import static io.vigil.core.node.ReplicationTester.resp;
import static io.vigil.core.node.ReplicationTester.say;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.ReplicationTester;
import io.vigil.core.node.TestClient;
import io.vigil.core.replication.SyncOffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When a primary starts a snapshot, and what it does if the snapshot or a replica fails. */
class FullSyncTest {
  private final ReplicationTester node = new ReplicationTester("rdbcompression no");

  private TestClient ask(int port, String... options) {
    return node.greet(port, options).send("PSYNC", "?", "-1");
  }

  private TestClient askWithoutReading(int port) {
    TestClient replica = node.greet(port);
    replica.stopReading();
    return replica.send("PSYNC", "?", "-1");
  }

  private void fill() {
    IntStream.range(0, 30).forEach(i -> node.call("SETRANGE key" + i + " 100000 x"));
  }

  @ParameterizedTest
  @CsvSource({"0, '', 3", "3, '', 3", "2, '', 1", "0, capa vigil-observer, 0"})
  void theDelayEndsEarlyForEnoughReplicasOrAnObserver(int enough, String options, int seconds) {
    node.configure("repl-diskless-sync-delay 3 repl-diskless-sync-max-replicas " + enough);
    TestClient first = ask(7001);
    ask(7002, options);
    node.pass(3_000);
    assertThat(first.takeText()).startsWith("\n".repeat(seconds) + "+FULLRESYNC");
  }

  @ParameterizedTest
  @CsvSource({"no, ''", "yes, capa vigil-observer"})
  void whoWaitedForAnotherSaveNeedsNoFurtherDelay(String diskless, String options) {
    node.configure("repl-diskless-sync-delay 3 repl-diskless-sync " + diskless);
    node.world.holdJobs(true);
    node.call("BGSAVE");
    TestClient replica = ask(7001, options);
    assertThat(read(replica)).isEmpty();
    node.world.holdJobs(false);
    assertThat(read(replica)).startsWith("+FULLRESYNC");
  }

  @ParameterizedTest
  @ValueSource(strings = {"write temp-.*", "open dump.rdb", "read dump.rdb"})
  void aFileThatCannotBeWrittenOrReadEndsTheLink(String operation) {
    node.configure("repl-diskless-sync no");
    node.call("SAVE");
    node.disk.fail(operation);
    TestClient replica = ask(7001);
    assertThat(read(replica)).doesNotContain("REDIS");
    assertThat(replica.isClosed()).isTrue();
    assertThat(node.disk.openFiles()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"is sent", "is cut short", "loses its reader"})
  void theFileIsClosedWhenIt(String end) {
    node.configure("repl-diskless-sync no");
    TestClient replica = askWithoutReading(7001);
    assertThat(node.info("slave0")).contains("send_bulk");
    if (end.equals("is cut short")) {
      node.disk.edit("dump.rdb", rdb -> rdb.substring(1));
    } else if (end.equals("loses its reader")) {
      replica.hangUp();
    }
    replica.startReading();
    assertThat(read(replica).contains("EDIS")).isEqualTo(end.equals("is sent"));
    assertThat(replica.isClosed()).isNotEqualTo(end.equals("is sent"));
    assertThat(node.disk.openFiles()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"yes", "no"})
  void aSnapshotEndsWithItsLastReceiverAndItsReceiversWithIt(String diskless) {
    node.replica(7000);
    node.call("SET a 1", "SET b 1", "SET c 1");
    node.configure(
        "rdb-key-save-delay 1000000 repl-diskless-sync-delay 1 repl-diskless-sync " + diskless);
    List<TestClient> replicas = List.of(ask(7001), ask(7002));
    node.pass(1_000);
    for (TestClient replica : replicas) {
      assertThat(node.node.persistence().isRunning()).isTrue();
      replica.hangUp();
    }
    assertThat(node.node.persistence().isRunning()).isFalse();
    TestClient replica = ask(7003);
    node.pass(1_000);
    node.node.persistence().cancel();
    node.world.runTurns();
    assertThat(replica.closedBecause()).isEqualTo("snapshot failed");
    assertThat(node.info("connected_slaves")).isEqualTo("1");
  }

  @ParameterizedTest
  @CsvSource({"replica timeout, true", "snapshot-memory, true", "snapshot-memory, false"})
  void aStuckReceiverHoldsTheOthersUpUntilItIsDropped(String reason, boolean asksFirst) {
    fill();
    node.configure("repl-diskless-sync-delay 1 repl-timeout 2");
    TestClient early = asksFirst ? askWithoutReading(7001) : ask(7001);
    TestClient late = asksFirst ? ask(7002) : askWithoutReading(7002);
    TestClient stuck = asksFirst ? early : late;
    TestClient reading = asksFirst ? late : early;
    node.pass(2_000);
    reading.pump();
    assertThat(node.node.persistence().isRunning()).isTrue();
    if (reason.equals("snapshot-memory")) {
      node.node.primary().dropSlowestReceiver();
    } else {
      node.pass(1_000);
    }
    assertThat(stuck.closedBecause()).isEqualTo(reason);
    reading.pump();
    assertThat(node.info("slave0")).contains("state=online");
  }

  @Test
  void aToolThatWantsOnlyTheFileIsDisconnectedAfterIt() {
    PrimarySide primary = node.node.primary();
    node.replica(0, "capa vigil-observer");
    TestClient tool = ask(0, "rdb-only 1");
    assertThat(read(tool)).contains("REDIS");
    assertThat(tool.isClosed()).isTrue();
    assertThat(primary.observedSinceMs()).isEqualTo(Long.MAX_VALUE);
    read(ask(0, "rdb-only 1 capa vigil-observer"));
    assertThat(primary.observedSinceMs()).isEqualTo(node.world.monotonicMs());
    node.call("CLIENT KILL TYPE replica");
    assertThat(primary.observedSinceMs()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void aReplicaWithADonorIsSentThereUnlessThereAreNoKeys() {
    assertThat(read(ask(7001, "capa vigil-donor"))).startsWith("+FULLRESYNC");
    node.call("SET k v");
    assertThat(say(node.greet(7002, "capa vigil-donor"), "PSYNC " + ID + " 1"))
        .isEqualTo("-" + SyncOffer.USE_DONOR);
    assertThat(node.call("INFO stats"))
        .contains("sync_full:1 sync_partial_ok:0 sync_partial_err:1");
  }

  @Test
  void aReconnectedReplicaReplacesItsOwnLinkAndGetsKeepalivesWhenIdle() {
    TestClient other = node.replica(7002, "capa vigil-link=other");
    TestClient old = node.replica(7001, "capa vigil-link=own");
    assertThat(node.call("REPLCONF REDIAL own FROM 1", "REPLCONF REDIAL own FROM 99"))
        .isEqualTo("$3 yes $2 no");
    TestClient link = node.greet(7001, "capa vigil-link=own");
    assertThat(say(link, "PSYNC " + node.id() + " 1")).startsWith("+KEEPALIVES +CONTINUE");
    assertThat(old.isClosed() && !other.isClosed()).isTrue();
    assertThat(say(link, "REPLCONF ACK 0")).isEqualTo("*-1");
    node.pass(199);
    assertThat(say(link, "REPLCONF ACK 0")).isEmpty();
    node.pass(1);
    node.client().arrives(resp("SET k v"));
    assertThat(say(link, "REPLCONF ACK 0")).doesNotContain("*-1");
    assertThat(say(link, "REPLCONF ACK 0")).isEqualTo("*-1");
  }

  @Test
  void aWriteIsSafeOnceAReplicaHasItOrNoneIsOnline() {
    PrimarySide primary = node.node.primary();
    TestClient replica = node.replica(7001);
    node.call("SET k v");
    long offset = node.offset();
    assertThat(primary.isSafe(offset)).isFalse();
    assertThat(read(replica)).contains("GETACK");
    primary.reportReplicasAtEnd();
    node.acknowledge(replica);
    assertThat(primary.isSafe(offset)).isTrue();
    assertThat(read(replica)).isEmpty();
    primary.reportReplicasAtEnd();
    assertThat(
            node.logged("0 of 1 replicas are in sync") * node.logged("1 of 1 replicas are in sync"))
        .isOne();
    replica.hangUp();
    assertThat(primary.isSafe(offset + 1_000)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "capa none, 0010",
    "version 7.2.0, 0011",
    "capa rdb-channel-repl, 0012",
    "capa rdb12 version 9.0.0, 0010",
    "capa rdb12 capa rdb14, 0014"
  })
  void aReplicaGetsTheNewestFormatThatItReads(String options, String version) {
    assertThat(read(ask(7001, options))).contains("REDIS" + version);
  }
}
