package io.vigil.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files written by an earlier release still open completely. */
class StoredFormatsIT {
  private static final Pattern PORT = Pattern.compile("@PORT\\+(\\d+)@");

  @TempDir Path folder;
  private final int port = Ports.block(2);

  @ParameterizedTest
  @ValueSource(strings = {"rdb-10", "rdb-12", "rdb-14"})
  void rdbFile(String fixture) throws IOException {
    install(fixture);
    assertOpens();
  }

  @Test
  void aofWithAclFileAndRewrittenConfiguration() throws IOException {
    install("aof");
    assertOpens("vigil.conf");
  }

  @Test
  void backup() throws IOException {
    install("backup");
    assertOpens("--preload-file", "aof:" + folder.resolve("appendonly.aof.manifest"));
  }

  @Test
  void clusterNode() throws IOException {
    install("cluster");
    assertOpens("vigil.conf");
  }

  /** Started alone, so that it cannot learn from others what it failed to read. */
  @Test
  void sentinelConfiguration() throws IOException {
    install("up");
    int sentinel = port + Ports.SENTINEL_DISTANCE;
    Path home = folder.resolve("sentinel-" + sentinel);
    List<String> stored = Files.readAllLines(home.resolve("sentinel.conf"));
    try (ServerProcess process = ServerProcess.start(home, "sentinel.conf", "--sentinel")) {
      process.awaitOutput("configuration saved");
      assertReplies(sentinel, home);
      assertThat(Files.readAllLines(home.resolve("sentinel.conf")))
          .containsAll(stored.stream().filter(line -> line.startsWith("sentinel ")).toList());
    }
  }

  @Test
  void upDirectory() throws IOException {
    install("up");
    try (RunningUp up = RunningUp.start(folder, "output", "--dir", folder.toString())) {
      assertThat(up.awaitTable(4))
          .filteredOn(row -> row.role().equals("primary"))
          .extracting(RunningUp.Row::port)
          .containsExactly(port + 1);
      assertReplies(port + 1, folder);
      assertReplies(port, folder);
    }
  }

  private void assertOpens(String... arguments) throws IOException {
    Stream<String> common =
        Stream.of("--bind", "127.0.0.1", "--port", "" + port, "--enable-debug-command", "yes");
    String[] all = Stream.concat(Stream.of(arguments), common).toArray(String[]::new);
    try (ServerProcess server = ServerProcess.start(folder, all)) {
      server.awaitReady();
      Await.until(
          "keys are served", TestGroup.PATIENCE, () -> "text".equals(Resp.text(port, "GET", "s")));
      assertReplies(port, folder);
    }
  }

  private static void assertReplies(int port, Path directory) throws IOException {
    List<String> lines = Files.readAllLines(directory.resolve("replies.txt"));
    assertThat(lines).isNotEmpty();
    try (Client client = new Client(port)) {
      for (String line : lines) {
        String[] parts = line.split(" => ", 2);
        assertThat(client.call(parts[0].split(" "))).as(parts[0]).isEqualTo(parts[1]);
      }
    }
  }

  private void install(String fixture) throws IOException {
    Path source = Programs.root().resolve("tests/it/src/test/fixtures/format-1").resolve(fixture);
    try (Stream<Path> files = Files.walk(source)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path target = folder.resolve(fillIn(source.relativize(file).toString()));
        Files.createDirectories(target.getParent());
        if (file.toString().matches(".*\\.(conf|txt|properties)")) {
          Files.writeString(target, fillIn(Files.readString(file)));
        } else {
          Files.copy(file, target);
        }
      }
    }
  }

  private String fillIn(String text) {
    return PORT.matcher(text)
        .replaceAll(match -> Integer.toString(port + Integer.parseInt(match.group(1))))
        .replace("@DIR@", folder.toString());
  }
}
