package io.vigil.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ShardBackupIT {
  private static final String REFUSAL = "is one of several shards";

  @Test
  void noArchiveSilentlyLacksAShard(@TempDir Path folder) throws IOException {
    try (ShardProcesses shards = new ShardProcesses(folder);
        BackupTool backup = new BackupTool(folder)) {
      shards.start();
      GroupProcesses.ask(shards.entry, "MSET", "a", "1", "b", "2");
      backup.environment.put("REDISCLI_AUTH", GroupProcesses.PASSWORD);
      backup.start(shards.entry);

      int second = shards.add().ports.getFirst();
      assertThat(backup.awaitEnd().expect(1)).contains(REFUSAL);
      shards.awaitBalanced(2);
      for (int port : new int[] {shards.entry, second}) {
        assertThat(backup.call("run", "-p", port, "--once").expect(1)).contains(REFUSAL);
        assertThat(backup.call("restore", "--at", "latest", "-p", port).expect(1))
            .contains(REFUSAL);
      }
      Path file = folder.resolve("dump.rdb");
      assertThat(backup.call("restore", "--at", "latest", "--rdb", file).expect(0))
          .contains("2 keys");
    }
  }
}
