package io.vigil.core.persist.load;

import static io.vigil.core.node.RdbFiles.withKey;
import static io.vigil.core.node.StorageTester.AOF;
import static io.vigil.core.node.StorageTester.GROUP;
import static io.vigil.core.node.StorageTester.MANIFEST;
import static io.vigil.core.node.StorageTester.POSITION;
import static io.vigil.core.node.StorageTester.started;
import static io.vigil.core.node.TestClient.encode;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.StorageTester;
import io.vigil.core.node.StrictDisk;
import io.vigil.core.persist.load.DataLoader.Origin;
import io.vigil.core.propagation.Position;
import io.vigil.core.propagation.RestoreId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When preload-file counts as a new restore, and for whom. */
class PreloadTest {
  private static final String PRELOAD = "preload-file rdb:backup.rdb\n";
  private static final String SAVES = "save 3600 1\n";
  private static final Position TAKEN =
      POSITION.withView("voters").withRestore(new RestoreId(1, 2, true));

  private Map<String, String> files = new TreeMap<>(Map.of("backup.rdb", withKey("backup", TAKEN)));
  private boolean replica;
  private boolean voter;

  /** Starts a node, whose power is then cut. */
  private StorageTester start(String options) {
    StorageTester node = new StorageTester(options, files);
    node.replica = replica;
    node.voter = voter;
    assertThat(node.load().ready).as(node::log).isTrue();
    files = node.disk.afterPowerCut();
    return node;
  }

  private void handOver() {
    StorageTester node = new StorageTester("", files);
    new RestoreRecord(node.world.env(node.disk), node.persistence.settings()).handedOver(0);
    files = node.disk.afterPowerCut();
  }

  @ParameterizedTest
  @CsvSource({"false, false, true", "true, true, true", "true, false, false"})
  void onlyTheLastPrimaryRestoresForItsGroup(
      boolean isReplica, boolean handedOver, boolean restores) {
    replica = isReplica;
    if (handedOver) {
      handOver();
    }
    StorageTester node = start(SAVES + PRELOAD);
    assertThat(node.origin).isEqualTo(Origin.BACKUP);
    assertThat(node.position.restore().isRecent(node.world.wallMs())).isEqualTo(restores);
    assertThat(node.position.offset())
        .as("a replica may resume")
        .isEqualTo(restores ? 0 : TAKEN.offset());
    assertThat(node.position.view()).isEqualTo("voters");
    assertThat(node.log().contains("This node is a replica")).isEqualTo(!restores);
    assertThat(node.log()).doesNotContain("has replaced");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", PRELOAD})
  void aHandOverCountsOnlyForTheNextStart(String options) {
    replica = true;
    handOver();
    start(options);
    files.put("other.rdb", withKey("other"));
    assertThat(start("preload-file rdb:other.rdb").position.restore()).isEqualTo(RestoreId.NONE);
  }

  @Test
  void aBackupIsRestoredAgainUnderAnotherPathOrAfterAStartWithoutIt() {
    RestoreId first = start(SAVES + PRELOAD).position.restore();
    assertThat(first.repeatable()).isFalse();
    for (String options : List.of(PRELOAD, PRELOAD, "")) {
      assertThat(start(SAVES + options).origin).isEqualTo(Origin.EARLIER_RESTORE);
    }
    assertThat(start(SAVES).disk.count("(create|delete|sync).*")).isZero();
    assertThat(start(SAVES + PRELOAD).position.restore().repeatable()).isTrue();
    files.put("other.rdb", files.get("backup.rdb"));
    StorageTester node = start(SAVES + "preload-file rdb:other.rdb");
    assertThat(node.origin).isEqualTo(Origin.BACKUP);
    assertThat(node.position.restore().fingerprint()).isNotEqualTo(first.fingerprint());
  }

  @Test
  void anOverwrittenBackupStopsAPrimaryIsIgnoredByAReplicaAndRestoredByAVoter() {
    start(SAVES + PRELOAD);
    files.put("backup.rdb", withKey("BACKUP", TAKEN));
    new StorageTester(SAVES + PRELOAD, files).assertRefused("has changed since");
    replica = true;
    assertThat(start(SAVES + PRELOAD).get("key")).isEqualTo("backup");
    voter = true;
    assertThat(start(SAVES + PRELOAD).get("key")).isEqualTo("BACKUP");
    assertThat(start(SAVES + PRELOAD).origin).isEqualTo(Origin.EARLIER_RESTORE);
    files.remove("backup.rdb");
    assertThat(start(SAVES + PRELOAD).get("key")).isEqualTo("BACKUP");
  }

  @Test
  void aChangeFarIntoAnAofBackupIsNoticed() {
    files.put("copy/a.manifest", "file a.1.incr.aof seq 1 type i\n");
    files.put("copy/a.1.incr.aof", encode("SET", "key", "v".repeat(70_000)));
    String options = AOF + "preload-file aof:copy/a.manifest";
    assertThat(start(options).log()).contains("no sizes or checksums");
    assertThat(files).doesNotContainKey("dump.rdb");
    files.merge("copy/a.1.incr.aof", encode("DEL", "key"), String::concat);
    new StorageTester(options, files).assertRefused("has changed since");
  }

  @ParameterizedTest
  @ValueSource(strings = {"rdb:/data/dump.rdb", "aof:./" + MANIFEST})
  void theNodesOwnFileMayChangeAfterItWasRestored(String source) {
    start(AOF + SAVES + PRELOAD);
    String options = AOF + "preload-file " + source;
    StorageTester node = start(options);
    node.run("SET", "key", "later");
    node.run("SAVE");
    files = node.disk.files();
    voter = true;
    assertThat(start(options).origin).isEqualTo(Origin.EARLIER_RESTORE);
  }

  @ParameterizedTest
  @CsvSource({
    "true, unrelated, backup",
    "true, dump.rdb.state,",
    "true, " + MANIFEST + ",",
    "false, dump.rdb.state, backup"
  })
  void aNodeWithoutDataFilesReloadsTheBackupUnlessItHasJoinedAGroup(
      boolean group, String file, String value) {
    String options = PRELOAD + (group ? GROUP + "vigil-group-durability memory" : "");
    start(options);
    files.put(file, "#\n");
    assertThat(start(options).get("key")).isEqualTo(value);
    files.remove("backup.rdb");
    assertThat(start(options).get("key")).isNull();
  }

  @Test
  void unusableRecordsAndManifestsStopTheRestore() {
    for (String record : List.of("1-2-0", "junk rdb:backup.rdb")) {
      new StorageTester(PRELOAD, Map.of("dump.rdb.restored", record)).assertRefused("is damaged");
    }
    new StorageTester("preload-file aof:a.manifest", Map.of("a.manifest", "#\n"))
        .assertRefused("lists no files");
    files.put(MANIFEST, "junk\n");
    new StorageTester(PRELOAD, files).assertRefused("Invalid AOF manifest");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", PRELOAD})
  void dataThatTheNodeRefusesAreNeitherServedNorSaved(String options) {
    StorageTester node = new StorageTester(SAVES + options, files);
    node.acceptsData = false;
    assertThat(node.load().ready).isFalse();
    assertThat(node.disk.files()).isEqualTo(files);
  }

  @Test
  void aNodeWithoutPersistenceRestoresOnAReadOnlyDisk() {
    StorageTester node = new StorageTester(PRELOAD, files);
    node.disk.fail("create .*");
    assertThat(node.load().ready).isTrue();
    assertThat(node.log()).contains("Cannot write dump.rdb.restored");
  }

  @ParameterizedTest
  @ValueSource(strings = {AOF, SAVES})
  void noFailingOperationDestroysTheOldDataOrServesUnsavedOnes(String options) {
    StorageTester old = start(options);
    old.run("SET", "key", "former value");
    old.run(options.equals(AOF) ? "PING" : "SAVE");
    int operations = started(options + PRELOAD, old.disk.files()).disk.operations.size();
    for (int passing = 0; passing < operations; passing++) {
      StorageTester node = new StorageTester(options + PRELOAD, old.disk.files());
      node.disk.failAfter(passing);
      files = node.load().disk.afterPowerCut();
      assertThat(files.values()).anyMatch(content -> content.contains("former value"));
      if (node.ready) {
        assertThat(start(options).get("key")).isEqualTo("backup");
      } else {
        assertThat(node.log()).contains(StrictDisk.ERROR);
      }
    }
  }
}
