package io.vigil.it.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.Ports;
import io.vigil.it.Programs;
import io.vigil.it.Resp;
import io.vigil.it.ServerProcess;
import io.vigil.it.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The reader of a process's output stops reading. */
@Tag("extended")
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BlockedOutputIT {
  private static final String FLOOD =
      "for i = 1, 3000 do redis.log(redis.LOG_WARNING, string.rep('x', 1000)) end return 1";

  @TempDir Path folder;
  private final int port = Ports.block(2);
  private Process process;

  private void start(String line) throws IOException {
    String root = Programs.root().toString();
    process =
        new ProcessBuilder("sh", "-ec", line + " --port " + port, root)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .start();
  }

  private void awaitServer() {
    Await.until("a reply", Await.PATIENCE, () -> Resp.text(port, "PING").equals("PONG"));
  }

  @AfterEach
  void kill() {
    process.destroyForcibly().onExit().join();
  }

  private void floodBesideTheGcLog() throws IOException {
    start("JAVA_TOOL_OPTIONS='-Xlog:gc*' exec \"$0/bin/vigil-server\" --bind 127.0.0.1");
    awaitServer();
    for (int i = 0; i < 5; i++) {
      assertThat(Resp.text(port, "EVAL", FLOOD, "0")).isEqualTo("1");
    }
    assertThat(Long.parseLong(Resp.info(port, "vigil_log_dropped_lines"))).isGreaterThan(10_000);
  }

  @Test
  void theJvmsOwnLogStopsNeitherCommandsNorTheExit() throws IOException {
    floodBesideTheGcLog();
    assertEndsOnSigterm();
  }

  @Test
  void aLateReaderGetsTheCountOfDroppedLinesAndTheLastWords() throws IOException {
    floodBesideTheGcLog();
    ServerProcess.signal(process.pid(), "TERM");
    assertThat(process.inputReader().lines().filter(line -> !line.endsWith("xxx")).toList())
        .anyMatch(line -> line.contains("Lines dropped: "))
        .anyMatch(line -> line.contains("bye bye"));
  }

  @Test
  void aLogFileThatCannotBeOpenedStopsNeitherCommandsNorTheExit() throws IOException {
    start("exec \"$0/bin/vigil-server\" --bind 127.0.0.1 --logfile log");
    awaitServer();
    Tool.run(folder, "mkfifo", folder.resolve("fifo")).expect(0);
    Files.move(folder.resolve("fifo"), folder.resolve("log"), StandardCopyOption.ATOMIC_MOVE);
    assertThat(Resp.text(port, "EVAL", FLOOD, "0")).isEqualTo("1");
    assertEndsOnSigterm();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "bin/vigil-server",
        "bin/vigil-sentinel empty.conf",
        "vigil proxy --vigil-group-client-timeout 1000 --vigil-group-outage-errors yes"
            + " --group 127.0.0.1:NODE"
      })
  void aProgramStartsAndEndsWithAFullPipe(String program) throws IOException {
    Files.createFile(folder.resolve("empty.conf"));
    start("timeout 1 yes || true; exec \"$0\"/" + program.replace("NODE", "" + (port + 1)));
    Await.until("a reply", Await.PATIENCE, () -> !Resp.text(port, "PING").isEmpty());
    assertEndsOnSigterm();
  }

  private void assertEndsOnSigterm() throws IOException {
    ServerProcess.signal(process.pid(), "TERM");
    Await.until("the exit", Await.PATIENCE, () -> !process.isAlive());
    assertThat(process.exitValue()).isZero();
  }
}
