package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.keyspace.CollectionValues;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.keyspace.SnapshotCursor;
import io.vigil.core.replication.verify.Fingerprints;
import io.vigil.core.replication.verify.KeyPrint;
import io.vigil.core.resp.Reply;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Collections take about as much memory as they hold, and give back what they no longer need. */
class CollectionMemoryTest {
  private static final String TEXT = "0123456789".repeat(100);

  private final CommandTester tester = Shadow.original();
  private final Keyspace keyspace = tester.node().keyspace();

  @AfterEach
  void nothingLeaks() {
    keyspace.verify();
    tester.run("DEL", "k");
    keyspace.verify();
    tester.run("FLUSHALL");
    keyspace.verify();
    assertThat(keyspace.usedBytes()).isZero();
  }

  /** The keys grow in turn, so that deleting two of the three leaves holes in every slab. */
  @ParameterizedTest
  @CsvSource({
    "RPUSH KEY TEXT, 600",
    "RPUSH KEY {TEXT}*17, 40",
    "XADD KEY % f TEXT, 600",
    "XADD KEY % f {TEXT}*17, 40",
    "HSET KEY % TEXT, 600",
    "ZADD KEY % %TEXT, 600"
  })
  void defragmentationFillsHolesAndKeepsTheData(String write, int count) {
    fragment(write, count);
    List<KeyPrint> before = fingerprints();
    long holes = holeBytes();
    keyspace.beginCompaction();
    while (keyspace.isMoving()) {
      keyspace.moveStep(512);
    }
    assertThat(holeBytes()).isLessThan(holes / 2);
    assertThat(fingerprints()).containsExactlyInAnyOrderElementsOf(before);
  }

  @ParameterizedTest
  @ValueSource(strings = {"RPUSH KEY TEXT", "XADD KEY * f TEXT"})
  void defragmentationDoesNotDisturbASnapshot(String write) {
    fragment(write, 300);
    List<KeyPrint> before = fingerprints();
    Runnable writes =
        () -> {
          runWithoutTurns(write.replace("KEY", "k"));
          keyspace.compactUntil(() -> false);
          runWithoutTurns("{RPUSH other {TEXT }*50;}*20");
          tester.world().runTurns();
        };
    assertThat(Fingerprints.before(writes, tester.node().persistence(), tester.world().wallMs()))
        .containsExactlyInAnyOrderElementsOf(before);
  }

  @ParameterizedTest
  @CsvSource({
    "RPUSH k {TEXT }*50, LSET k 20 x; LPOP k 10",
    "{XADD k % f TEXT;}*20 XGROUP CREATE k g 0; XREADGROUP GROUP g c STREAMS k >, XACK k g 3; XDEL"
        + " k 9; XTRIM k MAXLEN 15; XGROUP DESTROY k g",
    "ZADD k {% %TEXT }*20, ZPOPMIN k 5"
  })
  void anAbandonedSnapshotFreesWhatWasKeptForIt(String fill, String change) {
    run(fill + "; SET other 1");
    long before = keyspace.usedBytes();
    SnapshotCursor snapshot = keyspace.openSnapshot();
    run(change);
    assertThat(snapshot.heldBytes()).isPositive();
    snapshot.close();
    keyspace.verify();
    assertThat(keyspace.usedBytes()).isLessThan(before);
  }

  @ParameterizedTest
  @CsvSource({
    "RPUSH k {TEXT }*16, {LSET k -% x;}*16",
    "RPUSH k {x TEXT }*40, LREM k 0 TEXT",
    "RPUSH k {TEXT }*16 x, LTRIM k -1 -1",
    "ZADD k {% % }*3000, ZREMRANGEBYRANK k 9 -9",
    "HSET k {% TEXT }*40, HDEL k {% }*39",
    "{XADD k % f TEXT;}*40, {XDEL k %;}*39"
  })
  void removingMostOfAValueFreesMostOfItsMemory(String fill, String removal) {
    run(fill);
    long full = usage();
    run(removal);
    assertThat(usage()).isBetween(1L, full / 3);
  }

  /** A node holds one element of 3,000 bytes, which compresses to almost nothing. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void onlyTheNodesAtTheEndsOfAListStayUncompressed(int depth) {
    run("CONFIG SET list-max-listpack-size 1 list-compress-depth " + depth);
    for (String change :
        List.of(
            "RPUSH k {{TEXT}*3% }*12",
            "LPUSH k {TEXT}*3",
            "LSET k 6 {TEXT}*3",
            "LINSERT k AFTER {TEXT}*3{7} {TEXT}*3",
            "LPOP k",
            "RPOP k 2",
            "LREM k 0 {TEXT}*3{1}",
            "COPY k c; RENAME c k",
            "DEBUG RELOAD",
            "SORT k ALPHA STORE k",
            "LTRIM k 1 -2")) {
      run(change);
      assertThat(usage() / 3000).as(change).isEqualTo(2L * depth);
    }
  }

  /** The last element takes the value, byte by byte, across the size that fits in a record. */
  @ParameterizedTest
  @CsvSource({
    "RPUSH k VALUE, LINDEX k 0",
    "RPUSH k a b; LSET k 1 VALUE, LINDEX k 1",
    "HSET k f a; HSET k f VALUE, HGET k f",
    "HSET k f VALUE; HEXPIRE k 99 FIELDS 1 f, HGET k f",
    "ZADD k 1 VALUE, ZRANGE k 0 0",
    "SADD k VALUE, SMEMBERS k",
    "XADD k 1 VALUE v, XRANGE k - +",
    "XADD k 1 f v; XADD k 2 f VALUE; XDEL k 1, XRANGE k - +"
  })
  void valuesAroundTheLargestBlockAreStoredAndRestoredWhole(String write, String read) {
    run(
        "CONFIG SET hash-max-listpack-value 9000 zset-max-listpack-value 9000 stream-node-max-bytes"
            + " 0");
    for (int extra = -64; extra <= 64; extra++) {
      String value = "x".repeat(CollectionValues.SMALL_BYTES + extra);
      Template.split("DEL k;" + write.replace("VALUE", value)).forEach(tester::run);
      assertThat(tester.text("RESTORE", "k", "0", tester.run("DUMP", "k").asText(), "REPLACE"))
          .isEqualTo("+OK\r\n");
      assertThat(tester.runAll(read)).contains("\n" + value + "\r");
    }
  }

  private void fragment(String write, int count) {
    run(
        "XGROUP CREATE stream g 0 MKSTREAM; XADD stream 1 f v; XREADGROUP GROUP g c STREAMS stream"
            + " >");
    run(
        "{"
            + write.replace("KEY", "a")
            + ";"
            + write.replace("KEY", "k")
            + ";"
            + write.replace("KEY", "b")
            + ";}*"
            + count
            + " DEL a b");
    keyspace.verify();
  }

  private void run(String template) {
    tester.runAll(template.replace("TEXT", TEXT));
  }

  private void runWithoutTurns(String template) {
    TestClient writer = tester.connect();
    Template.commands(template.replace("TEXT", TEXT))
        .forEach(words -> writer.arrives(TestClient.encode(words)));
  }

  private long usage() {
    return ((Reply.Int) tester.run("MEMORY", "USAGE", "k")).value();
  }

  private long holeBytes() {
    return keyspace.database(0).records().allocator.holeBytes();
  }

  private List<KeyPrint> fingerprints() {
    return Fingerprints.of(tester.node().persistence(), tester.world().wallMs());
  }
}
