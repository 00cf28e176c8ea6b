package io.vigil.it.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Ports;
import io.vigil.it.Programs;
import io.vigil.it.RunningUp;
import io.vigil.it.Tool;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the scenarios of {@code console.js} in headless Chromium. Screenshots go to {@code
 * target/console}.
 */
@Tag("slow")
@Tag("peer")
@Tag("alone") // `vigil up` uses short timeouts, which a busy neighbour can trip
class ConsoleIT {
  @TempDir Path folder;

  @Test
  void sentinelGroup() throws IOException {
    browse("group", "--sentinels=3", 6);
  }

  @Test
  void strongGroup() throws IOException {
    browse("strong", "--consistency=strong", 6);
  }

  @Test
  void selfManagedGroup() throws IOException {
    browse("selfManaged", "--group", 3);
  }

  @Test
  void cluster() throws IOException {
    browse("cluster", "--cluster=3", 6);
  }

  @Test
  void shards() throws IOException {
    browse("shards", "--group --shards=2", 6);
  }

  @Test
  void sites() throws IOException {
    browse("sites", "--group --standby=3", 6);
  }

  private void browse(String scenario, String options, int processes) throws IOException {
    int port = Ports.block(8);
    List<String> arguments = new ArrayList<>(List.of(options.split(" ", -1)));
    arguments.addAll(
        List.of("--port=" + port, "--dir=" + folder + "/group", "--password=secret-password"));
    try (RunningUp up = RunningUp.start(folder, "up.txt", arguments.toArray(String[]::new))) {
      up.awaitTable(processes);
      Matcher url = Pattern.compile("Console: (\\S+)").matcher(up.output());
      assertThat(url.find()).as(up.output()).isTrue();
      Tool.run(
              folder,
              "node",
              Programs.root().resolve("tests/it/src/test/clients/console.js"),
              scenario,
              url.group(1),
              port,
              Programs.root().resolve("target/console"))
          .expect(0);
    }
  }
}
