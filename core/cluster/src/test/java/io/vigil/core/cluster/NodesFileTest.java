package io.vigil.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.cluster.topology.NodesFile;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.node.MemoryDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When the file of the configuration is written, and who hears of it. */
final class NodesFileTest {
  private final ManualEnv world = new ManualEnv();
  private final MemoryDisk disk = new MemoryDisk();
  private final List<String> outcomes = new ArrayList<>();
  private String state = "one";
  private int writes;

  private final NodesFile file =
      new NodesFile(
          world.env(disk),
          "nodes.conf",
          () -> {
            writes++;
            return state;
          });

  private String onDisk() {
    byte[] bytes = disk.synced("nodes.conf");
    return new String(bytes, StandardCharsets.UTF_8);
  }

  @Test
  void changesOfOneTurnAreOneWrite() throws IOException {
    file.saveSoon();
    file.saveSoon();
    state = "two";
    world.runTurns();
    assertThat(writes).isOne();
    assertThat(onDisk()).isEqualTo("two");
    assertThat(file.open()).isEqualTo("two");
  }

  /** What came after the write began is not in it. */
  @Test
  void whoAsksDuringAWriteWaitsForTheNext() {
    file.save(error -> outcomes.add("first " + onDisk()));
    state = "two";
    file.save(error -> outcomes.add("second " + onDisk()));
    file.save(error -> outcomes.add("third " + onDisk()));
    assertThat(outcomes).isEmpty();
    world.runTurns();
    assertThat(outcomes).containsExactly("first one", "second two", "third two");
    assertThat(writes).isEqualTo(2);
  }

  @Test
  void aWriteThatFailsIsToldAndTriedAgain() {
    disk.failWrites(new IOException("No space left on device"));
    file.save(outcomes::add);
    world.runTurns();
    assertThat(outcomes).containsExactly("No space left on device");
    world.advanceMs(3000);
    disk.failWrites(null);
    state = "later";
    world.advanceMs(1000);
    assertThat(onDisk()).isEqualTo("later");
    int before = writes;
    world.advanceMs(10_000);
    assertThat(writes).isEqualTo(before);
    assertThat(outcomes).hasSize(1);
  }
}
