package io.vigil.it.manual;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Follows docs/operate/backup.md on a group. {@link ToolExamples} repeats its commands in the other
 * modes.
 */
@Tag("slow")
@Tag("peer")
class BackupTasksIT extends OperatorTasks {

  @Test
  void everyRestoreBringsTheKeysBack() throws IOException {
    install("db1 db2 db3");
    startGroup();
    fill("db1");
    startBackup();
    String before =
        terminal.run(
            "vigil backup list --from /var/lib/vigil-backup | awk '/^restorable/ { print $4; exit"
                + " }'");
    flushAndUndo("FLUSHALL");
    terminal.run("redis-cli -e -h db1 set cart:17 wrong");
    terminal
        .steps("docs/operate/restore.md#restore-some-keys")
        .with("2026-03-03T14:29:00Z", before)
        .rest();
    terminal.follow("docs/operate/backup.md#encryption");
    terminal.follow("docs/operate/backup.md#verify-and-monitor");
    Terminal.Steps file = terminal.steps("docs/operate/restore.md#restore-a-file").next();
    file.run("redis-cli -e -h db1 flushall").typing("yes").rest();

    terminal.run("destroy db1 db2 db3");
    terminal.follow("docs/operate/restore.md#restore-before-the-nodes-start");

    flushAndRestoreFile();
  }

  @Test
  void aFlushIsUndoneWithoutABackup() throws IOException {
    install("db1 db2 db3");
    startGroup();
    fill("db1");
    flushAndDrop(terminal.steps("docs/operate/restore.md#in-a-group-or-with-replicas"));
    terminal.await("redis-cli -h db3 get cart:17 | grep books");
  }
}
