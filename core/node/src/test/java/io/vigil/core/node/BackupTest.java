package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** BACKUP, and what a node that is started from one has. */
class BackupTest {
  private static final String OPTIONS = "save \"\"\nenable-debug-command yes\n";

  private CommandTester node = new CommandTester(OPTIONS);
  private final String directory = node.world().workingDirectory() + "/backupdir/";
  private final String base = directory + "appendonly.aof.1.base.rdb";
  private final String increment = directory + "appendonly.aof.1.incr.aof";
  private final String manifest = directory + "appendonly.aof.manifest";

  private void answers(String expected, String words) {
    assertThat(node.text(words.split(" "))).as(words).isEqualTo(expected);
  }

  private String state() {
    return node.text("BACKUP", "STATUS").split("\r\n")[4];
  }

  private void started() {
    answers("+OK\r\n", "BACKUP START");
    node.world().advanceMs(200);
    assertThat(state()).isEqualTo("incrementing");
  }

  private String digest() {
    return node.text("DEBUG", "DIGEST");
  }

  private CommandTester restored(String options) {
    return new CommandTester(
        OPTIONS + "preload-file aof:" + manifest + "\n" + options, node.disk().copy());
  }

  private String files(String... paths) {
    StringBuilder reply = new StringBuilder("*" + paths.length + "\r\n");
    for (String path : paths) {
      reply.append("$").append(path.length()).append("\r\n").append(path).append("\r\n");
    }
    return reply.toString();
  }

  @ParameterizedTest
  @ValueSource(strings = {"appendonly no", "appendonly yes"})
  void aBackupHoldsTheDataAsTheyAreWhenItIsSealed(String option) {
    node = new CommandTester(OPTIONS + option + "\n");
    node.run("SET", "before", "1");
    node.run("SET", "gone", "1");
    answers("+OK\r\n", "BACKUP START");
    // The snapshot has begun, and is not whole yet.
    assertThat(state()).isIn("snapshotting", "incrementing");
    node.run("INCR", "before");
    node.run("SELECT", "3");
    node.run("RPUSH", "list", "x", "y");
    node.world().advanceMs(200);
    answers(files(base), "BACKUP LIST");
    node.run("MULTI");
    node.run("DEL", "gone");
    node.run("INCR", "n");
    node.run("EXEC");
    node.run("BGREWRITEAOF");
    node.world().advanceMs(200);
    node.run("SET", "last", "1");
    answers("+OK\r\n", "BACKUP SEAL");
    String sealed = digest();
    node.run("SET", "after", "1");
    answers(files(base, increment, manifest), "BACKUP LIST");
    assertThat(node.disk().synced(increment)).isEqualTo(node.disk().bytes(increment));
    assertThat(restored("").text("DEBUG", "DIGEST")).isEqualTo(sealed);
    CommandTester appending = restored("appendonly yes\n");
    assertThat(appending.text("DEBUG", "DIGEST")).isEqualTo(sealed);
    // From then on it has files of its own, in the place of what was there.
    appending.world().advanceMs(200);
    appending.run("SET", "new", "1");
    String grown = appending.text("DEBUG", "DIGEST");
    CommandTester again = new CommandTester(OPTIONS + "appendonly yes\n", appending.disk().copy());
    assertThat(again.text("DEBUG", "DIGEST")).isEqualTo(grown);
  }

  @Test
  void aFlushBeginsItAnew() {
    node.run("SET", "old", "1");
    node.configure("rdb-key-save-delay", "1000000");
    answers("+OK\r\n", "BACKUP START");
    node.run("FLUSHALL");
    node.configure("rdb-key-save-delay", "0");
    node.run("SET", "new", "1");
    node.world().advanceMs(3000);
    assertThat(state()).isEqualTo("incrementing");
    answers("+OK\r\n", "BACKUP SEAL");
    assertThat(restored("").text("KEYS", "*")).isEqualTo("*1\r\n$3\r\nnew\r\n");
  }

  @Test
  void itWaitsForAnotherSnapshotAndForTheEndOfATransaction() {
    // So that the first effects of the transaction are kept until its end.
    node = new CommandTester(OPTIONS + "appendonly yes\n");
    node.run("SET", "a", "1");
    node.configure("rdb-key-save-delay", "1000000");
    node.run("BGSAVE");
    answers("+OK\r\n", "BACKUP START");
    assertThat(state()).isEqualTo("pending");
    node.configure("rdb-key-save-delay", "0");
    node.world().advanceMs(3000);
    assertThat(state()).isEqualTo("incrementing");
    answers("+OK\r\n", "BACKUP ABORT");
    node.run("MULTI");
    node.run("INCR", "a");
    node.run("BACKUP", "START");
    node.run("INCR", "a");
    assertThat(node.text("EXEC")).isEqualTo("*3\r\n:2\r\n+OK\r\n:3\r\n");
    node.world().advanceMs(200);
    answers("+OK\r\n", "BACKUP SEAL");
    assertThat(restored("").text("GET", "a")).isEqualTo("$1\r\n3\r\n");
  }

  @Test
  void whatDoesNotFitItsStateIsRefused() {
    answers("-ERR There is no backup to seal: its state is idle\r\n", "BACKUP SEAL");
    answers("-ERR There is no backup to abort: its state is idle\r\n", "BACKUP ABORT");
    answers("*0\r\n", "BACKUP LIST");
    started();
    answers("-ERR A backup is in progress already\r\n", "BACKUP START");
    answers("-ERR A backup is in progress; cancel it with BACKUP ABORT\r\n", "BACKUP CLEANUP");
    answers("+OK\r\n", "BACKUP SEAL");
    answers("-ERR There is no backup to abort: its state is sealed\r\n", "BACKUP ABORT");
    answers("-ERR A sealed backup exists; remove it with BACKUP CLEANUP\r\n", "BACKUP START");
    answers("+OK\r\n", "BACKUP CLEANUP");
    assertThat(state()).isEqualTo("idle");
    assertThat(node.disk().bytes(base)).isNull();
    started();
  }

  @Test
  void anAbortedOneLeavesNothing() {
    started();
    answers("+OK\r\n", "BACKUP ABORT");
    assertThat(node.text("BACKUP", "STATUS")).contains("$6\r\nfailed\r\n", "$7\r\naborted\r\n");
    node.run("SET", "a", "1");
    node.world().advanceMs(200);
    for (String path : List.of(base, increment, manifest)) {
      assertThat(node.disk().bytes(path)).isNull();
    }
    started();
  }

  @Test
  void aFullDiskEndsTheBackupAlone() {
    node.run("SET", "a", "1");
    started();
    node.disk().roomBytes(0);
    assertThat(node.text("SET", "big", "x".repeat(100_000))).isEqualTo("+OK\r\n");
    node.world().advanceMs(200);
    assertThat(state()).isEqualTo("failed");
    assertThat(node.text("BACKUP", "STATUS"))
        .contains("changes can't be written: No space left on device");
    answers("+OK\r\n", "SET b 1");
    node.disk().roomBytes(Long.MAX_VALUE);
    started();
    node.disk().failSyncs(new IOException("Input/output error"));
    answers("-ERR The backup failed: it can't be sealed: Input/output error\r\n", "BACKUP SEAL");
    assertThat(state()).isEqualTo("failed");
  }

  @Test
  void aSealedOneGoesAfterItsTime() {
    node.configure("backup-sealed-ttl", "60");
    started();
    answers("+OK\r\n", "BACKUP SEAL");
    node.world().advanceMs(59_000);
    assertThat(state()).isEqualTo("sealed");
    node.world().advanceMs(2_000);
    assertThat(state()).isEqualTo("idle");
    assertThat(node.disk().bytes(manifest)).isNull();
  }

  @Test
  void whatAnEarlierProcessHasLeftIsInTheWayOnlyWhereItIsWhole() {
    started();
    node = new CommandTester(OPTIONS, node.disk().copy());
    started();
    answers("+OK\r\n", "BACKUP SEAL");
    node = new CommandTester(OPTIONS, node.disk().copy());
    assertThat(node.text("BACKUP", "START")).startsWith("-ERR The backup directory is not empty: ");
    answers("+OK\r\n", "BACKUP CLEANUP");
    node.disk().put(directory + "notes", "mine".getBytes(StandardCharsets.ISO_8859_1));
    assertThat(node.text("BACKUP", "START")).startsWith("-ERR The backup directory is not empty: ");
  }

  @Test
  void aNodeIsNotStartedWithoutWhatItIsToStartWith() {
    for (String source : List.of("aof:/none/x.manifest", "rdb:/none/dump.rdb")) {
      CommandTester none = new CommandTester(OPTIONS + "preload-file " + source + "\n");
      assertThat(none.world().exitStatus()).as(source).isEqualTo(1);
      assertThat(none.world().logged().getLast())
          .isEqualTo(
              "Fatal error: there is no file "
                  + source.substring(4)
                  + ", which preload-file names");
    }
  }

  @Test
  void aDataFileOfAnotherPlaceIsLoaded() {
    node.run("SET", "a", "1");
    node.run("SAVE");
    MemoryDisk files = new MemoryDisk();
    files.put("/elsewhere/other.rdb", node.disk().bytes("dump.rdb"));
    CommandTester other =
        new CommandTester(OPTIONS + "preload-file rdb:/elsewhere/other.rdb\n", files);
    assertThat(other.text("GET", "a")).isEqualTo("$1\r\n1\r\n");
  }
}
