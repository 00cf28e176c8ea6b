package io.vigil.core.persist.load;

import static io.vigil.core.node.RdbFiles.withKey;
import static io.vigil.core.node.StorageTester.AOF;
import static io.vigil.core.node.StorageTester.GROUP;
import static io.vigil.core.node.StorageTester.INCREMENT;
import static io.vigil.core.node.StorageTester.MANIFEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.StorageTester;
import io.vigil.core.node.StrictDisk;
import io.vigil.core.persist.aof.AofRecord;
import io.vigil.core.persist.aof.AofRelation;
import io.vigil.core.persist.load.FileOrder.Placement;
import io.vigil.core.persist.load.FileOrder.Setting;
import io.vigil.core.persist.load.FileOrder.Times;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A start serves the newer of the RDB file and the AOF. No file here has a time that would tell.
 */
class NewestDataTest {
  private static final String OFF = "save 3600 1\n";
  private static final String DEFAULT = "save 3600 1 300 100 60 10000\n";

  private Map<String, String> files = new TreeMap<>();
  private StorageTester node;

  private StorageTester prepare(String options) {
    node = new StorageTester(options, files);
    if (options.equals(DEFAULT)) {
      node.persistence.settings().appendOnly.imply("yes", false);
    }
    return node;
  }

  private String start(String options) {
    assertThat(prepare(options).load().ready).as(node::log).isTrue();
    return node.get("key");
  }

  private void set(String value) {
    assertThat(node.run("SET", "key", value)).isEqualTo("+OK");
  }

  private void kill() {
    files = new TreeMap<>(node.disk.files());
  }

  private void shutDown() {
    assertThat(node.aof.finish(false)).isTrue();
    node.run("SAVE");
    kill();
  }

  @ParameterizedTest
  @ValueSource(strings = {AOF, DEFAULT, GROUP})
  void turningTheAofOnKeepsTheDataHoweverOftenItWasOff(String on) {
    start(OFF);
    set("first");
    shutDown();
    assertThat(start(AOF)).isEqualTo("first");
    set("second");
    kill();
    assertThat(start(OFF)).isEqualTo("second");
    kill();
    assertThat(start(OFF)).as("before any save").isEqualTo("second");
    set("third");
    shutDown();
    assertThat(start(on)).isEqualTo("third");
    assertThat(node.setAside().values()).anyMatch(file -> file.contains("second"));
    kill();
    assertThat(start(on)).isEqualTo("third");
  }

  @Test
  void configSetDecidesNothingThatTheFilesContradict() {
    start("");
    set("saved");
    node.run("SAVE");
    node.run("CONFIG", "SET", "appendonly", "yes");
    set("appended");
    kill();
    assertThat(start("")).isEqualTo("appended");
    kill();
    assertThat(start(AOF)).isEqualTo("appended");
    node.run("CONFIG", "SET", "appendonly", "no");
    set("saved again");
    node.run("SAVE");
    kill();
    assertThat(start(AOF)).isEqualTo("saved again");
  }

  @Test
  void aRewriteWhileTheAofIsOffCountsUntilTheNextSave() {
    start(OFF);
    node.run("SAVE");
    set("rewritten");
    node.run("BGREWRITEAOF");
    kill();
    Map<String, String> rewritten = files;
    set("saved");
    shutDown();
    assertThat(start(AOF)).isEqualTo("saved");
    files = rewritten;
    assertThat(start(AOF)).isEqualTo("rewritten");
  }

  @Test
  void aServerWithoutAnAofDoesNotReviveOneThatItHasLeftBehind() {
    start(AOF);
    set("old");
    kill();
    Map<String, String> appended = files;
    assertThat(start("dbfilename neighbour.rdb\n" + OFF)).isNull();
    assertThat(node.disk.files()).containsAllEntriesOf(appended);
    assertThat(start("")).isEqualTo("old");
    kill();
    assertThat(start("")).isNull();
    files = appended;
    start(OFF);
    shutDown();
    files.remove("dump.rdb");
    assertThat(start(OFF)).isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {DEFAULT, OFF})
  void aCopyIsRestoredOnce(String options) {
    start(DEFAULT);
    set("mistake");
    kill();
    files.put("dump.rdb", withKey("backup"));
    assertThat(start(options)).isEqualTo("backup");
    kill();
    assertThat(start(DEFAULT)).isEqualTo("backup");
    set("later");
    kill();
    assertThat(start(DEFAULT)).isEqualTo("later");
  }

  @Test
  void dataFilesThatAreMovedWithoutTheRecordOfSavesAreNoRestore() {
    start(DEFAULT);
    node.run("SAVE");
    set("appended");
    kill();
    files.remove("dump.rdb.saved");
    assertThat(start(DEFAULT)).isEqualTo("appended");
  }

  @Test
  void anOlderAofDirectoryIsARestoreWhereTheUserAsksForAnAof() {
    start(AOF);
    set("backup");
    kill();
    Map<String, String> backup = files;
    set("mistake");
    shutDown();
    backup.keySet().removeIf(path -> !path.startsWith("appendonlydir/"));
    files.putAll(backup);
    assertThat(start(AOF)).isEqualTo("backup");
  }

  @Test
  void aPowerCutAfterASaveCostsADefaultServerNoSavedWrite() {
    start(DEFAULT);
    set("saved");
    node.run("SAVE");
    files = node.disk.afterPowerCut();
    assertThat(files.get(INCREMENT)).doesNotContain("saved");
    assertThat(start(DEFAULT)).isEqualTo("saved");
  }

  @Test
  void aDefaultServerShutsDownAfterAFullSyncWithoutWaitingForItsAof() {
    start(DEFAULT);
    set("before");
    node.aof.dataReplaced();
    set("received");
    node.aof.tick();
    assertThat(node.aof.isRewriting()).isTrue();
    shutDown();
    assertThat(start(DEFAULT)).isEqualTo("received");
  }

  @ParameterizedTest
  @CsvSource({"SAVE, +OK", "BGSAVE, +Background saving started"})
  void aSaveInterruptsTheRewriteOfADefaultAof(String command, String reply) {
    start(DEFAULT);
    set("value");
    node.runAlone("BGREWRITEAOF");
    assertThat(node.run(command)).isEqualTo(reply);
    node.tickAfter(100);
    assertThat(node.aof.rewrites()).isEqualTo(2);
    assertThat(node.aof.isRewriting()).isFalse();
    kill();
    assertThat(files).containsKey("dump.rdb");
    assertThat(start(DEFAULT)).isEqualTo("value");
  }

  @Test
  void aSaveKeepsWhatDebugHasHiddenFromADefaultAof() {
    start(DEFAULT);
    node.run("DEBUG", "POPULATE", "1");
    shutDown();
    start(DEFAULT);
    assertThat(node.get("key:0")).isEqualTo("value:0");
  }

  @Test
  void noSavePointsSuspendADefaultAof() {
    start(DEFAULT);
    node.run("CONFIG", "SET", "save", "");
    assertThat(node.aof.isEnabled()).isFalse();
    set("unsaved");
    node.run("CONFIG", "SET", "save", "60 1");
    kill();
    assertThat(start(DEFAULT)).isEqualTo("unsaved");
    node.run("CONFIG", "SET", "appendonly", "yes");
    node.run("CONFIG", "SET", "save", "");
    assertThat(node.aof.isEnabled()).isTrue();
  }

  @Test
  void whereNothingTellsAWrittenSettingDecidesAndOtherwiseTheUser() {
    files.put(MANIFEST, "file appendonly.aof.1.base.rdb seq 1 type b\n");
    files.put(StorageTester.BASE, withKey("aof"));
    files.put("dump.rdb", withKey("rdb"));
    prepare(DEFAULT).assertRefused("cannot tell which is current", "move appendonlydir away");
    assertThat(start(OFF)).isEqualTo("rdb");
    assertThat(start(AOF)).isEqualTo("aof");
    assertThat(node.setAside()).containsEntry("dump.rdb", withKey("rdb"));
  }

  @Test
  void onlyADefaultAofIsGivenUpInAReadOnlyDirectory() {
    files.put("dump.rdb", withKey("saved"));
    prepare(DEFAULT).disk.fail("(create|append|rename).*");
    assertThat(node.load().get("key")).isEqualTo("saved");
    assertThat(node.ready && !node.persistence.settings().appendOnly.get()).isTrue();
    prepare(AOF).disk.fail("(create|append|rename).*");
    node.assertRefused(StrictDisk.ERROR);
  }

  /** The RDB file was begun in second 100, and complete at 102,000 ms unless it was copied. */
  @ParameterizedTest
  @CsvSource({
    "102000, 50, 51000, 99999, RDB",
    "102000, 50, 51000, 101000, UNKNOWN",
    "102000, 50, 51000, 102001, AOF",
    "900000, 50, 900001, 900002, UNKNOWN",
    "900002, 101, 900000, 900001, AOF",
    "0, 50, 0, 0, UNKNOWN"
  })
  void filesOfRedisAreOrderedByTimesThatNoCopyCanHaveChanged(
      long rdbMs, long baseSeconds, long baseMs, long aofMs, FileOrder expected) {
    var rdb =
        new FileOrder.Rdb(
            "rdb", new AofRelation(""), Placement.SAVED, new Times(100, rdbMs), false);
    var aof =
        new FileOrder.Aof(AofRecord.NONE, 10, new Times(baseSeconds, baseMs), aofMs, false, true);
    assertThat(FileOrder.of(new FileOrder.Snapshot(Setting.ON, rdb, aof, false)))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"DEFAULT, UNKNOWN", "OFF, UNKNOWN", "ON, AOF"})
  void aMovedRdbFileNeverRollsAnAofBack(Setting setting, FileOrder expected) {
    Times times = new Times(0, 0);
    var rdb =
        new FileOrder.Rdb("rdb", AofRelation.beside("base", 5), Placement.MOVED, times, false);
    var aof = new FileOrder.Aof(AofRecord.NONE, 10, times, 0, false, true);
    assertThat(FileOrder.of(new FileOrder.Snapshot(setting, rdb, aof, false))).isEqualTo(expected);
  }
}
