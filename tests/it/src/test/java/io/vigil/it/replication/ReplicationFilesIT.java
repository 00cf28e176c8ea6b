package io.vigil.it.replication;

import static io.vigil.it.Await.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.Client;
import io.vigil.it.DataNode;
import io.vigil.it.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What replication keeps in files of its own, on a real disk: the backlog that a slow replica
 * needs, and the commands that only a demoted primary has.
 */
@Tag("extended")
class ReplicationFilesIT {

  @TempDir Path folder;

  private static List<Path> files(DataNode node, String prefix) throws IOException {
    try (Stream<Path> all = Files.list(node.folder())) {
      return all.filter(file -> file.getFileName().toString().startsWith(prefix)).toList();
    }
  }

  private static void write(DataNode node, String prefix, int count, String value)
      throws IOException {
    try (Client client = new Client(node.port())) {
      for (int i = 0; i < count; i++) {
        client.send("SET", prefix + i, i + value);
        assertThat(Client.text(client.receive())).isEqualTo("OK");
      }
    }
  }

  @Test
  @Tag("slow")
  void theBacklogOfASlowReplicaGoesToDiskAndReachesIt() throws Exception {
    try (DataNode primary =
            DataNode.ours(
                folder,
                "--save",
                "",
                "--repl-backlog-size",
                "1mb",
                "--vigil-backlog-memory",
                "1mb",
                "--client-output-buffer-limit",
                "replica 1mb 1mb 1",
                // The snapshot takes 2 s: time to stop the replica in the middle of it.
                "--rdb-key-save-delay",
                "1000");
        DataNode replica = DataNode.ours(folder, "--save", "")) {
      write(primary, "old:", 2_000, "x".repeat(10_000));
      replica.call("REPLICAOF", "127.0.0.1", Integer.toString(primary.port()));
      primary.awaitOutput("Background RDB transfer started");
      ServerProcess.stop(replica.pid());
      write(primary, "new:", 300, "y".repeat(100_000));
      assertThat(Long.parseLong(primary.info("vigil_backlog_spilled_bytes")))
          .isGreaterThan(20 << 20);
      assertThat(files(primary, "vigil-backlog-" + primary.port())).hasSizeGreaterThan(4);
      ServerProcess.signal(replica.pid(), "CONT");
      replica.awaitLink();
      replica.awaitEqualTo(primary);
      assertThat(primary.info("sync_full")).isEqualTo("1");
      assertThat(primary.info("vigil_dropped_replicas")).isEqualTo("0");
      // The last file holds what belongs to the usual backlog, until that has moved on.
      write(primary, "later:", 20, "z".repeat(100_000));
      Await.until("the files are gone", PATIENCE, () -> files(primary, "vigil-backlog-").isEmpty());
    }
  }

  @Test
  @Tag("peer")
  void whatOnlyADemotedPrimaryHasCanBePipedIntoTheNewOne() throws Exception {
    try (DataNode demoted = DataNode.ours(folder, "--save", "");
        DataNode promoted = DataNode.ours(folder, "--save", "")) {
      promoted.follow(demoted);
      demoted.call("SET", "shared", "1");
      promoted.awaitEqualTo(demoted);
      promoted.call("REPLICAOF", "NO", "ONE");
      write(demoted, "lost:", 100, "\r\n\0value");
      demoted.call("INCR", "shared");
      promoted.call("SET", "after", "promotion");
      demoted.follow(promoted);
      demoted.awaitEqualTo(promoted);
      assertThat(demoted.call("EXISTS", "lost:0")).isEqualTo("0");

      List<Path> tails = files(demoted, "vigil-tail-");
      assertThat(tails).hasSize(1);
      assertThat(demoted.info("vigil_kept_tail"))
          .isEqualTo(tails.getFirst().getFileName().toString());
      Process pipe =
          new ProcessBuilder("redis-cli", "-p", Integer.toString(promoted.port()), "--pipe")
              .redirectInput(tails.getFirst().toFile())
              .redirectErrorStream(true)
              .start();
      String said =
          new String(pipe.getInputStream().readAllBytes(), java.nio.charset.StandardCharsets.UTF_8);
      assertThat(pipe.waitFor()).as(said).isZero();
      assertThat(said).contains("errors: 0");
      assertThat(promoted.call("GET", "lost:99")).isEqualTo("99\r\n\0value");
      assertThat(promoted.call("GET", "shared")).isEqualTo("2");
      assertThat(promoted.call("DBSIZE")).isEqualTo("102");
      demoted.awaitEqualTo(promoted);
    }
  }
}
