package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writing of the append-only file, and what another node finds in it. */
class AppendOnlyFileTest {
  private static final String FIRST = "appendonlydir/appendonly.aof.1.incr.aof";
  private static final String MANIFEST = "appendonlydir/appendonly.aof.manifest";
  private static final String OPTIONS = "appendonly yes\nsave \"\"\nenable-debug-command yes\n";

  private CommandTester node = new CommandTester(OPTIONS);

  private static CommandTester restarted(MemoryDisk files) {
    return new CommandTester(OPTIONS, files);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  private String manifest() {
    return text(node.disk().bytes(MANIFEST));
  }

  private boolean info(String line) {
    return node.text("INFO", "persistence").contains(line + "\r\n");
  }

  /** Asked in a transaction, which is answered in the same turn. */
  private boolean isRewriting() {
    node.run("MULTI");
    node.run("INFO", "persistence");
    return node.text("EXEC").contains("aof_rewrite_in_progress:1\r\n");
  }

  private static String digest(CommandTester tester) {
    return tester.text("DEBUG", "DIGEST");
  }

  @ParameterizedTest
  @ValueSource(strings = {"always", "everysec", "no"})
  void whatWasAnsweredIsThereAfterAKill(String policy) {
    node.configure("appendfsync", policy);
    node.run("SET", "a", "1");
    node.run("SELECT", "3");
    node.run("RPUSH", "list", "x", "y");
    node.run("MULTI");
    node.run("INCR", "n");
    node.run("INCR", "n");
    node.run("EXEC");
    String digest = digest(node);
    assertThat(digest(restarted(node.disk().copy()))).isEqualTo(digest);
  }

  @Test
  void withAlwaysAnAnswerComesAfterTheSync() {
    node.configure("appendfsync", "always");
    for (int i = 0; i < 3; i++) {
      assertThat(node.text("INCR", "n")).isEqualTo(":" + (i + 1) + "\r\n");
      assertThat(node.disk().synced(FIRST)).isEqualTo(node.disk().bytes(FIRST)).isNotEmpty();
    }
  }

  @Test
  void whoWaitsForTheFileIsAnsweredAfterTheSyncOrWhenItIsTurnedOff() {
    TestClient waiting = node.connect();
    node.run("SET", "a", "1");
    waiting.send("WAITAOF", "1", "0", "0");
    assertThat(waiting.takeText()).isEmpty();
    node.world().advanceMs(1000);
    assertThat(waiting.takeText()).isEqualTo("*2\r\n:1\r\n:0\r\n");
    node.run("SET", "a", "2");
    waiting.send("WAITAOF", "1", "0", "0");
    assertThat(waiting.takeText()).isEmpty();
    node.configure("appendonly", "no");
    assertThat(waiting.takeText())
        .isEqualTo(
            "-ERR WAITAOF cannot be used when numlocal is set but appendonly is disabled.\r\n");
  }

  @Test
  void withAlwaysWhatCannotBeSyncedEndsTheNode() {
    node.configure("appendfsync", "always");
    node.disk().failSyncs(new IOException("Input/output error"));
    node.run("SET", "a", "1");
    assertThat(node.world().exitStatus()).isEqualTo(1);
    assertThat(node.world().logged().getLast())
        .isEqualTo(
            "Can't persist AOF for fsync error when the AOF fsync policy is 'always': Input/output"
                + " error. Exiting...");
  }

  @Test
  void aFullDiskRefusesWritesUntilThereIsRoom() {
    node.run("SET", "a", "1");
    byte[] whole = node.disk().bytes(FIRST);
    node.disk().roomBytes(7);
    node.run("SET", "b", "2");
    assertThat(node.disk().bytes(FIRST)).isEqualTo(whole);
    assertThat(node.text("SET", "c", "3"))
        .isEqualTo("-MISCONF Errors writing to the AOF file: No space left on device\r\n");
    assertThat(info("aof_last_write_status:err")).isTrue();
    node.disk().roomBytes(Long.MAX_VALUE);
    node.world().advanceMs(1000);
    assertThat(node.text("SET", "c", "3")).isEqualTo("+OK\r\n");
    assertThat(info("aof_last_write_status:ok")).isTrue();
    assertThat(digest(restarted(node.disk().copy()))).isEqualTo(digest(node));
  }

  @Test
  void whatCannotBeTakenBackIsNotWrittenTwice() {
    node.run("SET", "a", "1");
    node.disk().truncates(false);
    node.disk().roomBytes(7);
    node.run("SET", "b", "2");
    node.disk().roomBytes(Long.MAX_VALUE);
    node.world().advanceMs(1000);
    assertThat(node.text("SET", "c", "3")).isEqualTo("+OK\r\n");
    assertThat(digest(restarted(node.disk().copy()))).isEqualTo(digest(node));
  }

  /** Longer than a block of the buffer, of which some arrive. */
  @ParameterizedTest
  @ValueSource(strings = {"always", "everysec"})
  void ofACommandThatDoesNotFitNothingStays(String policy) {
    node.configure("appendfsync", policy);
    node.run("SET", "a", "1");
    byte[] whole = node.disk().bytes(FIRST);
    node.disk().roomBytes(70_000);
    node.run("SET", "b", "x".repeat(100_000));
    assertThat(node.disk().bytes(FIRST)).isEqualTo(whole);
  }

  @Test
  void aFailedSyncRefusesWritesUntilTheFileIsRewritten() {
    node.disk().failSyncs(new IOException("Input/output error"));
    node.world().advanceMs(1000);
    node.run("SET", "a", "1");
    node.world().runTurns();
    assertThat(node.text("SET", "b", "2")).startsWith("-MISCONF Errors writing to the AOF file");
    node.disk().failSyncs(null);
    TestClient waiting = node.connect();
    waiting.send("WAITAOF", "1", "0", "0");
    assertThat(waiting.takeText()).isEmpty();
    node.world().advanceMs(2000);
    assertThat(waiting.takeText()).isEqualTo("*2\r\n:1\r\n:0\r\n");
    assertThat(node.disk().exists(FIRST)).isFalse();
    assertThat(node.text("SET", "b", "2")).isEqualTo("+OK\r\n");
    assertThat(digest(restarted(node.disk().copy()))).isEqualTo(digest(node));
  }

  @Test
  void aRestartAfterAFailedSyncRewritesTheFileToo() {
    node.configure("appendfsync", "always");
    node.disk().failSyncs(new IOException("Input/output error"));
    node.run("SET", "a", "1");
    CommandTester next = restarted(node.disk().copy());
    next.world().advanceMs(1000);
    assertThat(next.disk().exists(FIRST)).isFalse();
    assertThat(next.text("INCR", "a")).isEqualTo(":2\r\n");
  }

  @Test
  void theChecksumsGoOnAfterWhatAnotherServerAppended() {
    node.run("SET", "a", "1");
    MemoryDisk files = node.disk().copy();
    String foreign = text(files.bytes(FIRST)) + TestClient.encode("SET", "b", "100");
    files.put(FIRST, foreign.getBytes(StandardCharsets.ISO_8859_1));
    CommandTester next = restarted(files);
    next.run("SET", "c", "3");
    assertThat(digest(restarted(next.disk().copy()))).isEqualTo(digest(next));

    MemoryDisk damaged = next.disk().copy();
    String changed = text(damaged.bytes(FIRST)).replace("\n100\r", "\n900\r");
    damaged.put(FIRST, changed.getBytes(StandardCharsets.ISO_8859_1));
    assertThat(restarted(damaged).world().exitStatus()).isEqualTo(1);
  }

  @Test
  void aLargeDatasetWithModuleValuesGetsAnRdbBase() {
    node.configure("aof-use-rdb-preamble", "no");
    node.node().keyspace().memory().setLimitBytes(64 << 20);
    node.run("TS.ADD", "series", "1", "1");
    node.run("BGREWRITEAOF");
    assertThat(manifest()).contains("2.base.aof");
    node.run("BF.RESERVE", "filter", "0.01", "8000000");
    node.run("BGREWRITEAOF");
    assertThat(manifest()).contains("3.base.rdb");
  }

  @Test
  void messagesStayOutOfTheFile() {
    node.run("PUBLISH", "chat", "one");
    node.run(
        "EVAL", "redis.call('publish', 'chat', 'two') redis.call('publish', 'chat', 'x')", "0");
    assertThat(node.disk().bytes(FIRST)).isEmpty();
    node.run("MULTI");
    node.run("PUBLISH", "chat", "three");
    node.run("SET", "a", "1");
    node.run("EXEC");
    assertThat(text(node.disk().bytes(FIRST))).contains("SET").doesNotContain("chat");
  }

  @Test
  void whereverAKillInterruptsARewriteNothingIsLost() {
    node.configure("auto-aof-rewrite-percentage", "0");
    for (int i = 0; i < 100; i++) {
      node.run("SET", "key:" + i, "x".repeat(i));
    }
    List<MemoryDisk> moments = new ArrayList<>();
    node.disk().onChange(() -> moments.add(node.disk().copy()));
    String digest = digest(node);
    assertThat(node.text("BGREWRITEAOF"))
        .isEqualTo("+Background append only file rewriting started\r\n");
    node.disk().onChange(() -> {});
    assertThat(moments).hasSizeGreaterThan(8);
    for (MemoryDisk moment : moments) {
      assertThat(digest(restarted(moment))).isEqualTo(digest);
    }
    assertThat(manifest())
        .isEqualTo(
            """
            file appendonly.aof.2.base.rdb seq 2 type b
            file appendonly.aof.2.incr.aof seq 2 type i
            """);
    assertThat(node.disk().exists(FIRST)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"yes", "no"})
  void whatChangesDuringARewriteIsInTheNewIncrement(String dataFile) {
    node.configure("aof-use-rdb-preamble", dataFile);
    for (int i = 0; i < 3000; i++) {
      node.run("SET", "key:" + i, "x".repeat(1000));
    }
    node.world().mostTurns(1);
    node.run("BGREWRITEAOF");
    int during = 0;
    while (isRewriting()) {
      assertThat(during).as("writes until the rewrite ends").isLessThan(100_000);
      node.run("APPEND", "key:" + during % 1000, "y");
      node.run("INCR", "n");
      during++;
    }
    node.world().mostTurns(Integer.MAX_VALUE);
    assertThat(during).isGreaterThan(5);
    node.world().runTurns();
    assertThat(digest(restarted(node.disk().copy()))).isEqualTo(digest(node));
  }

  @Test
  void theFileIsRewrittenWhenItHasGrown() {
    node.configure("auto-aof-rewrite-min-size", "1kb");
    node.run("SET", "a", "x".repeat(2000));
    node.world().advanceMs(200);
    assertThat(info("aof_rewrites:1")).isTrue();
    assertThat(node.world().logged()).anyMatch(line -> line.contains("automatic rewriting"));
  }

  @Test
  void rewritesThatFailAreHeldBack() {
    node.configure("auto-aof-rewrite-min-size", "1kb", "auto-aof-rewrite-percentage", "1");
    node.run("SET", "a", "x".repeat(2000));
    node.disk().failWrites(new IOException("No space left on device"));
    node.world().advanceMs(1000);
    assertThat(info("aof_rewrites_consecutive_failures:3")).isTrue();
    assertThat(info("aof_last_bgrewrite_status:err")).isTrue();
    assertThat(node.world().logged().getLast())
        .isEqualTo(
            "Background AOF rewrite has repeatedly failed and triggered the limit, will retry in 1"
                + " minutes");
    node.disk().failWrites(null);
    node.world().advanceMs(50_000);
    assertThat(info("aof_rewrites_consecutive_failures:3")).isTrue();
    node.world().advanceMs(11_000);
    assertThat(info("aof_rewrites_consecutive_failures:0")).isTrue();
  }

  @Test
  void itIsTurnedOnWithTheDataThatAreThere() {
    node = new CommandTester("save \"\"\nenable-debug-command yes\n");
    node.run("SET", "before", "1");
    node.run("CONFIG", "SET", "appendonly", "yes");
    node.run("SET", "after", "2");
    assertThat(manifest())
        .isEqualTo(
            """
            file appendonly.aof.1.base.rdb seq 1 type b
            file appendonly.aof.1.incr.aof seq 1 type i
            """);
    assertThat(digest(restarted(node.disk().copy()))).isEqualTo(digest(node));

    String digest = digest(node);
    node.run("CONFIG", "SET", "appendonly", "no");
    node.run("SET", "after", "3");
    assertThat(info("aof_enabled:0")).isTrue();
    assertThat(digest(restarted(node.disk().copy()))).isEqualTo(digest);
  }

  @Test
  void insideATransactionItIsTurnedOnAfterwards() {
    node = new CommandTester("save \"\"\nenable-debug-command yes\n");
    node.run("MULTI");
    node.run("INCR", "n");
    node.run("CONFIG", "SET", "appendonly", "yes");
    node.run("INCR", "n");
    node.run("EXEC");
    assertThat(info("aof_rewrite_scheduled:1")).isTrue();
    node.world().advanceMs(200);
    assertThat(info("aof_rewrite_scheduled:0")).isTrue();
    assertThat(restarted(node.disk().copy()).text("GET", "n")).isEqualTo("$1\r\n2\r\n");
  }

  @Test
  void aRewriteAskedForInATransactionComesAfterIt() {
    node.run("MULTI");
    node.run("INCR", "n");
    node.run("BGREWRITEAOF");
    node.run("INCR", "n");
    assertThat(node.text("EXEC"))
        .isEqualTo("*3\r\n:1\r\n+Background append only file rewriting scheduled\r\n:2\r\n");
    node.world().advanceMs(200);
    assertThat(info("aof_rewrites:1")).isTrue();
    assertThat(restarted(node.disk().copy()).text("GET", "n")).isEqualTo("$1\r\n2\r\n");
  }

  @Test
  void aFirstBaseThatFailsLeavesNothingAndIsTriedAgain() {
    node = new CommandTester("save \"\"\nenable-debug-command yes\n");
    node.run("SET", "a", "x".repeat(100_000));
    node.disk().roomBytes(1000);
    node.run("CONFIG", "SET", "appendonly", "yes");
    assertThat(node.disk().exists(MANIFEST)).isFalse();
    assertThat(node.world().logged())
        .anyMatch(line -> line.startsWith("Removing the temp incr aof file"));
    node.disk().roomBytes(Long.MAX_VALUE);
    node.world().advanceMs(200);
    assertThat(digest(restarted(node.disk().copy()))).isEqualTo(digest(node));
  }

  @Test
  void otherDataBeginTheFileAnew() {
    node.run("SET", "old", "1");
    node.run("DEBUG", "POPULATE", "3"); // As a full synchronisation: no effects.
    node.node().aof.dataReplaced();
    node.world().advanceMs(200);
    node.run("SET", "new", "1");
    assertThat(digest(restarted(node.disk().copy()))).isEqualTo(digest(node));
  }

  @Test
  void timestampsStandBeforeCommands() {
    node.configure("aof-timestamp-enabled", "yes");
    node.run("SET", "a", "1");
    node.run("SET", "a", "2");
    assertThat(text(node.disk().bytes(FIRST)))
        .startsWith("#TS:1700000000\r\n*2\r\n$6\r\nSELECT\r\n$1\r\n0\r\n*3\r\n$3\r\nSET\r\n")
        .containsOnlyOnce("#TS");
  }

  /** Increments of an earlier time must never follow a base that was written without them. */
  @Test
  void aRewriteWhileItIsOffTakesThePlaceOfAllThatWasThere() {
    node.run("INCR", "n");
    CommandTester off =
        new CommandTester("save \"\"\nenable-debug-command yes\n", node.disk().copy());
    off.run("SET", "n", "5");
    off.run("BGREWRITEAOF");
    off.world().advanceMs(1000);
    String digest = digest(off);
    CommandTester first = restarted(off.disk().copy());
    assertThat(digest(first)).isEqualTo(digest);
    assertThat(digest(restarted(first.disk().copy()))).isEqualTo(digest);
  }

  @Test
  void everythingRemovedWhileASnapshotIsWrittenIsSavedAtOnce() {
    node.configure("save", "900 1");
    node.run("SET", "a", "1");
    node.client().sendRaw(TestClient.encode("BGSAVE") + TestClient.encode("FLUSHALL"));
    assertThat(node.client().takeText()).isEqualTo("+Background saving started\r\n+OK\r\n");
    assertThat(node.text("DBSIZE")).isEqualTo(":0\r\n");
  }
}
