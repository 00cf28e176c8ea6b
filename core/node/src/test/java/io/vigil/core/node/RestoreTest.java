package io.vigil.core.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No start destroys a file, and a restore happens once and lasts. */
class RestoreTest {
  private static final String AOF = "appendonly yes\nsave \"\"\n";
  private static final String BASE = "/appendonly.aof.1.base.rdb";
  private static final String INCR = "/appendonly.aof.1.incr.aof";
  private static final String MANIFEST = "/appendonly.aof.manifest";
  private static final String OWN = "appendonlydir";
  private static final String COPY = "/copy";
  private static final String PRELOAD = "preload-file aof:" + COPY + MANIFEST + "\n";

  private static CommandTester start(String options, MemoryDisk disk) {
    CommandTester node = new CommandTester(options, disk.copy());
    node.world().advanceMs(200);
    return node;
  }

  private static String value(CommandTester node) {
    String reply = node.text("GET", "key");
    return reply.startsWith("$-1") ? null : reply.split("\r\n")[1];
  }

  /** Puts a sealed backup in {@code directory} in which the key ends up as {@code value}. */
  private static MemoryDisk withBackup(MemoryDisk disk, String directory, String value) {
    CommandTester source = new CommandTester("save \"\"\n");
    source.run("SET", "key", "in the base");
    source.run("BACKUP", "START");
    source.world().advanceMs(200);
    source.run("SET", "other", "1");
    source.run("SET", "key", value);
    source.run("BACKUP", "SEAL");
    String sealed = source.world().workingDirectory() + "/backupdir";
    for (String name : List.of(BASE, INCR, MANIFEST)) {
      disk.put(directory + name, source.disk().bytes(sealed + name));
    }
    return disk;
  }

  private static MemoryDisk ownFiles(String options) {
    CommandTester node = start(options, new MemoryDisk());
    node.run("SET", "key", "own");
    if (!options.contains("appendonly yes")) {
      node.run("SAVE");
    }
    return node.disk().copy();
  }

  private static void edit(MemoryDisk disk, String path, UnaryOperator<String> change) {
    disk.put(path, change.apply(new String(disk.bytes(path), ISO_8859_1)).getBytes(ISO_8859_1));
  }

  private static Map<String, String> content(MemoryDisk disk, String directory) {
    Map<String, String> files = new TreeMap<>();
    for (String name : disk.list(directory)) {
      String path = directory.equals(".") ? name : directory + "/" + name;
      files.put(name, new String(disk.bytes(path), ISO_8859_1));
    }
    return files;
  }

  private static void assertRefused(String options, MemoryDisk disk, String reason) {
    CommandTester node = start(options, disk);
    assertThat(node.world().exitStatus()).isEqualTo(1);
    assertThat(String.join("\n", node.world().logged())).contains(reason);
    for (String directory : List.of(".", OWN, COPY)) {
      assertThat(content(node.disk(), directory)).isEqualTo(content(disk, directory));
    }
  }

  private static String replacedDirectory(CommandTester node) {
    return String.join(" ", node.world().logged())
        .replaceAll("(?s).*(vigil-replaced-\\d+).*", "$1");
  }

  @Test
  void aMissingOrIncompleteManifestStopsTheStart() {
    MemoryDisk disk = ownFiles(AOF);
    edit(disk, OWN + MANIFEST, text -> text.substring(0, text.indexOf('\n') + 1));
    assertRefused(AOF, disk, "is incomplete");
    disk.delete(OWN + MANIFEST);
    assertRefused(AOF, disk, "file appendonly.aof.1.incr.aof seq 1 type i");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "aof-use-rdb-preamble no\naof-timestamp-enabled yes\n"})
  void aCrashDuringTheFirstStartOrARewriteNeedsNoOperator(String options) {
    MemoryDisk disk = new MemoryDisk();
    List<MemoryDisk> crashes = new ArrayList<>();
    disk.onChange(() -> crashes.add(disk.copy()));
    CommandTester node = new CommandTester(AOF + options, disk);
    node.run("SET", "key", "1");
    node.run("CONFIG", "SET", "appendonly", "no");
    node.run("CONFIG", "SET", "appendonly", "yes");
    node.run("SET", "key", "2");
    node.world().advanceMs(500);
    assertThat(crashes).hasSizeGreaterThan(10);
    for (MemoryDisk crashed : crashes) {
      assertThat(start(AOF + options, crashed).world().logged())
          .anyMatch(line -> line.contains("AOF incr file"));
    }
  }

  @Test
  void appendonlyDoesNotHideAnRdbFile() {
    assertThat(value(start(AOF, ownFiles("")))).isEqualTo("own");
  }

  @Test
  void aDamagedBackupIsRefusedAndLeftAlone() {
    MemoryDisk whole = withBackup(ownFiles(AOF), COPY, "100");
    MemoryDisk disk = whole.copy();
    edit(disk, COPY + INCR, text -> text.substring(0, text.lastIndexOf("*3")));
    assertRefused(AOF + PRELOAD, disk, "bytes instead of");
    disk = whole.copy();
    edit(disk, COPY + INCR, text -> text.replace("100", "900"));
    assertRefused(AOF + PRELOAD, disk, "wrong checksum");
    disk = whole.copy();
    edit(disk, COPY + INCR, text -> text + text);
    assertRefused(AOF + PRELOAD, disk, "bytes instead of");
    disk = whole.copy();
    edit(disk, COPY + MANIFEST, text -> text.substring(0, text.indexOf('\n') + 1));
    assertRefused(AOF + PRELOAD, disk, "is incomplete");
    disk = whole.copy();
    disk.delete(COPY + BASE);
    assertRefused(AOF + PRELOAD, disk, "the backup lacks " + COPY + BASE);
  }

  @Test
  void aBackupWithoutChecksumsIsRestoredUnlessItIsTorn() {
    MemoryDisk disk = withBackup(new MemoryDisk(), COPY, "backup");
    edit(disk, COPY + MANIFEST, text -> text.replaceAll(" size .*", ""));
    assertThat(value(start(PRELOAD, disk))).isEqualTo("backup");
    edit(disk, COPY + INCR, text -> text.substring(0, text.length() - 4));
    assertRefused(PRELOAD, disk, "appendonly.aof.1.incr.aof");
  }

  @Test
  void aBackupInTheAofDirectoryIsVerifiedAndNotAppendedTo() {
    MemoryDisk disk = withBackup(new MemoryDisk(), OWN, "backup");
    CommandTester node = start(AOF, disk);
    node.run("APPEND", "key", "+");
    assertThat(node.disk().bytes(OWN + INCR)).isEqualTo(disk.bytes(OWN + INCR));
    assertThat(value(start(AOF, node.disk()))).isEqualTo("backup+");

    // Redis appends to the last file and leaves the manifest as it is.
    edit(disk, OWN + INCR, text -> text + "*3\r\n$3\r\nSET\r\n$3\r\nkey\r\n$5\r\nredis\r\n");
    assertThat(value(start(AOF, disk))).isEqualTo("redis");
    edit(disk, OWN + INCR, text -> text.substring(0, 30));
    assertRefused(AOF, disk, "bytes instead of");
  }

  @ParameterizedTest
  @ValueSource(strings = {AOF, "appendonly yes\n", "save 3600 1\n", "save \"\"\n"})
  void aRestoreLastsAndHappensOnce(String options) {
    MemoryDisk disk = withBackup(ownFiles(options), COPY, "backup");
    CommandTester restored = start(options + PRELOAD, disk);
    assertThat(value(start(options, restored.disk()))).isEqualTo("backup");
    String old = options.contains("appendonly") ? OWN : ".";
    assertThat(content(restored.disk(), replacedDirectory(restored))).isEqualTo(content(disk, old));
    assertThat(content(restored.disk(), COPY)).isEqualTo(content(disk, COPY));

    restored.run("SET", "key", "later");
    restored.run("SAVE");
    assertThat(value(start(options + PRELOAD, restored.disk()))).isEqualTo("later");
    CommandTester withoutOption = start(options, restored.disk());
    assertThat(value(start(options + PRELOAD, withoutOption.disk()))).isEqualTo("backup");

    MemoryDisk changed = withBackup(restored.disk().copy(), COPY, "nightly");
    assertRefused(options + PRELOAD, changed, "has changed since");
    changed.delete(COPY + MANIFEST);
    assertThat(value(start(options + PRELOAD, changed))).isEqualTo("later");
  }

  @Test
  void aCrashDuringARestoreLeavesTheOldDataOrTheNew() {
    MemoryDisk disk = withBackup(ownFiles(AOF), COPY, "backup");
    List<MemoryDisk> crashes = new ArrayList<>();
    disk.onChange(() -> crashes.add(disk.copy()));
    new CommandTester(AOF + PRELOAD, disk).world().advanceMs(200);
    assertThat(crashes).hasSizeGreaterThan(10);
    for (MemoryDisk crashed : crashes) {
      assertThat(value(start(AOF, crashed))).isIn("own", "backup");
      assertThat(value(start(AOF + PRELOAD, crashed))).isEqualTo("backup");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noCrashDuringASaveMakesItsFileLookLikeACopy(boolean upgraded) {
    MemoryDisk disk = ownFiles("");
    byte[] backup = disk.bytes("dump.rdb");
    disk.put("dump.rdb.member", new byte[0]);
    if (upgraded) {
      disk.delete("dump.rdb.saved");
    }
    List<MemoryDisk> crashes = new ArrayList<>();
    disk.onChange(() -> crashes.add(disk.copy()));
    CommandTester node = new CommandTester("", disk);
    for (String save : List.of("SAVE", "BGSAVE")) {
      node.run("SET", "key", save);
      node.run(save);
      node.world().advanceMs(200);
    }
    assertThat(crashes).hasSizeGreaterThan(10).noneMatch(RestoreTest::looksCopied);

    disk.put("dump.rdb", backup);
    assertThat(looksCopied(disk)).isTrue();
  }

  private static boolean looksCopied(MemoryDisk disk) {
    return start("", disk).world().logged().stream().anyMatch(line -> line.contains("last wrote"));
  }

  @Test
  void aRestoreReplacesADamagedAof() {
    MemoryDisk disk = withBackup(ownFiles(AOF), COPY, "backup");
    edit(disk, OWN + MANIFEST, text -> "garbage");
    assertThat(value(start(AOF, start(AOF + PRELOAD, disk).disk()))).isEqualTo("backup");
  }

  @Test
  void aRestoreThatCannotBeSavedStopsTheStart() {
    MemoryDisk disk = withBackup(ownFiles(""), COPY, "backup");
    disk.failWrites(new IOException("No space left on device"));
    CommandTester node = new CommandTester(PRELOAD, disk);
    node.world().advanceMs(200);
    assertThat(node.world().exitStatus()).isEqualTo(1);
    assertThat(value(start("", disk))).isEqualTo("own");
  }

  @Test
  void aServerWithoutPersistenceLoadsTheBackupAtEveryStart() {
    String options = "save \"\"\n" + PRELOAD;
    MemoryDisk disk = start(options, withBackup(new MemoryDisk(), COPY, "first")).disk();
    assertThat(disk.exists("dump.rdb")).isFalse();
    assertThat(value(start(options, withBackup(disk, COPY, "second")))).isEqualTo("second");
  }
}
