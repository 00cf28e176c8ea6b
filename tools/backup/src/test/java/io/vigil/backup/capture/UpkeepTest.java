package io.vigil.backup.capture;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.backup.store.Store;
import io.vigil.backup.store.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UpkeepTest {
  @Test
  void theUsersOwnReadmeStays(@TempDir Path folder) throws IOException {
    Path readme = Files.writeString(folder.resolve("README"), "precious");
    try (Store store = Stores.open(folder.toString())) {
      Upkeep.openWritable(new Run(store, null, new RunLog(System.out), () -> 0));
    }
    assertThat(readme).hasContent("precious");
  }
}
