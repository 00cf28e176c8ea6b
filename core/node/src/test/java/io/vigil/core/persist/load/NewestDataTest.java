package io.vigil.core.persist.load;

import static io.vigil.core.node.RdbFiles.withKey;
import static io.vigil.core.node.StorageTester.AOF;
import static io.vigil.core.node.StorageTester.GROUP;
import static io.vigil.core.node.StorageTester.INCREMENT;
import static io.vigil.core.node.StorageTester.MANIFEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.StorageTester;
import io.vigil.core.node.StrictDisk;
import java.io.IOException;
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

  @ParameterizedTest
  @ValueSource(strings = {DEFAULT, OFF})
  void anEarlierSaveStaysRestoredAfterAKill(String options) {
    start(DEFAULT);
    set("backup");
    node.run("SAVE");
    String backup = node.disk.text("dump.rdb");
    set("mistake");
    shutDown();
    files.put("dump.rdb", backup);
    assertThat(start(options)).isEqualTo("backup");
    assertThat(node.log()).contains("Loading dump.rdb and not the AOF", "To load the AOF instead");
    kill();
    assertThat(start(options)).isEqualTo("backup");
  }

  @Test
  void aFileThatIsCopiedBeforeAShutdownWithoutASaveIsRestored() {
    start(DEFAULT);
    set("mistake");
    node.disk.put("dump.rdb", withKey("backup"));
    assertThat(node.aof.finish(false)).isTrue();
    kill();
    assertThat(start(DEFAULT)).isEqualTo("backup");
  }

  @Test
  void theLogSaysHowToLoadTheLastSave() {
    start(DEFAULT);
    set("saved");
    node.run("SAVE");
    set("mistake");
    kill();
    assertThat(start(DEFAULT)).isEqualTo("mistake");
    assertThat(node.log()).contains("and not dump.rdb", "move appendonlydir/appendonly.aof.* away");
    kill();
    files.keySet().removeIf(path -> path.startsWith("appendonlydir/appendonly.aof."));
    assertThat(start(DEFAULT)).isEqualTo("saved");
  }

  @Test
  void aSaveDoesNotUndoAnEditThatHasShortenedTheAof() {
    start(DEFAULT);
    set("kept");
    String beforeFlush = node.disk.text(INCREMENT);
    node.run("FLUSHALL");
    node.run("SET", "other", "later");
    node.run("SAVE");
    kill();
    Map<String, String> killed = new TreeMap<>(files);
    files.put(INCREMENT, killed.get(INCREMENT).replace("*1\r\n$8\r\nFLUSHALL\r\n", ""));
    prepare(DEFAULT).assertRefused("vigil-check-aof --accept-edit");
    assertThat(node.setAside()).isEmpty();
    files = killed;
    files.put(INCREMENT, beforeFlush);
    assertThat(start(DEFAULT)).as("an AOF that only lacks its end").isNull();
    assertThat(node.get("other")).isEqualTo("later");
  }

  @ParameterizedTest
  @ValueSource(strings = {DEFAULT, AOF})
  void theFileOfAFullSyncCountsUntilTheAofHasANewBase(String options) throws IOException {
    start(options);
    set("before");
    node.run("SAVE");
    node.disk.put("temp-sync.rdb", withKey("received"));
    node.persistence.saveRecord().install("temp-sync.rdb");
    node.aof.dataReplaced();
    kill();
    assertThat(start(options)).isEqualTo("received");
    assertThat(node.setAside()).isEmpty();
    set("later");
    kill();
    assertThat(start(options)).isEqualTo("later");
  }

  @Test
  void aSaveOfRedisIsNoRestoreIfRedisHasAppendedToTheAof() {
    start(DEFAULT);
    set("before");
    shutDown();
    files.put("dump.rdb", withKey("saved"));
    files.merge(INCREMENT, "*3\r\n$3\r\nSET\r\n$3\r\nkey\r\n$5\r\nlater\r\n", String::concat);
    prepare(DEFAULT).assertRefused("cannot tell which is current");
    prepare(DEFAULT).assertRefused("cannot tell which is current");
    assertThat(start(AOF)).isEqualTo("later");
  }

  @Test
  void aServerWhoseAofIsInUseNeitherReadsNorChangesIt() {
    start(DEFAULT);
    set("saved");
    node.run("SAVE");
    set("appended");
    kill();
    Map<String, String> aof = new TreeMap<>(files);
    aof.keySet().removeIf(path -> !path.startsWith("appendonlydir/"));
    prepare(OFF).aof.lock.deny();
    assertThat(node.load().get("key")).isEqualTo("saved");
    assertThat(node.run("BGREWRITEAOF")).startsWith("-ERR");
    assertThat(node.run("CONFIG", "SET", "appendonly", "yes")).startsWith("-ERR");
    set("stray");
    shutDown();
    assertThat(files).containsAllEntriesOf(aof);
    assertThat(start(DEFAULT)).isEqualTo("appended");
    assertThat(node.setAside().get("dump.rdb")).contains("stray");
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

  @ParameterizedTest
  @ValueSource(strings = {DEFAULT, AOF})
  void aPowerCutAfterASaveCostsNoSavedWrite(String options) {
    start(options);
    set("saved");
    node.run("SAVE");
    files = node.disk.afterPowerCut();
    assertThat(start(options)).isEqualTo("saved");
    assertThat(node.setAside()).isEmpty();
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
    prepare(DEFAULT)
        .assertRefused("cannot tell which is current", "move appendonlydir/appendonly.aof.*");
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
}
