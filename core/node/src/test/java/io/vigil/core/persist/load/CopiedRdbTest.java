package io.vigil.core.persist.load;

import static io.vigil.core.node.RdbFiles.withKey;
import static io.vigil.core.node.StorageTester.AOF;
import static io.vigil.core.node.StorageTester.POSITION;
import static io.vigil.core.node.StorageTester.started;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.StorageTester;
import io.vigil.core.node.StrictDisk;
import io.vigil.core.persist.load.DataLoader.Origin;
import io.vigil.core.propagation.Position;
import io.vigil.core.propagation.RestoreId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A start tells the RDB file that the node saved from one that somebody has put in its place. */
class CopiedRdbTest {
  private static final String RECORD = "dump.rdb.saved";
  private static final String NOTICED = "is not the file that this node last wrote";
  private static final String REPLACES = "It replaces the other nodes' data";
  private static final Position TAKEN = POSITION.with(Position.RECORDED, true);

  private final StrictDisk disk = new StrictDisk();
  private long elapsedMs;
  private boolean replica;
  private boolean voter;

  private StorageTester start() {
    StorageTester node = new StorageTester("", disk, 1 << 30);
    node.world.passMs(elapsedMs);
    disk.nowMs = node.world.wallMs();
    node.replica = replica;
    node.voter = voter;
    return node.load();
  }

  private void saveUnderSentinels() {
    disk.put("dump.rdb.member", "");
    start().run("SAVE");
  }

  @ParameterizedTest
  @CsvSource({"true, false", "false, true", "false, false"})
  void aCopyOnAPrimaryIsOneRestoreForTenMinutes(boolean watched, boolean takenUnderSentinels) {
    if (watched) {
      saveUnderSentinels();
    }
    disk.put("dump.rdb", withKey("copy", TAKEN.with(Position.MANAGED, takenUnderSentinels)));
    StorageTester node = start();
    RestoreId id = node.position.restore();
    assertThat(id.timeMs()).isEqualTo(node.world.wallMs());
    assertThat(node.origin).isEqualTo(Origin.COPY);
    assertThat(node.position.group()).isEmpty();
    assertThat(node.position.offset()).isZero();
    assertThat(node.position.has(Position.SYNCED)).isTrue();
    assertThat(node.position.has(Position.MANAGED))
        .isEqualTo(node.log().contains(REPLACES))
        .isEqualTo(watched || takenUnderSentinels);
    elapsedMs = 599_999;
    replica = true;
    assertThat(start().position).isEqualTo(node.position.with(Position.MANAGED, watched));
    elapsedMs++;
    replica = false;
    node = start();
    assertThat(node.origin).isEqualTo(Origin.OWN_FILES);
    assertThat(node.position.restore()).isEqualTo(RestoreId.NONE);
    assertThat(node.log()).doesNotContain(NOTICED);
  }

  @Test
  void aCopyOnAReplicaOnlySparesItAFullSync() {
    saveUnderSentinels();
    replica = true;
    Map.of(
            withKey("v", TAKEN),
            TAKEN.offset(),
            withKey("v", TAKEN.with(Position.EXACT, false)),
            0L,
            withKey("v"),
            0L)
        .forEach(
            (file, offset) -> {
              disk.put("dump.rdb", file);
              StorageTester node = start();
              assertThat(node.origin).isEqualTo(Origin.COPY);
              assertThat(node.position.offset()).isEqualTo(offset);
              assertThat(node.position.has(Position.SYNCED)).isFalse();
              assertThat(node.log()).contains("This node is a replica");
            });
    disk.put("dump.rdb.handover", "");
    disk.put("dump.rdb", withKey("on the former primary"));
    assertThat(start().log()).contains(REPLACES);
  }

  @Test
  void aCopyOnAVoterRestoresNothing() {
    voter = true;
    disk.put("dump.rdb", withKey("own", TAKEN));
    assertThat(start().origin).isEqualTo(Origin.OWN_FILES);
    disk.put("dump.rdb", withKey("copy", TAKEN.withRestore(new RestoreId(1, 2, true))));
    assertThat(start().position).isEqualTo(POSITION);
    disk.put("dump.rdb", withKey("of Redis"));
    StorageTester node = start();
    assertThat(node.origin).isEqualTo(Origin.COPY);
    assertThat(node.log()).contains(CopiedFile.ON_VOTER);
  }

  @Test
  void aLoneServerAdoptsAnyFile() {
    disk.put("dump.rdb", withKey("of Redis"));
    StorageTester node = start();
    assertThat(node.origin).isEqualTo(Origin.UNKNOWN_FILE);
    assertThat(node.log()).contains("has no record");
    assertThat(node.persistence.state().fileMayBeForeign).isFalse();
    assertThat(start().log()).doesNotContain("has no record");
    disk.put("dump.rdb", withKey("copy", TAKEN));
    assertThat(start().origin).isEqualTo(Origin.OWN_FILES);
    disk.put("dump.rdb.member", "");
    assertThat(start().origin).isEqualTo(Origin.OWN_FILES);
  }

  @Test
  void aDamagedRecordIsNoEvidenceAndIsWrittenAgain() {
    saveUnderSentinels();
    for (String damaged : List.of("junk", "0" + disk.text(RECORD))) {
      disk.put(RECORD, damaged);
      StorageTester node = start();
      assertThat(node.origin).isEqualTo(Origin.OWN_FILES);
      assertThat(node.persistence.state().fileMayBeForeign).isTrue();
      assertThat(start().persistence.state().fileMayBeForeign).isFalse();
    }
  }

  @Test
  void theLastSaveIsNoCopyWhateverItsTime() {
    saveUnderSentinels();
    disk.nowMs += 5000;
    disk.put("dump.rdb", disk.text("dump.rdb"));
    assertThat(start().origin).isEqualTo(Origin.OWN_FILES);
  }

  @Test
  void filesThatDifferOnlyFarFromTheirStartAreToldApart() {
    disk.put("dump.rdb.member", "");
    disk.put("dump.rdb", withKey("v".repeat(20_000) + 1));
    start();
    disk.put("dump.rdb", withKey("v".repeat(20_000) + 2));
    assertThat(start().origin).isEqualTo(Origin.COPY);
  }

  @ParameterizedTest
  @CsvSource({
    "true, PING, later",
    "false, PING, saved",
    "true, BGREWRITEAOF, later",
    "false, BGREWRITEAOF, saved"
  })
  void aFileThatIsCopiedWithItsAofRollsNothingBack(
      boolean withAof, String afterSave, String expected) {
    StorageTester first = startWithDefaultAof(disk);
    first.run("SET", "key", "saved");
    first.run("SAVE");
    first.run(afterSave);
    first.run("SET", "key", "later");
    Map<String, String> backup = disk.files();
    first.run("SET", "key", "mistake");
    first.run("SAVE");
    elapsedMs = 5000;
    disk.nowMs += elapsedMs;
    backup.forEach(
        (path, content) -> {
          if (path.equals("dump.rdb") || (withAof && path.startsWith("appendonlydir/"))) {
            disk.put(path, content);
          }
        });
    StorageTester node = startWithDefaultAof(disk);
    assertThat(node.get("key")).isEqualTo(expected);
    node.run("SET", "key", "new");
    node.run("BGREWRITEAOF");
    assertThat(startWithDefaultAof(node.disk).get("key")).isEqualTo("new");
  }

  /** On the files that a kill leaves, with their times. */
  private StorageTester startWithDefaultAof(StrictDisk before) {
    StrictDisk after = before.files().isEmpty() ? before : new StrictDisk();
    for (Map.Entry<String, String> file : before.files().entrySet()) {
      after.nowMs = before.status(file.getKey()).modifiedNanos() / 1_000_000;
      after.put(file.getKey(), file.getValue());
    }
    StorageTester node = new StorageTester("save 3600 1 300 100 60 10000\n", after, 1 << 30);
    node.persistence.settings().appendOnly.imply("yes", false);
    node.world.passMs(elapsedMs);
    after.nowMs = node.world.wallMs();
    return node.load();
  }

  @Test
  void aCopyBesideAnAofIsReportedAndNotLoaded() {
    StorageTester node = started(AOF);
    node.run("SET", "key", "own");
    node.disk.put("dump.rdb", withKey("copy"));
    node = started(AOF, node.disk.files());
    assertThat(node.log()).contains(NOTICED, "and not dump.rdb", "move appendonlydir/");
    assertThat(node.origin).isEqualTo(Origin.OWN_FILES);
    node.run("SAVE");
    assertThat(started(AOF, node.disk.afterPowerCut()).log()).doesNotContain(NOTICED);
  }
}
