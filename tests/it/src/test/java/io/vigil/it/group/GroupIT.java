package io.vigil.it.group;

import static io.vigil.it.GroupProcesses.ask;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.GroupProcesses;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three processes with one line and a password form a group and survive a kill. */
@Tag("default-heap")
class GroupIT {
  @TempDir Path folder;

  @Test
  void aKilledPrimaryIsReplaced() throws IOException {
    try (GroupProcesses group = new GroupProcesses(folder)) {
      group.start();
      int first = group.awaitWhole();
      assertThat(ask(first, "SET", "greeting", "hello").utf8()).isEqualTo("OK");
      assertThat(ask(group.otherThan(first), "REPLICAOF", "NO", "ONE").utf8())
          .contains("not allowed in a vigil-group");

      group.process(first).close();
      int second = group.awaitSuccessor(first);

      Await.until(
          "a write on " + second,
          Await.PATIENCE,
          () -> ask(second, "SET", "after", "the failover").utf8().equals("OK"));
      assertThat(ask(second, "GET", "greeting").utf8()).isEqualTo("hello");
    }
  }
}
