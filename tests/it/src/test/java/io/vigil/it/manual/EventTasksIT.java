package io.vigil.it.manual;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the page on key events. */
@Tag("slow")
class EventTasksIT {
  @TempDir Path folder;

  @Test
  void aDelayedJobAndADeletion() throws IOException {
    try (Terminal terminal = new Terminal(folder)) {
      terminal.run("vigil-server --save '' > server.log &");
      terminal.await("vigil-cli ping");
      terminal.follow("docs/clients/events.md#run-a-delayed-job");
      terminal.follow("docs/clients/events.md#who-deleted-this-key");
    }
  }
}
