package io.vigil.core.replication.replica;

import static io.vigil.core.node.ReplicationTester.ID;
import static io.vigil.core.node.ReplicationTester.OTHER_ID;
import static io.vigil.core.node.ReplicationTester.position;
import static io.vigil.core.node.ReplicationTester.resp;
import static io.vigil.core.node.ReplicationTester.say;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.ReplicationTester;
import io.vigil.core.node.TestClient;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica with an AOF has applied more of its old primary's stream than the new one has. */
class RewindingNodeTest {
  private static final String SHARED =
      resp(
          "SELECT 1",
          "SET k shared",
          "PING",
          "PUBLISH c m",
          "SPUBLISH c m",
          "REPLCONF GETACK *",
          "MULTI",
          "INCR n",
          "INCR n",
          "EXEC");
  private static final String LOST = resp("SET k lost", "SELECT 0", "DEL k");
  private static final long COMMON = 100 + SHARED.length();
  private static final long END = COMMON + LOST.length();

  private ReplicationTester node = ReplicationTester.syncedReplica("appendonly yes");

  private void apply(String... batches) {
    node.pass(1_000);
    List.of(batches).forEach(node.link()::sendRaw);
    node.link().hangUp();
    node.handshake();
    assertThat(node.introduction).contains("vigil-rewind= ");
  }

  private void diverge(String point) {
    node.answer("-NOMASTERLINK diverged: " + point);
  }

  private String values() {
    return node.call("GET k", "SELECT 1", "GET k", "GET n");
  }

  private void assertUnchanged() {
    assertThat(values()).isEqualTo("$-1 +OK $4 lost $1 2");
    assertThat(node.offset()).isEqualTo(END);
    assertThat(node.node.replica().isHeldUp()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void itGoesBackToTheCommonPointAndKeepsTheRestInAFile(boolean oneBatch) {
    TestClient chained = node.replica(7001);
    apply(oneBatch ? new String[] {SHARED + LOST} : new String[] {SHARED, LOST});
    diverge(ID + " " + COMMON);
    assertThat(values()).isEqualTo("$3 old +OK $6 shared $1 2");
    assertThat(node.disk.afterPowerCut().get(node.info("vigil_kept_tail")))
        .isEqualTo(resp("SELECT 1") + LOST);
    assertThat(chained.isClosed()).isTrue();
    assertThat(node.info("vigil_synced")).isEqualTo("1");
    assertThat(node.handshake()).isEqualTo("PSYNC " + ID + " " + (COMMON + 1));
    node.answer("+CONTINUE " + OTHER_ID);
    say(node.link(), "INCR n");
    node = node.restart("appendonly yes");
    assertThat(values()).isEqualTo("$3 old +OK $6 shared $1 3");
  }

  @Test
  void aTailWithoutWritesNeedsNeitherAFileNorAReload() {
    TestClient chained = node.replica(7001);
    apply(SHARED, resp("PING"));
    diverge(ID + " " + COMMON);
    assertThat(node.handshake()).isEqualTo("PSYNC " + ID + " " + (COMMON + 1));
    assertThat(node.disk.count("truncate .*aof|create vigil-tail.*")).isZero();
    assertThat(chained.isClosed()).isTrue();
  }

  static Stream<String> impossiblePoints() {
    return Stream.of(
        ID,
        "short 100",
        ID + " -1",
        OTHER_ID + " " + COMMON,
        ID + " 99",
        ID + " " + (END + 1),
        ID + " " + (COMMON + 1),
        ID + " " + (COMMON - resp("EXEC").length()));
  }

  @ParameterizedTest
  @MethodSource("impossiblePoints")
  void aPointOutsideTheFileOrWithinACommandOrTransactionLeadsToAFullSync(String point) {
    apply(SHARED + LOST);
    diverge(point);
    assertUnchanged();
    node.pass(1_000);
    node.handshake();
    assertThat(node.introduction).doesNotContain("vigil-rewind");
  }

  @ParameterizedTest
  @ValueSource(strings = {"open .*incr.aof", "read .*incr.aof", "sync vigil-tail.*"})
  void aFailingDiskRemovesNothing(String operation) {
    apply(SHARED + LOST);
    node.disk.fail(operation);
    diverge(ID + " " + COMMON);
    assertUnchanged();
    assertThat(node.files("vigil-tail.*")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"other write", "torn end", "garbage", "tail too large"})
  void aFileThatDoesNotMatchTheStreamIsNotCut(String fault) {
    apply(SHARED + LOST);
    String path = node.files(".*incr.aof").getLast();
    switch (fault) {
      case "other write" -> node.disk.edit(path, aof -> aof.replace("shared", "SHARED"));
      case "torn end" -> node.disk.edit(path, aof -> aof + "*1\r\n");
      case "garbage" -> node.disk.edit(path, aof -> aof + "*x\r\n");
      default -> node.configure("vigil-tail-size 300");
    }
    diverge(ID + " " + COMMON);
    assertUnchanged();
    assertThat(node.handshake()).isEqualTo("PSYNC " + ID + " " + (END + 1));
  }

  @ParameterizedTest
  @CsvSource({"promotion, 0", "promotion, 1", "fence, 0", "fence, 1", "no AOF, 0"})
  void aChangeWhileItReadsOrSavesEndsIt(String change, int finishedJobs) {
    apply(SHARED + LOST);
    node.world.holdJobs(true);
    diverge(ID + " " + COMMON);
    node.node.replica().connectIfIdle();
    assertThat(node.link().isClosed() && node.node.replica().isHeldUp()).isTrue();
    node.world.holdJobs(false);
    node.world.mostTurns(finishedJobs);
    node.world.runTurns();
    node.world.mostTurns(Integer.MAX_VALUE);
    switch (change) {
      case "promotion" -> node.call("REPLICAOF NO ONE");
      case "fence" -> node.node.replica().hold(ReplicaSide.Hold.SENTINEL_FENCE, true);
      default -> node.configure("appendonly no");
    }
    node.world.runTurns();
    assertUnchanged();
    assertThat(node.files("vigil-tail.*")).hasSize(finishedJobs);
  }

  @Test
  void aFormerPrimarySaysWhereItBranchedAndAPrimaryNamesTheCommonPoint() {
    node.pass(1_000);
    node.call("REPLICAOF NO ONE", "SET k own");
    String options = "capa vigil-position=" + position(1, ID, 150).encode() + " capa vigil-rewind=";
    assertThat(say(node.greet(7001, options), "PSYNC " + ID + " 151"))
        .endsWith("diverged: " + ID + " 100");
    assertThat(say(node.greet(7001, options + ID + ":99"), "PSYNC " + OTHER_ID + " 151"))
        .as("before the backlog")
        .contains("+FULLRESYNC");
    node.call("REPLICAOF h 1");
    node.handshake();
    assertThat(node.introduction).contains("vigil-rewind=" + ID + ":100 ");
  }
}
