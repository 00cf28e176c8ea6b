package io.vigil.core.persist.load;

import static io.vigil.core.node.RdbFiles.withKey;
import static io.vigil.core.node.StorageTester.AOF;
import static io.vigil.core.node.StorageTester.BASE;
import static io.vigil.core.node.StorageTester.GROUP;
import static io.vigil.core.node.StorageTester.INCREMENT;
import static io.vigil.core.node.StorageTester.LIBRARY;
import static io.vigil.core.node.StorageTester.MANIFEST;
import static io.vigil.core.node.StorageTester.POSITION;
import static io.vigil.core.node.StorageTester.started;
import static io.vigil.core.node.TestClient.encode;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Latin1;
import io.vigil.core.node.RdbFiles;
import io.vigil.core.node.StorageTester;
import io.vigil.core.node.StrictDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node without peers stops at damaged files, and one with peers sets them aside. */
class DamagedStartTest {
  private static final String SET = encode("SET", "key", "later");
  private static final String RDB = withKey("saved");
  private static final String BASE_LINE = "file appendonly.aof.1.base.rdb seq 1 type b\n";
  private static final String LINES = BASE_LINE + "file appendonly.aof.1.incr.aof seq 1 type i\n";

  private final Map<String, String> files =
      new TreeMap<>(Map.of("dump.rdb", RDB, MANIFEST, LINES, BASE, RDB, INCREMENT, SET));

  private StorageTester voter(String options) {
    StorageTester node = new StorageTester(options, files);
    node.voter = true;
    return node;
  }

  private static String withoutChecksum(String rdb) {
    return rdb.substring(0, rdb.length() - 8) + "\0".repeat(8);
  }

  enum Damage {
    FLIPPED_RDB("", "dump.rdb", RDB.replace("saved", "sated"), "Error loading the RDB file"),
    TINY_RDB("", "dump.rdb", "RED", "Error loading the RDB file"),
    FLIPPED_VERSION(
        "", "dump.rdb", RDB.replace("REDIS00", "REDIS01"), "Error loading the RDB file"),
    RDB_WITHOUT_CHECKSUM("", "dump.rdb", withoutChecksum("?" + RDB), "Error loading the RDB file"),
    UNUSED_MANIFEST("", MANIFEST, "junk\n", ">>> 'junk'"),
    EMPTY_MANIFEST(AOF, MANIFEST, "", "***\n\nFound an empty AOF manifest"),
    SHORT_MANIFEST(AOF, MANIFEST, BASE_LINE, "is incomplete"),
    MISSING_MANIFEST(AOF, MANIFEST, null, "is missing"),
    RETIRED_INCREMENT(AOF, MANIFEST, LINES.replace("type i", "type h"), "Change its type to i"),
    MISSING_INCREMENT(AOF, INCREMENT, null, "No such file or directory"),
    SHORT_BASE(AOF, BASE, RDB.substring(0, RDB.length() - 1), "Error reading the RDB base file"),
    TORN_BASE(AOF, BASE, SET + "*3", "or a replica's copy"),
    WRONG_CHECKSUM(AOF, INCREMENT, SET + "#CRC:0000:0:00000000\r\n", "vigil-check-aof --fix"),
    INLINE_COMMAND(AOF, INCREMENT, SET + "PING\r\n", "Bad file format"),
    TRAILING_TEXT(AOF, INCREMENT, SET + "junk", "Bad file format");

    final String options;
    final String path;
    final String content;
    final String reason;

    Damage(String options, String path, String content, String reason) {
      this.options = options;
      this.path = path;
      this.content = content;
      this.reason = reason;
    }
  }

  @ParameterizedTest
  @EnumSource
  void onlyANodeWithPeersStartsWithoutItsDamagedFiles(Damage damage) {
    files.compute(damage.path, (path, intact) -> damage.content);
    new StorageTester(damage.options, files).assertRefused(damage.reason);
    StorageTester node = voter(damage.options);
    node.disk.put("appendonlydir/another-server.aof", "stays");
    assertThat(node.load().ready).isTrue();
    assertThat(node.data.isEmpty()).isTrue();
    assertThat(node.repaired).isNotNull();
    assertThat(node.setAside().values()).containsExactlyInAnyOrderElementsOf(files.values());
    assertThat(node.disk.afterPowerCut())
        .containsKey("dump.rdb.repair")
        .doesNotContainEntry(BASE, RDB)
        .containsEntry("appendonlydir/another-server.aof", "stays")
        .doesNotContainKey("dump.rdb");
  }

  @Test
  void intactFilesThatThisServerCannotLoadStopEvenANodeWithPeers() {
    files.put(INCREMENT, encode("FUTURE"));
    voter(AOF).assertRefused("Unknown command 'FUTURE'");
    files.put(INCREMENT, SET + "*3");
    voter(AOF + "aof-load-truncated no").assertRefused("Unexpected end of file");
    String newer = RdbFiles.of(70, writer -> RdbFiles.string(writer, "key", "v".repeat(70_000)));
    for (String rdb : List.of(newer, withoutChecksum(newer))) {
      files.putAll(Map.of("dump.rdb", rdb, BASE, rdb));
      voter("").assertRefused("version");
      voter(AOF).assertRefused("version");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "no, open dump.rdb, false",
    "no, read dump.rdb, true",
    "yes, open .*manifest, false",
    "yes, list .*, false",
    "yes, open .*base.rdb, false"
  })
  void aReadErrorIsDamageButAFileThatDoesNotOpenIsNot(
      String appendOnly, String failing, boolean recovers) {
    StorageTester node = voter("appendonly " + appendOnly);
    node.disk.fail(failing);
    assertThat(node.load().ready).isEqualTo(recovers);
    assertThat(node.log()).contains(StrictDisk.ERROR);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noFailingOperationStartsTheNodeOnPartOfItsData(boolean oldStyle) {
    files.put(INCREMENT, SET + "*3");
    files.remove("dump.rdb");
    Map<String, String> given = oldStyle ? Map.of("appendonly.aof", RDB + SET) : files;
    int operations = started(AOF, given).disk.operations.size();
    for (int passing = 0; passing < operations; passing++) {
      StorageTester node = new StorageTester(AOF, given);
      node.disk.failAfter(passing);
      if (!node.load().ready) {
        assertThat(node.log()).contains(StrictDisk.ERROR);
        node = started(AOF, node.disk.files());
      }
      assertThat(node.disk.text(INCREMENT)).doesNotEndWith("*3");
      assertThat(node.get("key")).isEqualTo("later");
    }
  }

  @Test
  void aSingleFileOfRedis6IsTakenOverOnlyIfThereIsNoNewerAof() {
    files.put("appendonly.aof", withKey("ancient"));
    assertThat(started(AOF, files).disk.files()).containsAllEntriesOf(files);
    files.remove(INCREMENT);
    files.put(MANIFEST, BASE_LINE);
    assertThat(started(AOF, files).get("key")).isEqualTo("saved");
    files.put(MANIFEST, "file appendonly.aof seq 1 type b\n");
    assertThat(started(AOF, files).log()).contains("Reading RDB preamble", "remaining AOF tail");
    files.put("appendonlydir/appendonly.aof", SET);
    assertThat(started(AOF, files).get("key")).isEqualTo("later");
    files.put("appendonlydir/appendonly.aof", RDB.replace("saved", "sated"));
    voter(AOF).assertRefused("RDB preamble of the AOF");
    files.put("appendonlydir/appendonly.aof", "junk");
    assertThat(voter(AOF).load().disk.files())
        .doesNotContainKeys("appendonly.aof", "appendonlydir/appendonly.aof");
  }

  @Test
  void aRepairOutlastsRestartsUntilItIsDone() {
    StorageTester node = started("", Map.of("dump.rdb.repair", "", "dump.rdb", "damaged again"));
    node.repaired.run();
    node.world.runTurns();
    assertThat(started("", node.disk.afterPowerCut()).repaired).isNull();
  }

  @Test
  void filesAreCopiedAsideIfTheyCannotBeMovedAndOtherwiseStay() {
    files.put("dump.rdb", "junk");
    StorageTester node = voter("");
    node.disk.fail("rename dump.rdb");
    assertThat(node.load().setAside()).containsEntry("dump.rdb", "junk");
    assertThat(node.disk.exists("dump.rdb")).isFalse();
    node = voter("");
    node.disk.fail("createDirectory .*");
    node.assertRefused("Cannot set the damaged files aside");
  }

  @Test
  void aNodeRemembersThatSentinelsWatchedIt() {
    StorageTester node = started("");
    for (boolean managed : new boolean[] {false, true, false}) {
      node.loader.damagedFiles().recordManaged(managed);
      node.world.runTurns();
      Map<String, String> left = managed ? node.disk.afterPowerCut() : node.disk.files();
      assertThat(left.isEmpty() || left.containsKey("dump.rdb.saved")).isTrue();
      left.put("dump.rdb", "junk");
      assertThat(new StorageTester("", left).load().ready).isEqualTo(managed);
      node.disk.operations.clear();
      node.loader.damagedFiles().recordManaged(managed);
      node.world.runTurns();
      assertThat(node.disk.operations).isEmpty();
    }
    node.disk.fail(".*");
    node.loader.damagedFiles().recordManaged(true);
    node.world.runTurns();
    assertThat(node.log()).containsOnlyOnce("Cannot update");
  }

  @Test
  void aGroupsNodeCutsGarbageOffItsOwnLastFile() {
    files.put(INCREMENT, SET + "junk");
    assertThat(voter(GROUP).load().repaired).as("a base of Redis").isNotNull();
    files.put(BASE, withKey("saved", POSITION));
    assertThat(voter(GROUP).load().repaired).as("a base from before the group").isNotNull();
    files.put(BASE, withKey("saved", POSITION.withView("voters")));
    assertThat(voter(GROUP + "aof-load-truncated no").load().repaired).isNotNull();

    StorageTester writer = started(AOF);
    writer.run("SET", "key", "checked");
    String checked = writer.disk.text(INCREMENT);
    files.put(INCREMENT, checked + SET + "junk");
    StorageTester node = voter(GROUP).load();
    assertThat(node.get("key")).isEqualTo("checked");
    assertThat(node.setAside())
        .isEqualTo(Map.of("appendonly.aof.1.incr.aof.from-" + checked.length(), SET + "junk"));
    assertThat(node.log()).contains("are torn: no checksum holds", "are kept in");

    files.put(INCREMENT, SET + "junk");
    node = voter(GROUP);
    node.disk.fail("write vigil-replaced.*");
    assertThat(node.load().get("key")).isEqualTo("saved");
    assertThat(node.log()).contains("cannot be kept");
    assertThat(node.disk.afterPowerCut()).containsEntry(INCREMENT, "");
    assertThat(node.disk.files().keySet()).noneMatch(path -> path.contains(".from-"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anyServerSetsGarbageAside(boolean hasWrites) {
    StorageTester writer = started(AOF);
    if (hasWrites) {
      writer.run("SET", "key", "checked");
    }
    String checked = writer.disk.text(INCREMENT);
    Map<String, String> left = new TreeMap<>(writer.disk.files());
    left.put(INCREMENT, checked + "junk\n" + SET);
    new StorageTester(AOF + "aof-load-truncated no", left).assertRefused("Bad file format");
    StorageTester node = started(AOF, left);
    assertThat(node.get("key")).isEqualTo(hasWrites ? "checked" : null);
    assertThat(node.setAside())
        .isEqualTo(Map.of("appendonly.aof.1.incr.aof.from-" + checked.length(), "junk\n" + SET));
  }

  @Test
  void aFileWithoutAManifestStopsTheStartOnlyIfItHoldsData() {
    String empty = RdbFiles.of(writer -> {});
    for (String data :
        List.of(
            RDB,
            empty + SET,
            withKey("v".repeat(5000)),
            RDB.substring(0, 10),
            RdbFiles.of(writer -> writer.library(Latin1.bytes(LIBRARY))))) {
      new StorageTester(AOF, Map.of(BASE, data)).assertRefused(BASE_LINE.strip());
    }
    assertThat(
            started(AOF, Map.of(BASE, empty, INCREMENT, "#TS:1\r\n", "dump.rdb", empty)).setAside())
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "nothing, true, first",
    "turned off, true, first",
    "truncation fails, false, second",
    "damage, false,"
  })
  void aRunningNodeUndoesWritesByTruncatingItsAof(String mishap, boolean succeeds, String value) {
    StorageTester node = started(AOF);
    AofTruncation undo =
        new AofTruncation(
            node.world.env(node.disk), node.persistence.settings(), node.aof, node.loader);
    node.runAlone("SET", "key", "first");
    int size = node.disk.text(undo.flush()).length();
    node.run("SET", "key", "second");
    assertThat(undo.isPossible()).isTrue();
    if (mishap.equals("turned off")) {
      node.run("CONFIG", "SET", "appendonly", "no");
    }
    if (mishap.equals("damage")) {
      node.disk.put(BASE, "junk");
    }
    node.disk.fail(mishap.equals("truncation fails") ? "truncate .*" : "");
    node.aof.syncInBackground(true);
    List<Boolean> results = new ArrayList<>();
    undo.run(INCREMENT, size, node.data::drop, node::repair, results::add);
    assertThat(undo.isPossible()).isFalse();
    assertThat(node.data.isEmpty() && node.node.loading().isLoading()).isTrue();
    node.world.runTurns();
    assertThat(results).containsExactly(succeeds);
    assertThat(node.get("key")).isEqualTo(value);
    assertThat(node.repaired != null).isEqualTo(mishap.equals("damage"));
    assertThat(node.aof.isEnabled()).isEqualTo(!mishap.equals("turned off"));
    node.aof.startRewrite();
    assertThat(undo.isPossible()).isFalse();
  }
}
