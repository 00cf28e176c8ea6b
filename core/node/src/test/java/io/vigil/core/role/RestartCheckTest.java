package io.vigil.core.role;

import static io.vigil.core.node.ReplicationTester.GROUP;
import static io.vigil.core.node.ReplicationTester.ID;
import static io.vigil.core.node.ReplicationTester.OTHER_GROUP;
import static io.vigil.core.node.ReplicationTester.OTHER_ID;
import static io.vigil.core.node.ReplicationTester.position;
import static io.vigil.core.node.ReplicationTester.read;
import static io.vigil.core.node.ReplicationTester.say;
import static io.vigil.core.propagation.Position.CANDIDATE;
import static io.vigil.core.propagation.Position.COLD;
import static io.vigil.core.propagation.Position.EMPTY;
import static io.vigil.core.propagation.Position.ESTABLISHED;
import static io.vigil.core.propagation.Position.EXACT;
import static io.vigil.core.propagation.Position.MANAGED;
import static io.vigil.core.propagation.Position.PROTECTED;
import static io.vigil.core.propagation.Position.RECORDED;
import static io.vigil.core.propagation.Position.SYNCED;
import static io.vigil.core.propagation.Position.VERIFIED;
import static io.vigil.core.replication.PlayedPrimary.snapshot;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.ReplicationTester;
import io.vigil.core.node.TestClient;
import io.vigil.core.propagation.Position;
import io.vigil.core.propagation.RestoreId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A primary under Sentinel starts from its own snapshot, from a copied file, or from nothing. */
class RestartCheckTest {
  private static final String STALE = "-NOMASTERLINK stale-primary";
  private static final String REPLICA = "replicaof 10.0.0.1 7000";

  private ReplicationTester node = new ReplicationTester();

  /** A replica that has exactly the saved data, and one that has a byte more. */
  private Position level;

  private Position ahead;

  @BeforeEach
  void save() {
    node.sentinel();
    node.replica(7001);
    node.call("SET k saved", "SAVE");
    level =
        position(
            0,
            node.id(),
            node.offset(),
            EXACT,
            SYNCED,
            MANAGED,
            ESTABLISHED,
            PROTECTED,
            CANDIDATE,
            RECORDED);
    ahead = level.at(level.offset() + 1);
  }

  private String psync(int port, Position replica) {
    return read(node.psync(port, replica));
  }

  private void expect(int replicas) {
    assertThat(read(node.client("REPLCONF GROUP " + GROUP + " REPLICAS " + replicas)))
        .isEqualTo("+OK");
  }

  private void assertState(String state) {
    assertThat(node.info("vigil_restart_check")).isEqualTo(state);
  }

  private void startWithCopy(String... config) {
    String backup = node.disk.text("dump.rdb");
    node.call("SET k mistaken", "SAVE");
    node.disk.nowMs += 60_000;
    node.disk.put("dump.rdb", backup);
    node = node.restart(config);
  }

  private void startInEmptiedDirectory(String rdb) {
    node.disk.files().keySet().forEach(node.disk::remove);
    if (rdb != null) {
      node.disk.put("dump.rdb", rdb);
    }
    node = node.restart();
  }

  @Test
  void aloneItServesAfterTwoSecondsAndALateSentinelStillHasItWait() {
    node = node.restart();
    assertState("waiting");
    assertThat(node.info("vigil_writes")).isEqualTo("paused");
    assertThat(node.replyAfter(2_000, node.client("SET k v"))).isEqualTo("+OK");
    assertState("unchecked");
    expect(1);
    node.pass(1_000);
    expect(1);
    assertThat(node.replyAfter(9_000, node.client("GET k"))).isEqualTo("$1 v");
    expect(1);
    assertState("done");
  }

  @ParameterizedTest
  @CsvSource({"SET k v, 10000, done", "SET k v, 9999, waiting", "GET k, 10000, waiting"})
  void aLateSentinelDoesNotPauseAPrimaryThatIsInUse(String command, long uptimeMs, String state) {
    node = node.restart();
    node.pass(uptimeMs);
    node.call(command);
    expect(1);
    assertState(state);
  }

  @Test
  void itServesOnceAllExpectedReplicasHaveAttached() {
    node = node.restart();
    assertThat(psync(7001, level)).contains("+CONTINUE");
    assertState("waiting");
    expect(2);
    TestClient reader = node.client("GET k");
    assertThat(read(reader)).isEmpty();
    psync(7002, level);
    assertThat(read(reader)).isEqualTo("$5 saved");
    node.pass(10_000);
    assertThat(node.logged("Not all replicas")).isZero();
    assertThat(psync(7001, ahead)).as("it was checked in this run").contains("+FULLRESYNC");
    node.node.replication().restart.conclude(4);
    assertThat(psync(7003, ahead)).startsWith(STALE);
    node.node.replication().restart.conclude(0);
    assertState("behind");
  }

  @Test
  void onceEveryReplicaHasBeenSeenNoneCanDeposeIt() {
    node = node.restart();
    expect(0);
    node.node.replication().restart.conclude(0);
    assertThat(psync(7001, ahead)).contains("+FULLRESYNC");
  }

  @Test
  void aReplicaWithMoreDataStopsItUntilItIsDemoted() {
    node = node.restart();
    TestClient attached = node.psync(7001, level);
    node.pass(500);
    assertThat(psync(7001, ahead)).as("behind a proxy, replicas share a name").startsWith(STALE);
    assertThat(psync(7001, ahead)).startsWith(STALE);
    assertThat(node.logged("restarted with less data than its replica")).isOne();
    assertThat(attached.isClosed()).isTrue();
    assertThat(node.info("slave0")).contains("port=7001");
    assertThat(node.info("vigil_synced")).isEqualTo("1");
    assertThat(node.info("vigil_reads")).isEqualTo("behind-replica");
    assertThat(psync(7002, level)).contains("a replica has newer data");
    assertThat(node.call("SYNC")).contains("a replica has newer data");
    assertThat(node.replyAfter(2_000, node.client("GET k"))).startsWith("-");
    node.call("PUBLISH channel message");
    say(node.sentinel(), "REPLICAOF 127.0.0.1 7001");
    assertThat(node.handshake())
        .isEqualTo("PSYNC %s %d", level.replicationId(), level.offset() + 1);
    assertThat(node.info("connected_slaves")).isEqualTo("0");
    node.answer("+CONTINUE");
    say(node.link(), "SET k newer");
    assertThat(node.call("GET k")).isEqualTo("$5 newer");
  }

  @Test
  void aPrimaryThatHasWrittenSinceKeepsItsNewIdWhenDemoted() {
    node = node.restart();
    expect(0);
    String id = node.id();
    node.call("SET k v", "REPLICAOF h 1");
    assertThat(node.handshake()).startsWith("PSYNC " + id);
  }

  @Test
  void itServesAgainThirtySecondsAfterThatReplicaWasLastSeen() {
    node = node.restart();
    psync(7001, ahead);
    node.pass(1_000);
    psync(7001, ahead);
    node.pass(29_999);
    assertState("behind");
    node.pass(1);
    assertState("done");
    assertThat(node.call("SET k v")).isEqualTo("+OK");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theOperatorCanAcceptTheLossAndTheOldDataThenLoseElections(boolean foundBehind) {
    node = node.restart();
    if (foundBehind) {
      psync(7001, ahead);
    }
    assertThat(node.call("REPLICAOF NO ONE", "GET k")).isEqualTo("+OK $5 saved");
    TestClient early = node.replica(7003);
    assertThat(psync(7001, ahead)).contains("+FULLRESYNC");
    psync(7002, ahead);
    assertThat(node.info("vigil_epoch")).isEqualTo("1");
    assertThat(early.isClosed()).isTrue();
  }

  @Test
  void observersAndReplicasThatCannotLeadDeposeNobody() {
    node = node.restart();
    TestClient observer =
        node.greet(0, "capa vigil-observer capa vigil-position=" + ahead.encode());
    assertThat(say(observer, "PSYNC ? -1")).contains("+FULLRESYNC");
    assertThat(psync(7001, ahead.with(CANDIDATE, false))).startsWith(STALE);
    assertState("waiting");
  }

  @Test
  void aRedisReplicaCountsAsAheadOnlyInTheLoadedHistory() {
    node = node.restart();
    assertThat(say(node.greet(7001), "PSYNC " + OTHER_ID + " 9999")).startsWith("+FULLRESYNC");
    assertThat(say(node.greet(7002), "PSYNC " + level.replicationId() + " 9999")).startsWith(STALE);
  }

  @Test
  void aPrimaryThatLostItsDiskJoinsItsReplicasGroupAndCannotBePromoted() {
    startInEmptiedDirectory(null);
    assertState("unchecked");
    node.replica(7002);
    assertThat(psync(7001, level)).startsWith(STALE);
    assertThat(node.info("vigil_group_id")).isEqualTo(GROUP);
    assertThat(node.info("vigil_synced")).isEqualTo("0");
    assertThat(node.logged("is a backup")).isZero();
  }

  @Test
  void theFounderOfAGroupWaitsForNobody() {
    startInEmptiedDirectory(null);
    node.pass(2_000);
    node.call("REPLCONF GROUP ? REPLICAS 2");
    assertState("done");
    startInEmptiedDirectory(null);
    expect(2);
    assertState("waiting");
  }

  @Test
  void aPrimaryWithADamagedFileServesNothingUntilTheOperatorSaysSo() {
    node.disk.edit("dump.rdb", rdb -> rdb.replace("saved", "sAved"));
    node = node.restart();
    assertThat(psync(7001, level)).startsWith(STALE);
    node.pass(31_000);
    assertState("behind");
    assertThat(node.info("vigil_repairing")).isEqualTo("1");
    assertThat(node.call("REPLICAOF NO ONE", "GET k")).isEqualTo("+OK $-1");
    assertThat(node.info("vigil_repairing")).isEqualTo("0");
  }

  @Test
  void aReplicaWithADamagedFileIsNoCandidateUntilItsFullSync() {
    node.disk.edit("dump.rdb", rdb -> rdb.replace("saved", "sAved"));
    node = node.restart(REPLICA);
    node.pass(1_000);
    assertThat(node.info("slave_priority")).isEqualTo("0");
    assertThat(node.call("GET k")).startsWith("-MASTERDOWN");
    node.handshake();
    node.fullSync(ID, 0, snapshot("k", "new"));
    node.pass(1_000);
    assertThat(node.info("slave_priority")).isEqualTo("100");
    assertThat(node.restart(REPLICA).info("vigil_repairing")).isEqualTo("0");
  }

  @Test
  void anotherGroupsReplicaKeepsItsDataUnlessItSharesTheHistoryOrYields() {
    node = node.restart();
    node.call("REPLICAOF NO ONE");
    Position stranger = new Position(OTHER_GROUP, 0, OTHER_ID, 5, 0, level.flags());
    assertThat(psync(7001, stranger)).startsWith("-NOMASTERLINK other-group");
    assertThat(psync(7001, stranger.with(EMPTY, true))).startsWith("-NOMASTERLINK other-group");
    assertThat(psync(7001, stranger.with(PROTECTED, false))).contains("+FULLRESYNC");
    assertThat(psync(7001, stranger.with(VERIFIED, true))).contains("+FULLRESYNC");
    assertThat(psync(7001, new Position("", 0, OTHER_ID, 5, 0, level.flags())))
        .contains("+FULLRESYNC");
    for (String id : List.of(node.id(), level.replicationId())) {
      assertThat(psync(7001, new Position(OTHER_GROUP, 0, id, level.offset(), 0, level.flags())))
          .contains("+CONTINUE");
    }
  }

  @Test
  void aCopiedFileWinsAfterAFullStop() {
    startWithCopy();
    assertThat(psync(7001, ahead.with(COLD, true))).contains("+FULLRESYNC");
    assertThat(psync(7002, ahead)).as("one replica has the copy already").contains("+FULLRESYNC");
    expect(2);
    assertThat(node.call("GET k")).isEqualTo("$5 saved");
    assertThat(node.info("vigil_epoch")).isEqualTo("1");
  }

  @Test
  void aCopiedFileLosesBesideARunningReplicaAndIsNeverServed() {
    startWithCopy();
    assertThat(psync(7001, ahead)).startsWith(STALE);
    assertThat(psync(7002, ahead.with(COLD, true))).startsWith(STALE);
    say(node.sentinel(), "REPLICAOF 127.0.0.1 7001");
    assertThat(node.call("GET k")).startsWith("-");
    node.handshake();
    node.offer(position(1, ID, 0, MANAGED, COLD), OTHER_ID);
    node.fullSync(ID, 0, snapshot("k", "live"));
    node.link().hangUp();
    assertThat(node.call("GET k")).isEqualTo("$4 live");
    assertThat(node.logged("The copied RDB file is not restored")).isOne();
  }

  @ParameterizedTest
  @CsvSource({"false, 2000", "true, 10000"})
  void aCopyThatClientsHaveSeenStands(boolean watched, long waitMs) {
    startWithCopy();
    if (watched) {
      node.sentinel();
    }
    assertThat(node.replyAfter(waitMs, node.client("GET k"))).isEqualTo("$5 saved");
    assertThat(psync(7001, ahead)).contains("+FULLRESYNC");
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 3_600_000})
  void aReplicaWithACopyTakesOverFromAPrimaryThatHasJustStarted(long aloneMs) {
    node.disk.put("dump.rdb.handover", ""); // It was the primary until its shutdown.
    startWithCopy(REPLICA);
    node.world.sleepMs(aloneMs);
    TestClient sentinel = node.sentinel();
    node.handshake();
    node.offer(position(7, ID, 0, MANAGED, COLD), OTHER_ID);
    node.fullSync(ID, 0, snapshot("k", "mistaken"));
    assertThat(node.info("role")).isEqualTo("master");
    assertThat(node.info("vigil_epoch")).isEqualTo("8");
    assertThat(node.info("vigil_restore_takeover")).isEqualTo("1");
    assertThat(sentinel.isClosed()).isTrue();
    node.replica(7000);
    assertThat(node.info("vigil_restore_takeover")).isNull();
    node.pass(2_000);
    assertThat(node.call("GET k")).isEqualTo("$5 saved");
  }

  @ParameterizedTest
  @ValueSource(strings = {"in service", "Redis", "named by the operator", "named by a failover"})
  void aReplicaWithACopyFollowsAPrimaryThatIs(String kind) {
    if (kind.endsWith("failover")) {
      startWithCopy();
      say(node.sentinel(), "REPLICAOF 10.0.0.1 7000");
    } else {
      node.disk.put("dump.rdb.handover", ""); // It was the primary until its shutdown.
      startWithCopy(REPLICA);
    }
    if (kind.endsWith("operator")) {
      node.call("REPLICAOF h 1");
    }
    node.handshake();
    if (!kind.equals("Redis")) {
      node.offer(position(7, ID, 0, MANAGED).with(COLD, kind.startsWith("named")), OTHER_ID);
    }
    node.fullSync(ID, 0, snapshot("k", "live"));
    assertThat(node.call("GET k")).isEqualTo("$4 live");
  }

  @Test
  void aRedisFileInAnEmptiedDirectoryWinsOnlyOverTheFilesOfAnEstablishedGroup() {
    String rdb = snapshot("k", "redis");
    Position cold = ahead.with(COLD, true);
    for (Position replica : List.of(ahead, cold.with(ESTABLISHED, false), cold)) {
      startInEmptiedDirectory(rdb);
      assertThat(psync(7001, replica)).contains(replica.equals(cold) ? "+FULLRESYNC" : STALE);
    }
    assertThat(node.info("vigil_group_id")).isEqualTo(GROUP);
    startInEmptiedDirectory(
        snapshot(
            Map.of("repl-stream-db", "0", "repl-id", ahead.replicationId(), "repl-offset", "1"),
            1,
            "k",
            "redis"));
    assertThat(psync(7001, cold)).as("an old snapshot from before a migration").startsWith(STALE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anOlderReleasesFileIsACopyOnlyIfTheReplicasKeepRecords(boolean recorded) {
    Position old = position(0, level.replicationId(), 1, EXACT, SYNCED, MANAGED);
    startInEmptiedDirectory(snapshot(Map.of(Position.RDB_FIELD, old.encode()), 1, "k", "old"));
    assertThat(psync(7001, ahead.with(COLD, true).with(RECORDED, recorded)))
        .contains(recorded ? "+FULLRESYNC" : STALE);
  }

  @Test
  void anotherGroupsSentinelCannotStopANodeWithItsOwnFile() {
    node = node.restart();
    assertThat(node.call("REPLCONF GROUP " + OTHER_GROUP)).contains("another group");
    assertState("waiting");
  }

  @ParameterizedTest
  @ValueSource(strings = {"REPLCONF GROUP ?", "REPLICAOF NO ONE"})
  void anUnrecordedFileThatTheSentinelsDisownIsNotServedUntil(String command) {
    node.disk.remove("dump.rdb.saved");
    node.disk.put(
        "dump.rdb",
        snapshot(
            Map.of(Position.RDB_FIELD, position(0, ID, 1, SYNCED, MANAGED).encode()),
            1,
            "k",
            "old"));
    node = node.restart();
    node.call("REPLCONF GROUP " + OTHER_GROUP);
    node.pass(3_000);
    assertState("behind");
    node = node.restart();
    assertState("behind");
    node.call(command);
    node.pass(2_000);
    assertThat(node.call("GET k")).isEqualTo("$3 old");
    node = node.restart();
    assertState("waiting");
  }

  @Test
  void aPreloadedBackupReplacesTheReplicasDataOnlyOnce() {
    String backup = snapshot("k", "backup");
    node.disk.put("/backup/old.rdb", backup);
    node = node.restart("preload-file rdb:/backup/old.rdb");
    assertThat(node.call("GET k")).isEqualTo("$6 backup");
    assertThat(psync(7001, ahead)).contains("+FULLRESYNC");
    assertThat(node.info("vigil_group_id")).isEqualTo(GROUP);
    RestoreId first = node.node.replica().lineage().restore();

    // The node loses its disk, and starts with the same configuration.
    node.disk.files().keySet().forEach(node.disk::remove);
    node.disk.put("/backup/old.rdb", backup);
    node = node.restart("preload-file rdb:/backup/old.rdb");
    Position restored =
        ahead.withRestore(new RestoreId(first.timeMs() - 1_000, first.fingerprint(), false));
    assertThat(psync(7001, restored)).startsWith(STALE);
    assertThat(node.node.replica().lineage().restore()).isEqualTo(RestoreId.NONE);
  }

  @Test
  void aPositionInADatabaseThatNoLongerExistsIsComparedButNotContinued() {
    node.call("SELECT 1", "SET k v", "DEL k", "SAVE");
    long offset = node.offset();
    node = node.restart(REPLICA, "databases 1");
    assertThat(node.handshake()).isEqualTo("PSYNC ? -1");
    assertThat(node.claim().offset()).isEqualTo(offset);
  }
}
