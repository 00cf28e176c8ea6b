package io.vigil.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An archive of format version 1, which every later release must restore. Never regenerate it. It
 * has two shards, a merged segment, an open slot, a failover that discarded a write, and a FLUSHDB.
 */
class FormatTest {
  private static final Path VERSION_1 = Path.of("src/test/archives/v1");

  @TempDir Path folder;

  @Test
  void version1IsListedVerifiedAndRestored() throws IOException {
    Restores tool = new Restores(folder, VERSION_1);
    assertThat(tool.list().lines().skip(1))
        .containsExactly(
            "restorable  2023-11-14T22:13:21.000Z to 2023-11-14T22:13:22.250Z",
            "event       2023-11-14T22:13:21.850Z  cccccccc-200  FLUSHDB of database 0");
    assertThat(tool.run("verify")).as(tool.output).isZero();
    assertThat(tool.restore("--at", "2023-11-14T22:13:21.400Z")).containsExactly("a=2", "b=1");
    assertThat(tool.restore("--before", "cccccccc-200")).containsExactly("a=3", "b=1");
    assertThat(tool.restore("--at", "latest")).containsExactly("b=1");
  }

  @Test
  void aLaterVersionIsRefused() throws IOException {
    String name = "stream/1700000000000-1700000000001-run-0-0-n";
    Files.createDirectories(folder.resolve("archive/stream"));
    Files.writeString(folder.resolve("archive/" + name), "VIGILBK\3...");
    assertThat(new Restores(folder, folder.resolve("archive")).refusal("latest"))
        .contains(name + " has format version 3");
  }
}
