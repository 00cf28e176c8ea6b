package io.vigil.it.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.BackupTool;
import io.vigil.it.Client;
import io.vigil.it.GroupProcesses;
import io.vigil.it.Ports;
import io.vigil.it.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An index and a vector set in a group of real processes. */
@Tag("extended")
class SearchIT {
  @TempDir Path folder;

  @Test
  void answersOutlastAKilledPrimaryAndARestoreFromABackup() throws IOException {
    try (GroupProcesses group = new GroupProcesses(folder).withoutPassword();
        BackupTool backup = new BackupTool(folder)) {
      group.with("--vigil-group-client-timeout", "" + Await.PATIENCE_MS).start();
      int primary = group.awaitWhole();
      try (Client client = new Client(group.otherThan(primary))) {
        assertThat(call(client, "FT.CREATE goods SCHEMA name TEXT price NUMERIC")).isEqualTo("OK");
        for (int i = 1; i <= 50; i++) {
          call(
              client, "HSET item:%d name %s price %1$d".formatted(i, i % 2 == 0 ? "shoes" : "hat"));
          call(client, "VADD points VALUES 2 %d 10 point:%1$d NOQUANT".formatted(i));
        }
        assertAnswers(client);
        group.process(primary).close();
        assertAnswers(client);
      }
      backup.call("run", "--once", "-p", group.awaitSuccessor(primary)).expect(0);
      backup.call("restore", "--at", "latest", "--rdb", folder.resolve("dump.rdb")).expect(0);
    }
    int port = Ports.block(1);
    try (ServerProcess _ =
            ServerProcess.start(folder, "--bind", "127.0.0.1", "--port", "" + port).awaitReady();
        Client client = new Client(port)) {
      assertAnswers(client);
    }
  }

  private static void assertAnswers(Client client) throws IOException {
    assertThat(call(client, "FT.SEARCH goods shoe NOCONTENT SORTBY price DESC LIMIT 0 2"))
        .isEqualTo("[25, item:50, item:48]");
    assertThat(call(client, "VSIM points VALUES 2 0 1 COUNT 2")).isEqualTo("[point:1, point:2]");
  }

  private static String call(Client client, String command) throws IOException {
    return client.call(command.split(" "));
  }
}
