package io.vigil.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.Ports;
import io.vigil.it.Programs;
import io.vigil.it.Resp;
import io.vigil.it.RunningUp;
import io.vigil.it.Script;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the walkthroughs of {@code vigil up} in a terminal and compares the output with the pages.
 * No other test uses the default ports; if something else on the machine does, all ports are
 * shifted. Covers docs/operate/sentinel.md#try-a-failover and docs/operate/cluster.md#try-it.
 */
@Tag("alone") // `vigil up` uses short timeouts, which a busy neighbour can trip
@Tag("default-heap")
class ReadmeIT {
  private static final int DEFAULT_PORT = 6379;
  private static final int PROCESSES = 6;
  private static final Pattern STEP =
      Pattern.compile("`(\\./vigil up[^`]*)`.*?```console\n(.*?)```", Pattern.DOTALL);
  private static final Pattern PORT = Pattern.compile("\\b2?63[78]\\d\\b");

  /** Without a terminal, vigil-cli prints raw replies. Linux ends its output with an error. */
  private static final String IN_A_TERMINAL =
      """
      import contextlib, os, pty, sys
      pid, terminal = pty.fork()
      if pid == 0:
          os.execvp(sys.argv[1], sys.argv[1:])
      with contextlib.suppress(OSError):
          while output := os.read(terminal, 4096):
              os.write(1, output)
      """;

  @TempDir Path clone;
  private final int firstPort = defaultPortsAreFree() ? DEFAULT_PORT : Ports.block(PROCESSES);

  private static boolean defaultPortsAreFree() {
    return IntStream.of(DEFAULT_PORT, 16_379, 26_379)
        .flatMap(first -> IntStream.range(first, first + PROCESSES))
        .allMatch(Ports::isFree);
  }

  private static List<MatchResult> steps() throws IOException {
    String readme = Page.read("README.md").text();
    String pages =
        readme.substring(readme.indexOf("\n## "), readme.indexOf("\n## Connect"))
            + Page.read("docs/operate/sentinel.md").text()
            + Page.read("docs/operate/cluster.md").text();
    List<MatchResult> steps = STEP.matcher(pages).results().toList();
    assertThat(steps).as("the group, Sentinel and cluster steps").hasSize(3);
    return steps;
  }

  @Test
  void theWalkthroughWorksAsWritten() throws Exception {
    copyLaunchers();
    MatchResult step = steps().getFirst();
    try (RunningUp group = up(step.group(1))) {
      assertThat(group.awaitTable(3).getFirst().folder()).startsWith(clone);
      replay(step.group(2));
      group.awaitLine("(?s)died.*is the primary now");
      group.signal("INT");
      group.awaitEnd();
    }
  }

  @Test
  @Tag("extended")
  void sentinelAndClusterFollowInTheSameClone() throws Exception {
    theWalkthroughWorksAsWritten();
    List<MatchResult> steps = steps();
    try (RunningUp group = up(steps.get(1).group(1))) {
      assertThat(group.awaitTable(PROCESSES).getFirst().folder()).startsWith(clone);
      replay(steps.get(1).group(2));
      group.awaitLine("\\+switch-master");
      group.awaitLine("node +" + firstPort + " +(full|partial) resynchronisation from");
      group.signal("INT");
      group.awaitEnd();
    }
    try (RunningUp cluster = up(steps.getLast().group(1))) {
      for (RunningUp.Row node : cluster.awaitTable(PROCESSES)) {
        assertThat(node.folder()).startsWith(clone);
        Await.until(
            "the cluster is up",
            Await.PATIENCE,
            () -> Resp.text(node.port(), "CLUSTER", "INFO").contains("cluster_state:ok"));
      }
      replay(steps.getLast().group(2));
    }
  }

  /** Shares the build but not {@code .vigil}, which may hold the developer's own data. */
  private void copyLaunchers() throws IOException {
    Script.Result result =
        Script.run(
            clone,
            Map.of("root", Programs.root().toString()),
            "ln -s \"$root/target\" . && cp -a \"$root/vigil\" \"$root/bin\" \"$root/pom.xml\" .");
    assertThat(result.code()).as(result.output()).isZero();
  }

  private RunningUp up(String line) throws IOException {
    List<String> command = new ArrayList<>(List.of(line.split(" ")));
    if (firstPort != DEFAULT_PORT) {
      command.addAll(List.of("--port", Integer.toString(firstPort)));
    }
    return RunningUp.start(
        new ProcessBuilder(command).directory(clone.toFile()), clone.resolve("up.out"));
  }

  private void replay(String transcript) throws IOException {
    String expected =
        PORT.matcher(transcript)
            .replaceAll(
                port ->
                    Integer.toString(Integer.parseInt(port.group()) - DEFAULT_PORT + firstPort));
    Files.writeString(clone.resolve("transcript"), expected);
    Files.writeString(
        clone.resolve("replay.sh"),
        """
        while IFS= read -r -u 3 line; do
          if [[ $line == '$ '* ]]; then
            echo "$line"
            eval "${line:2}"
          fi
        done 3< transcript
        """);
    Script.Result result =
        Script.run(
            clone, Map.of("code", IN_A_TERMINAL), "exec python3 -c \"$code\" bash replay.sh");
    assertThat(result.output()).isEqualToNormalizingNewlines(expected);
  }
}
