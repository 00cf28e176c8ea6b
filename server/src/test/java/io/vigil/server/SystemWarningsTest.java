package io.vigil.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SystemWarningsTest {
  @Test
  void warnsOnlyBelowTheSmallestSupportedMemory(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("log");
    ProcessLog log = new ProcessLog();
    log.file(file.toString());
    for (long mib : new long[] {0, 255, 256}) {
      SystemWarnings.smallMemory(log, mib << 20);
    }
    log.flush();
    assertThat(Files.readAllLines(file))
        .singleElement()
        .asString()
        .contains("Only 255 MiB", "at least 256 MiB");
  }
}
