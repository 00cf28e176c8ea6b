package io.vigil.it.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.Client;
import io.vigil.it.Ports;
import io.vigil.it.Programs;
import io.vigil.it.Resp;
import io.vigil.it.RunningUp;
import io.vigil.it.ServerProcess;
import io.vigil.it.TestGroup;
import io.vigil.it.Tool;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files written by an earlier release still open completely. */
@Tag("extended")
class StoredFormatsIT {
  private static final Pattern PORT = Pattern.compile("@PORT\\+(\\d+)@");

  /** The first port of the strong group, whose AOFs name its voters by address. */
  private static final int STRONG_PORT = 7861;

  /** The same for the self-managed groups and the shards. */
  private static final int GROUP_PORT = FixtureScript.FIRST_PORT;

  @TempDir Path folder;
  private int port = Ports.block(9);
  private final List<ServerProcess> processes = new ArrayList<>();

  @AfterEach
  void stop() throws IOException {
    for (ServerProcess process : processes) {
      process.close();
    }
  }

  @ParameterizedTest
  @MethodSource("io.vigil.it.persistence.ReleaseFixtures#stored")
  void fixtureOfARelease(Path fixture) throws IOException {
    ReleaseFixtures.open(fixture, folder);
  }

  @ParameterizedTest
  @MethodSource("io.vigil.it.persistence.ReleaseFixtures#recipes")
  @Tag("slow")
  void fixtureThatThisBuildWouldStore(Path recipe) throws IOException {
    ReleaseFixtures.store(recipe, folder.resolve("release"), folder);
  }

  @ParameterizedTest
  @ValueSource(strings = {"rdb-10", "rdb-12", "rdb-14"})
  void rdbFile(String fixture) throws IOException {
    install("format-1/" + fixture);
    assertOpens();
  }

  @Test
  void aofWithAclFileAndRewrittenConfiguration() throws IOException {
    install("format-1/aof");
    // The recorded reply to ACL GETUSER has Redis 7's form.
    assertOpens("vigil.conf", "--vigil-redis-version", "7");
  }

  @Test
  void backup() throws IOException {
    install("format-1/backup");
    assertOpens("--preload-file", "aof:" + folder.resolve("appendonly.aof.manifest"));
  }

  @Test
  void clusterNode() throws IOException {
    install("format-1/cluster");
    assertOpens("vigil.conf");
  }

  @ParameterizedTest
  @ValueSource(strings = {"rdb", "aof", "cluster"})
  void nodeOfFormat2(String fixture) throws IOException {
    install("format-2/" + fixture);
    assertOpens("node.conf");
  }

  @Test
  void sentinelOfFormat2() throws IOException {
    install("format-2/sentinel");
    assertSentinelOpens(port, folder, "node.conf");
  }

  @Test
  void strongGroup() throws IOException {
    port = STRONG_PORT;
    assertThat(IntStream.range(port, port + 6)).as("free ports").allMatch(Ports::isFree);
    install("format-2/strong");
    for (int i = 0; i < 3; i++) {
      processes.add(ServerProcess.start(folder.resolve("node-" + i), "node.conf"));
      processes.add(
          ServerProcess.start(folder.resolve("sentinel-" + i), "node.conf", "--sentinel"));
    }
    Await.until(
        () -> "a primary with three voters" + outputs(processes),
        TestGroup.PATIENCE,
        () -> servingPort() != 0);
    assertReplies(servingPort(), folder);
    assertThat(Resp.text(servingPort(), "SET", "new", "write")).isEqualTo("OK");
  }

  @ParameterizedTest
  @ValueSource(strings = {"rdb", "aof"})
  void nodeOfFormat3(String fixture) throws IOException {
    install("format-3/" + fixture);
    assertOpens("node.conf");
  }

  @Test
  void aofChecksumsOfFormat3AreStillVerified() throws IOException {
    install("format-3/aof");
    Path file = folder.resolve("appendonlydir/appendonly.aof.2.incr.aof");
    String commands = Files.readString(file, StandardCharsets.ISO_8859_1);
    Files.writeString(file, commands.replace("late", "lAte"), StandardCharsets.ISO_8859_1);
    try (ServerProcess server = ServerProcess.start(folder, "node.conf")) {
      assertThat(server.awaitExit()).isNotZero();
      assertThat(server.output()).containsIgnoringCase("checksum");
    }
  }

  @Test
  void backupOfFormat3() throws IOException {
    install("format-3/backup");
    assertOpens("--preload-file", "aof:" + folder.resolve("appendonly.aof.manifest"));
  }

  @Test
  void backupArchive() throws IOException {
    install("format-3/archive");
    assertArchiveOpens();
  }

  private void assertArchiveOpens(Object... options) throws IOException {
    runBackup(options, "verify");
    String event =
        runBackup(new Object[0], "list").replaceAll("(?s).*\\s(\\S+)\\s+FLUSHALL.*", "$1");
    runBackup(options, "restore", "--before", event, "--rdb", "dump.rdb");
    assertOpens();
  }

  /** In a process, since the tests' class path lacks the libraries for encryption. */
  private String runBackup(Object[] options, String... arguments) throws IOException {
    List<Object> command = new ArrayList<>(List.of(Programs.root().resolve("vigil"), "backup"));
    command.addAll(List.of(arguments));
    command.addAll(List.of("--from", folder.resolve("archive")));
    command.addAll(List.of(options));
    return Tool.run(folder, command.toArray()).expect(0);
  }

  /**
   * The last node is behind, and only the backlog files let it catch up without a full sync.
   * Another node may need one, if a second election replaces it as the primary.
   */
  @Test
  void selfManagedGroup() throws IOException {
    startGroup("format-3/group");
    assertThat(processes.getLast().output())
        .as(outputs(processes))
        .contains("Successful partial resynchronization");
    assertEveryNodeServes();
  }

  @ParameterizedTest
  @ValueSource(strings = {"rdb", "aof"})
  void nodeOfFormat4(String fixture) throws IOException {
    install("format-4/" + fixture);
    assertOpens("node.conf");
  }

  @Test
  void encryptedArchiveOfFormat4() throws IOException {
    install("format-4/archive");
    assertArchiveOpens("--identity", folder.resolve("example.key"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"everysec", "memory"})
  void relaxedGroupOfFormat4(String fixture) throws IOException {
    startGroup("format-4/" + fixture);
    assertEveryNodeServes();
  }

  @Test
  void shardsOfFormat4() throws IOException {
    assertShardsOpen("format-4/shards");
  }

  @ParameterizedTest
  @ValueSource(strings = {"rdb", "aof"})
  void nodeOfFormat5(String fixture) throws IOException {
    install("format-5/" + fixture);
    assertOpens("node.conf");
  }

  @ParameterizedTest
  @CsvSource({"sites, 0", "forced, 1056111235197087"})
  void switchedSitesOfFormat5(String fixture, String lossEpoch) throws IOException {
    startNodes("format-5/" + fixture, 2);
    awaitOnEveryNode("vigil_group_active_site", "west");
    awaitOnEveryNode("vigil_ready", "1");
    assertThat(groupField("vigil_group_last_loss_epoch")).containsOnly(lossEpoch);
    assertEveryNodeServes();
  }

  @Test
  void unfinishedImportOfFormat5() throws IOException {
    startNodes("format-5/import", 1);
    awaitOnEveryNode("vigil_consensus_state", "serving");
    assertThat(groupField("vigil_import")).containsOnly("id=example,phase=copying,fence=7");
    assertThat(Resp.askWith("example-password", port, "GET", "s").utf8()).startsWith("LOADING");
    assertReplies(port, folder);
  }

  @Test
  void pausedShardsOfFormat5() throws IOException {
    assertShardsOpen("format-5/shards");
    assertThat(Resp.askWith("example-password", port, "SHARDS", "STATUS").utf8())
        .contains("paused:1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"rdb", "aof"})
  void nodeOfFormat6(String fixture) throws IOException {
    install("format-6/" + fixture);
    assertOpens("node.conf");
  }

  @Test
  void importedBatchesOfFormat6() throws IOException {
    startNodes("format-6/import", 1);
    awaitOnEveryNode("vigil_ready", "1");
    assertEveryNodeServes();
  }

  /** The file has been edited to bring back a password that a command had retired. */
  @ParameterizedTest
  @ValueSource(strings = {"retired", "retired-memory"})
  void retiredPasswordOfFormat6(String fixture) throws IOException {
    startNodes("format-6/" + fixture, 1);
    awaitOnEveryNode("vigil_ready", "1");
    processes.getFirst().awaitOutput("retired");
    assertEveryNodeServes();
  }

  private void awaitOnEveryNode(String field, String value) throws IOException {
    Await.until(
        () -> field + ":" + value + outputs(processes),
        TestGroup.PATIENCE,
        () -> groupField(field).stream().allMatch(value::equals));
  }

  private void assertShardsOpen(String fixture) throws IOException {
    startNodes(fixture, 2);
    Await.until(
        () -> "two balanced shards" + outputs(processes),
        TestGroup.PATIENCE,
        () -> {
          String status = Resp.askWith("example-password", port, "SHARDS", "STATUS").utf8();
          return status.contains("state:balanced") && status.contains("shards:2");
        });
    assertEveryNodeServes();
  }

  private void startNodes(String fixture, int count) throws IOException {
    port = GROUP_PORT;
    assertThat(IntStream.range(port, port + count)).as("free ports").allMatch(Ports::isFree);
    install(fixture);
    for (int i = 0; i < count; i++) {
      processes.add(ServerProcess.start(folder.resolve("node-" + i), "node.conf"));
    }
  }

  private void startGroup(String fixture) throws IOException {
    startNodes(fixture, 3);
    Await.until(
        () -> "a primary with three voters" + outputs(processes),
        TestGroup.PATIENCE,
        () -> groupField("vigil_voters_online").contains("3"));
  }

  private void assertEveryNodeServes() throws IOException {
    for (int i = 0; i < processes.size(); i++) {
      assertReplies(port + i, folder);
    }
    assertThat(Resp.askWith("example-password", port, "SET", "new", "write").utf8())
        .isEqualTo("OK");
  }

  private List<String> groupField(String name) throws IOException {
    List<String> values = new ArrayList<>();
    for (int node = port; node < port + processes.size(); node++) {
      values.add(Resp.field(Resp.askWith("example-password", node, "INFO").utf8(), name));
    }
    return values;
  }

  private static String outputs(List<ServerProcess> processes) {
    StringBuilder text = new StringBuilder();
    for (ServerProcess process : processes) {
      try {
        text.append('\n').append(process.output());
      } catch (IOException e) {
        text.append('\n').append(e);
      }
    }
    return text.toString();
  }

  private int servingPort() throws IOException {
    for (int node = port; node < port + 3; node++) {
      String info = Resp.text(node, "INFO", "replication");
      if (info.contains("vigil_consensus_state:serving")
          && info.contains("vigil_voters_online:3")) {
        return node;
      }
    }
    return 0;
  }

  @Test
  void sentinelConfiguration() throws IOException {
    install("format-1/up");
    int sentinel = port + Ports.SENTINEL_DISTANCE;
    assertSentinelOpens(sentinel, folder.resolve("sentinel-" + sentinel), "sentinel.conf");
  }

  /** Started alone, so that it cannot learn from others what it failed to read. */
  private static void assertSentinelOpens(int sentinel, Path home, String file) throws IOException {
    List<String> stored = Files.readAllLines(home.resolve(file));
    try (ServerProcess process = ServerProcess.start(home, file, "--sentinel")) {
      process.awaitOutput("configuration saved");
      assertReplies(sentinel, home);
      assertThat(Files.readAllLines(home.resolve(file)))
          .containsAll(stored.stream().filter(line -> line.startsWith("sentinel ")).toList());
    }
  }

  @Test
  @Tag("slow")
  void upDirectory() throws IOException {
    install("format-1/up");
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
    // The client sends each character as one byte.
    List<String> lines =
        Files.readAllLines(directory.resolve("replies.txt"), StandardCharsets.ISO_8859_1);
    assertThat(lines).isNotEmpty();
    try (Client client = new Client(port)) {
      for (String line : lines) {
        String[] parts = line.split(" => ", 2);
        String[] command = FixtureScript.words(parts[0]);
        assertThat(client.call(command)).as(parts[0]).isEqualTo(parts[1]);
      }
    }
  }

  private void install(String fixture) throws IOException {
    Path source = ReleaseFixtures.ROOT.resolve(fixture);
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
