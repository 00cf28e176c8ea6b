package io.vigil.it.backup;

import static io.vigil.it.Await.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.Client;
import io.vigil.it.DataNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup that is taken while clients write, and the servers that are started from it. */
@Tag("extended")
class BackupIT {

  @TempDir Path folder;

  private static void write(DataNode node, AtomicBoolean ended) {
    try (Client client = new Client(node.port())) {
      for (int i = 0; !ended.get(); i++) {
        client.call("RPUSH", "list:" + i % 100, "item " + i);
        client.call("HSET", "hash:" + i % 1000, "field" + i, "x".repeat(i % 500));
        client.call("INCRBY", "sum", Integer.toString(i));
      }
    } catch (IOException e) {
      throw new AssertionError("the writer was disturbed", e);
    }
  }

  /** Seals the backup, and returns the digest of the data at that very moment. */
  private static String seal(DataNode node) throws IOException {
    try (Client client = new Client(node.port())) {
      client.call("MULTI");
      client.call("BACKUP", "SEAL");
      client.call("DEBUG", "DIGEST");
      String answers = client.call("EXEC");
      assertThat(answers).startsWith("[OK, ");
      return answers.substring("[OK, ".length(), answers.length() - 1);
    }
  }

  private static void awaitDigest(DataNode node, String expected) {
    Await.until(
        () -> "port " + node.port() + " has the data; it said:\n" + node.output(),
        PATIENCE,
        () -> node.digest().equals(expected));
  }

  @Test
  @Tag("peer")
  void oursAndStockRedisStartFromWhatWasSealedUnderLoad() throws Exception {
    AtomicBoolean ended = new AtomicBoolean();
    try (DataNode node = DataNode.ours(folder, "--save", "")) {
      Thread writer = Thread.ofPlatform().start(() -> write(node, ended));
      Await.until("there are data", PATIENCE, () -> !node.call("EXISTS", "hash:999").equals("0"));
      assertThat(node.call("BACKUP", "START")).isEqualTo("OK");
      Await.until(
          "the base is whole",
          PATIENCE,
          () -> node.call("BACKUP", "STATUS").contains("incrementing"));
      long changed = Long.parseLong(node.info("total_commands_processed"));
      Await.until(
          "more was written",
          PATIENCE,
          () -> Long.parseLong(node.info("total_commands_processed")) > changed + 3_000);
      String sealed = seal(node);
      Await.until("a write follows the seal", PATIENCE, () -> !node.digest().equals(sealed));
      ended.set(true);
      writer.join();

      Path backup = node.folder().resolve("backupdir");
      Path manifest = backup.resolve("appendonly.aof.manifest");
      try (DataNode restored =
          DataNode.ours(folder, "--save", "", "--preload-file", "aof:" + manifest)) {
        awaitDigest(restored, sealed);
      }
      Path copied = Files.createDirectories(folder.resolve("stock/appendonlydir"));
      try (var files = Files.list(backup)) {
        for (Path file : files.toList()) {
          Files.copy(file, copied.resolve(file.getFileName()));
        }
      }
      String directory = copied.getParent().toString();
      try (DataNode stock =
          DataNode.stock(folder, "--save", "", "--appendonly", "yes", "--dir", directory)) {
        awaitDigest(stock, sealed);
      }
    }
  }
}
