package io.vigil.it.group;

import static io.vigil.it.GroupProcesses.ask;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.GroupProcesses;
import io.vigil.it.Programs;
import io.vigil.it.Resp;
import io.vigil.it.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The relaxed durability levels with real processes and files. */
@Tag("slow")
class DurabilityIT {
  private static final String LEVEL = "vigil-group-durability";

  @TempDir Path folder;

  private static int killAndRestartAll(GroupProcesses group) throws IOException {
    for (int port : group.ports) {
      group.process(port).close();
    }
    for (int port : group.ports) {
      group.restart(port);
    }
    return group.awaitWhole();
  }

  private static String lossEpoch(int port) throws IOException {
    return Resp.field(ask(port, "INFO").utf8(), "vigil_group_last_loss_epoch");
  }

  private boolean hasDataFiles() throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.anyMatch(
          each -> each.toString().matches(".*\\.(aof|rdb|manifest|backlog\\.\\d)"));
    }
  }

  @Test
  void killedProcessesLoseNothingAtEverysecAndOnlyTheirDataAtMemory() throws IOException {
    try (GroupProcesses group = new GroupProcesses(folder).with("--" + LEVEL, "everysec")) {
      group.start();
      assertThat(ask(group.awaitWhole(), "SET", "key", "kept").utf8()).isEqualTo("OK");
      int primary = killAndRestartAll(group);
      assertThat(ask(primary, "GET", "key").utf8()).isEqualTo("kept");
      String loss = lossEpoch(primary);
      // Only Linux's boot id tells a node that its page cache has survived.
      assertThat(loss.equals("0")).as("no loss is reported").isEqualTo(OS.LINUX.isCurrentOs());

      assertThat(ask(primary, "CONFIG", "SET", LEVEL, "memory").utf8()).isEqualTo("OK");
      Await.until("no data files in " + folder, Await.PATIENCE, () -> !hasDataFiles());
      for (int port : group.ports) {
        group.process(port).close();
        group.restart(port);
        primary = group.awaitWhole();
      }
      assertThat(ask(primary, "GET", "key").utf8()).isEqualTo("kept");
      assertThat(lossEpoch(primary)).isEqualTo(loss);

      assertThat(ask(primary, "ACL", "SETUSER", "app", "on").utf8()).isEqualTo("OK");
      primary = killAndRestartAll(group);
      assertThat(ask(primary, "KEYS", "*").elements()).isEmpty();
      assertThat(ask(primary, "ACL", "USERS").elements()).hasSize(2);
      assertThat(lossEpoch(primary)).isNotIn("0", loss);
      assertThat(hasDataFiles()).isFalse();
      Tool doctor =
          Tool.run(
              folder, Programs.cli(), "--doctor", "-p", primary, "-a", GroupProcesses.PASSWORD);
      assertThat(doctor.output())
          .contains("writes-lost", "vigil-group-durability memory")
          .doesNotContain("no-persistence", "voter-not-durable");
    }
  }
}
