package io.vigil.it.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.DataNode;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Snapshots have no child process, so the log must not offer a pid to kill. */
@Tag("extended")
class SnapshotLogIT {
  @TempDir Path folder;

  @Test
  void noKindOfSnapshotLogsAChildPid() throws Exception {
    try (DataNode primary = DataNode.ours(folder, "--save", "", "--repl-diskless-sync-delay", "0");
        DataNode replica = DataNode.ours(folder, "--save", "")) {
      primary.call("DEBUG", "POPULATE", "1000");
      primary.call("BGSAVE");
      replica.follow(primary);
      // The delay keeps the rewrite running until it is cancelled.
      primary.call("CONFIG", "SET", "rdb-key-save-delay", "100000");
      primary.call("CONFIG", "SET", "appendonly", "yes");
      primary.awaitOutput("append only file rewriting started");
      primary.call("CONFIG", "SET", "appendonly", "no");
      primary.awaitOutput("AOF rewrite child");

      assertThat(primary.output())
          .contains("Background saving started", "Background RDB transfer started")
          .doesNotContainPattern("(by pid|child:) -?\\d");
    }
  }
}
