package io.vigil.embed;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedDirectoryTest {
  @Test
  void serversWithTheSameFileNamesKeepSeparateAofs(@TempDir Path directory) {
    try (VigilServer first = VigilServer.builder().directory(directory).start();
        VigilServer second = VigilServer.builder().directory(directory).start()) {
      Path files = directory.resolve("appendonlydir");
      assertThat(files.resolve("appendonly.aof.manifest")).exists();
      assertThat(files.resolve("port-" + first.port() + "-appendonly.aof.manifest")).doesNotExist();
      assertThat(files.resolve("port-" + second.port() + "-appendonly.aof.manifest")).exists();
    }
  }

  @Test
  void aTemporaryFileIsRemovedOnlyAfterItsProcessHasEnded(@TempDir Path directory)
      throws Exception {
    Process writer = new ProcessBuilder("cat").start();
    Path file = directory.resolve("temp-" + writer.pid() + ".1.rdb");
    try {
      Files.createFile(file);
      VigilServer.builder().directory(directory).start().close();
      assertThat(file).exists();
    } finally {
      writer.destroyForcibly().waitFor();
    }
    VigilServer.builder().directory(directory).start().close();
    assertThat(file).doesNotExist();
  }
}
