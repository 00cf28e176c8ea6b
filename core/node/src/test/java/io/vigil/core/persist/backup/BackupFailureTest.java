package io.vigil.core.persist.backup;

import static io.vigil.core.node.StorageTester.started;
import static io.vigil.core.node.TestClient.encode;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.StorageTester;
import io.vigil.core.node.StrictDisk;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** A backup is either sealed and durable, or leaves nothing. */
class BackupFailureTest {
  private final StorageTester node = started("");

  private String state() {
    return node.backup.status().state();
  }

  private void assertFailed(String reason) throws IOException {
    node.world.runTurns();
    assertThat(state()).isEqualTo("failed");
    assertThat(node.backup.status().error()).contains(reason);
    assertThat(node.disk.list("backupdir")).isEmpty();
    assertThat(node.disk.openFiles()).isEmpty();
    assertThat(node.node.propagation().isActive()).isFalse();
  }

  @Test
  void aFailureOfAnyOperationLeavesNothing() throws IOException {
    for (int passing = 0; passing < 100 && !state().equals("sealed"); passing++) {
      node.disk.failAfter(passing);
      if (!node.run("BACKUP", "START").startsWith("-ERR Can't use")) {
        node.run("INCR", "n");
        node.run("INCR", "n");
        if (!node.run("BACKUP", "SEAL").equals("+OK")) {
          assertFailed(StrictDisk.ERROR);
        }
      }
    }
    node.backup.dataReplaced();
    node.tickAfter(1_000_000);
    assertThat(state()).isEqualTo("sealed");
    assertThat(node.disk.openFiles()).isEmpty();
    assertThat(node.disk.text("backupdir/appendonly.aof.1.incr.aof")).containsOnlyOnce("SELECT");
    assertThat(
            started("preload-file aof:backupdir/appendonly.aof.manifest", node.disk.afterPowerCut())
                .get("n"))
        .isEqualTo(node.get("n"));
  }

  @Test
  void aFullSyncEndsItAtAnyTurn() throws IOException {
    for (int turns = 0; turns < 8; turns++) {
      node.runAlone("BACKUP", "START");
      node.turns(turns);
      node.backup.dataReplaced();
      assertFailed("replaced");
    }
    assertThat(node.disk.count("rename .*")).as("the early snapshots were cancelled").isLessThan(8);
  }

  @Test
  void abortingAPendingBackupLeavesTheOtherSnapshotAlone() throws IOException {
    node.runAlone("BACKUP", "START");
    node.run("FLUSHALL");
    assertThat(state()).isEqualTo("pending");
    assertThat(node.disk.openFiles()).isEmpty();
    node.runAlone("BGSAVE");
    node.run("BACKUP", "ABORT");
    assertFailed("aborted");
    assertThat(node.disk.exists("dump.rdb")).isTrue();
  }

  @Test
  void aLostWriteOfChangesPreventsTheSeal() throws IOException {
    node.run("BACKUP", "START");
    node.disk.failAfter(0);
    node.run("SET", "key", "buffered");
    node.tickAfter(0);
    assertThat(state()).isEqualTo("incrementing");
    node.run("SET", "key", "v".repeat(70_000));
    assertThat(node.run("BACKUP", "SEAL")).startsWith("-ERR The backup failed");
    assertFailed(StrictDisk.ERROR);
  }

  @Test
  void aFailureThatOnlyARunningFsyncSeesPreventsTheSeal() throws IOException {
    node.run("BACKUP", "START");
    node.world.run("backup", () -> node.disk.failAfter(0), none -> {});
    for (int i = 0; i < 90; i++) {
      node.runAlone("SET", "key", "v".repeat(100_000));
    }
    assertThat(node.run("BACKUP", "SEAL")).startsWith("-ERR The backup failed");
    assertThat(node.disk.count("sync .*incr.aof")).as("one for each 4 MiB").isEqualTo(2);
    assertFailed(StrictDisk.ERROR);
  }

  @Test
  void theTimeToLiveCountsFromTheSeal() {
    node.run("CONFIG", "SET", "backup-sealed-ttl", "5");
    long start = node.world.wallMs() / 1000;
    node.run("BACKUP", "START");
    node.tickAfter(9000);
    node.run("BACKUP", "SEAL");
    node.tickAfter(4999);
    assertThat(node.run("BACKUP", "STATUS"))
        .isEqualTo(
            encode(
                    "state",
                    "sealed",
                    "error",
                    "",
                    "start_time",
                    "" + start,
                    "end_time",
                    "" + (start + 9))
                .strip());
    node.tickAfter(1);
    assertThat(node.disk.files()).isEmpty();
  }
}
