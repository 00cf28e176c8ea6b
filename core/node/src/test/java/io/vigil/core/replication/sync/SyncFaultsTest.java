package io.vigil.core.replication.sync;

import static io.vigil.core.node.ReplicationTester.ID;
import static io.vigil.core.node.ReplicationTester.OTHER_ID;
import static io.vigil.core.node.ReplicationTester.say;
import static io.vigil.core.replication.PlayedPrimary.snapshot;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.ReplicationTester;
import io.vigil.core.node.StrictDisk;
import io.vigil.core.node.TestClient;
import io.vigil.core.replication.ReplicaFormats;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Whatever interrupts a full sync, the replica has the old data or the new, with their position.
 */
class SyncFaultsTest {
  private static final String RDB = snapshot("k", "new");
  private static final String MARK = "m".repeat(40);

  private ReplicationTester node;

  private void start(String... config) {
    node = ReplicationTester.syncedReplica(config);
    node.call("CONFIG SET vigil-tail-files 0"); // Else the old data would be saved first.
    node.link().hangUp();
    node.handshake();
  }

  private void send(String payload) {
    node.link().sendRaw("+FULLRESYNC " + OTHER_ID + " 7\r\n" + payload);
  }

  /** Returns the value of the key. */
  private String assertSettled() {
    node.world.mostTurns(Integer.MAX_VALUE);
    node.world.runTurns();
    String value = node.call("GET k").substring(3);
    assertThat(value + " " + node.id() + " " + node.offset())
        .isIn("old " + ID + " 100", "new " + OTHER_ID + " 7");
    assertThat(node.files("temp-.*")).isEmpty();
    assertThat(node.disk.openFiles()).isEmpty();
    node.node.keyspace().verify();
    return value;
  }

  private static String incompressible(int bytes) {
    byte[] value = new byte[bytes];
    new Random(bytes).nextBytes(value);
    return new String(value, ISO_8859_1);
  }

  /** About 3 MB, in keys of 10 KB. */
  private static String large(String value, int keys) {
    String filler = incompressible(10_000);
    return snapshot(
        Stream.concat(
                Stream.of("k", value),
                IntStream.range(0, keys).boxed().flatMap(i -> Stream.of(value + i, filler)))
            .toArray(String[]::new));
  }

  private static final String LARGE_OLD = large("old", 300);
  private static final String LARGE_NEW = large("new", 300);

  private void startWithoutRoomForBoth(String... config) {
    start(config);
    node.fullSync(ID, 100, LARGE_OLD);
    var memory = node.node.keyspace().memory();
    memory.setLimitBytes(memory.committedBytes() + (2 << 20));
    node.link().hangUp();
    node.handshake();
  }

  @ParameterizedTest
  @ValueSource(strings = {"create", "write", "open", "read", "sync", "rename"})
  void aFailingDiskKeepsTheOldDataAndDelaysTheNextAttempt(String operation) {
    start();
    String file = node.disk.text("dump.rdb");
    node.disk.fail(operation + " temp-.*");
    node.fullSync(OTHER_ID, 7, RDB);
    assertThat(assertSettled()).isEqualTo("old");
    assertThat(node.disk.text("dump.rdb")).isEqualTo(file);
    assertThat(node.link().isClosed()).isTrue();
    assertThat(node.info("vigil_full_sync_refused") + node.info("vigil_sync_error"))
        .isEqualTo("none");
    assertThat(node.logged(StrictDisk.ERROR)).isOne();
  }

  @Test
  void theLinkMayEndAtAnyStepOfTheLoad() {
    start();
    String value = "old";
    for (int turns = 0; value.equals("old"); turns++) {
      assertThat(turns).isLessThan(50);
      node.world.mostTurns(turns);
      node.fullSync(OTHER_ID, 7, RDB);
      node.link().hangUp();
      value = assertSettled();
      node.handshake();
    }
    assertThat(node.disk.afterPowerCut()).containsEntry("dump.rdb", RDB);
  }

  @ParameterizedTest
  @ValueSource(strings = {"disabled", "swapdb"})
  void aMalformedPayloadIsRejected(String load) {
    List<String> payloads =
        new ArrayList<>(
            List.of(
                "$0\r\n",
                "$" + (RDB.length() - 1) + "\r\n" + RDB,
                "$" + RDB.length() + "\r\n" + RDB.replace("new", "nEw")));
    if (load.equals("swapdb")) {
      payloads.add("$" + (RDB.length() + 1) + "\r\n" + RDB + "x");
      payloads.add("$EOF:" + MARK + "\r\n" + RDB + "x".repeat(40));
    }
    for (String payload : payloads) {
      start("repl-diskless-load " + load);
      send(payload);
      assertThat(assertSettled()).isEqualTo("old");
      assertThat(node.node.replication().service.problem()).contains("cannot load its RDB");
      assertThat(node.info("vigil_full_sync_refused")).isEqualTo("none");
      assertThat(node.logged("no memory")).isZero();
    }
    start("repl-diskless-load " + load, "rdbchecksum no");
    send(payloads.get(2));
    assertThat(node.call("GET k")).isEqualTo("$3 nEw");
  }

  @ParameterizedTest
  @ValueSource(strings = {"disabled", "swapdb"})
  void aPrimaryThatCameBackEmptyIsFollowedOnlyOnRequest(String load) {
    start("repl-diskless-load " + load);
    node.fullSync(OTHER_ID, 7, snapshot());
    assertThat(assertSettled()).isEqualTo("old");
    assertThat(node.info("vigil_full_sync_refused")).isEqualTo("empty-primary");
    node.call("REPLICAOF 10.0.0.1 7000");
    node.handshake();
    node.fullSync(OTHER_ID, 7, snapshot());
    assertThat(node.call("DBSIZE")).isEqualTo(":0");
    node.link().hangUp();
    node.handshake();
    node.fullSync(ID, 0, snapshot());
    assertThat(node.info("master_link_status"))
        .as("an empty replica loses nothing")
        .isEqualTo("up");
  }

  @ParameterizedTest
  @ValueSource(strings = {"disabled", "swapdb"})
  void theNewDataEndWatchesAndASaveOfTheOld(String load) {
    start("repl-diskless-load " + load, "rdb-key-save-delay 1000000");
    TestClient watcher = node.client("WATCH k", "BGSAVE");
    node.fullSync(OTHER_ID, 7, RDB);
    assertThat(node.node.persistence().isRunning()).isFalse();
    assertThat(assertSettled()).isEqualTo("new");
    assertThat(node.link().isReadingPaused()).isFalse();
    assertThat(say(watcher, "MULTI", "EXEC")).endsWith("*-1");
    assertThat(node.call("INFO persistence")).contains("rdb_last_load_keys_loaded:1");
  }

  @Test
  void theLinkIsReadNoFasterThanTheDiskWritesAndSurvivesASlowLoad() {
    start("repl-timeout 2");
    String rdb = large("new", 900);
    node.world.holdJobs(true);
    send("$EOF:" + MARK + "\r\n" + rdb.substring(0, 300_000));
    TestClient link = node.link();
    assertThat(link.isReadingPaused()).isFalse();
    link.sendRaw(rdb.substring(300_000) + MARK.substring(1));
    assertThat(link.isReadingPaused()).isTrue();
    node.world.holdJobs(false);
    assertThat(node.call("PING") + node.call("GET k")).isEqualTo("+PONG$3 old");
    assertThat(link.isReadingPaused()).isFalse();
    node.world.holdJobs(true);
    link.sendRaw("m");
    assertThat(link.isReadingPaused() && node.node.replica().isHeldUp()).isTrue();
    node.pass(4_000);
    assertThat(link.takeText()).isEqualTo("\n\n\n\n");
    node.world.holdJobs(false);
    assertThat(assertSettled()).isEqualTo("new");
  }

  @ParameterizedTest
  @ValueSource(strings = {"link", "fence", "rename"})
  void onceTheOldDataHaveMadeRoomTheLoadEndsDespiteThe(String fault) {
    startWithoutRoomForBoth();
    send("$" + LARGE_NEW.length() + "\r\n" + LARGE_NEW.substring(0, LARGE_NEW.length() - 1));
    assertThat(node.call("GET k")).isEqualTo("$3 old");
    TestClient link = node.link();
    node.world.mostTurns(1);
    link.sendRaw(LARGE_NEW.substring(LARGE_NEW.length() - 1));
    for (int turn = 0; turn < 10_000 && node.node.keyspace().size() > 0; turn++) {
      node.world.runTurns();
    }
    assertThat(node.info("vigil_reads") + node.info("vigil_synced")).isEqualTo("loading0");
    assertThat(node.id()).isNotEqualTo(ID);
    switch (fault) {
      case "link" -> link.hangUp();
      case "fence" -> node.node.replica().reconnect();
      default -> node.disk.fail("rename temp-.*");
    }
    assertThat(assertSettled()).isEqualTo("new");
    if (!fault.equals("rename")) {
      assertThat(node.handshake()).isEqualTo("PSYNC " + OTHER_ID + " 8");
    }
  }

  @ParameterizedTest
  @CsvSource({"damaged, none", "too large, no-room"})
  void theOldDataMakeNoRoomForAFileThatIs(String fault, String refusal) {
    startWithoutRoomForBoth();
    node.fullSync(
        OTHER_ID,
        7,
        fault.equals("damaged") ? LARGE_NEW.replace("new299", "nEw299") : large("new", 900));
    assertThat(assertSettled()).isEqualTo("old");
    assertThat(node.link().isClosed()).isTrue();
    assertThat(node.info("vigil_full_sync_refused")).isEqualTo(refusal);
  }

  @Test
  void aDisklessLoadWithoutRoomFallsBackToTheDiskForOneSync() {
    startWithoutRoomForBoth("repl-diskless-load swapdb");
    for (String failing : List.of("", "create .*")) {
      node.disk.fail(failing);
      node.fullSync(OTHER_ID, 7, LARGE_NEW);
      assertThat(assertSettled()).isEqualTo("old");
      node.pass(5_000);
      node.handshake();
    }
    assertThat(node.logged("cannot be written to disk")).isOne();
    node.disk.fail("");
    node.fullSync(OTHER_ID, 7, LARGE_NEW);
    assertThat(assertSettled()).isEqualTo("new");
    node.link().hangUp();
    node.handshake();
    assertThat(node.introduction).contains(ReplicaFormats.VIGIL_DISKLESS);
  }
}
