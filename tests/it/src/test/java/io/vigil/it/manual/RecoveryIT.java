package io.vigil.it.manual;

import static io.vigil.it.GroupProcesses.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.vigil.embed.VigilServer;
import io.vigil.it.Await;
import io.vigil.it.BackupTool;
import io.vigil.it.Client;
import io.vigil.it.Ports;
import io.vigil.it.ServerProcess;
import io.vigil.it.Tool;
import io.vigil.it.manual.RecoveryDeployment.Layout;
import io.vigil.it.manual.RecoveryDeployment.Node;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Follows the manual's recovery procedures to their end, while a backup runs. After each, clients,
 * all replicas and the backup must have exactly the expected data. {@code VIGIL_RECOVERY_ROWS} is a
 * pattern for the numbers of the rows to run.
 */
@Tag("slow")
@Tag("peer")
@Tag("alone")
class RecoveryIT {
  private static final int KEYS_PER_BATCH = 40;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private final Map<String, String> expected = new TreeMap<>();
  private RecoveryDeployment deployment;
  private BackupTool backup;
  private int batches;

  @ParameterizedTest(name = "{0}: {1} at {2}, TLS {3}: {4}")
  @CsvSource({
    "1, GROUP, always, true, damaged-files lost-majority undo restore-file",
    "2, GROUP, memory, false, lost-state lost-majority replace-node restore-directory",
    "3, SHARDS, everysec, false, lost-majority lost-disk undo",
    "4, SHARDS, always, true, lost-shard lost-first-group",
    "5, SITES, always, true, disaster overrule lost-site restore-file",
    "6, SITES, memory, true, disaster overrule lost-state remove-site",
    "7, WIDE_SITES, everysec, false, disaster standby-minority",
    "8, SHARDS_WITH_SITES, everysec, true, disaster overrule undo damaged-files",
    "9, SHARDS_WITH_SITES, memory, false, disaster lost-state remove-site",
    "10, SHARDS_WITH_SITES, always, false, lost-site lost-shard restore-directory"
  })
  void everyProcedureEndsWithTheRightData(
      String row, Layout layout, String level, boolean tls, String procedures) throws IOException {
    assumeTrue(row.matches(System.getenv().getOrDefault("VIGIL_RECOVERY_ROWS", ".*")));
    try (RecoveryDeployment started = new RecoveryDeployment(folder, layout, level, tls);
        BackupTool tool = new BackupTool(folder)) {
      deployment = started;
      backup = tool;
      deployment.start(deployment.nodes);
      deployment.awaitWhole();
      startBackup();
      writeAndCompare("the start");
      for (String procedure : procedures.split(" ", -1)) {
        System.out.println(Instant.now() + " " + procedure + " in " + folder);
        follow(procedure);
        deployment.awaitWhole();
        writeAndCompare(procedure);
        assertThat(cli(Path.of("/dev/null"), "--verify")).contains(" 0 different, 0 not compared");
      }
    }
  }

  private void follow(String procedure) throws IOException {
    switch (procedure) {
      case "lost-disk" -> loseDisks(List.of(deployment.nodes.getFirst()));
      case "replace-node" -> replaceNode();
      case "damaged-files" -> damageFiles();
      case "lost-state" -> loseState();
      case "lost-majority" -> loseMajority();
      case "disaster" -> disaster();
      case "overrule" -> overrule();
      case "lost-site" -> loseSite();
      case "remove-site" -> removeSite();
      case "standby-minority" -> keepMinorityOfStandby();
      case "lost-shard" -> loseShard();
      case "lost-first-group" -> loseFirstGroup();
      case "undo" -> undo();
      case "restore-directory" -> restoreDirectory();
      case "restore-file" -> restoreFile();
      default -> throw new IllegalArgumentException(procedure);
    }
  }

  // ---- docs/operate/group.md and docs/operate/persistence.md

  private void loseDisks(List<Node> nodes) throws IOException {
    deployment.destroy(nodes);
    deployment.start(nodes);
  }

  private void replaceNode() throws IOException {
    Node old = west().getLast();
    deployment.destroy(List.of(old));
    deployment.replace(old);
  }

  private void damageFiles() throws IOException {
    Node node = west().getLast();
    deployment.kill(List.of(node));
    Path file = largest(files(node.directory().resolve("appendonlydir"), "*.incr.aof"));
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 1;
    Files.write(file, bytes);
    deployment.start(List.of(node));
    deployment.awaitWhole();
    assertThat(files(node.directory(), "vigil-replaced-*")).isNotEmpty();
  }

  private void loseState() throws IOException {
    deployment.kill(east());
    deployment.start(east());
  }

  private void loseMajority() throws IOException {
    deployment.cut();
    Map<String, String> discarded = write(east().getFirst());
    west().forEach(each -> each.insist("CONSISTENCY ACCEPT-LOSS"));
    expected.putAll(write(west().getFirst()));
    healAndReplay(east(), discarded);
  }

  // ---- docs/operate/sites.md

  private void disaster() throws IOException {
    deployment.cut();
    Map<String, String> discarded = write(east().getFirst());
    force(west());
    healAndReplay(east(), discarded);
    switchBack();
  }

  private void overrule() throws IOException {
    deployment.cut();
    west().getFirst().insist("CONSISTENCY SWITCH west FORCE");
    Map<String, String> discarded = write(west().getFirst());
    expected.putAll(write(east().getFirst()));
    force(east());
    healAndReplay(west(), discarded);
  }

  private void loseSite() throws IOException {
    deployment.destroy(east());
    force(west());
    deployment.start(east());
    switchBack();
  }

  private void removeSite() throws IOException {
    deployment.destroy(east());
    force(west());
    for (Node primary : west()) {
      List<Node> lost = deployment.where(each -> each.isEast() && each.group() == primary.group());
      primary.insist("CONSISTENCY REMOVE " + RecoveryDeployment.addresses(lost));
    }
    for (Node old : east()) {
      deployment.replace(old);
    }
    switchBack();
  }

  private void keepMinorityOfStandby() throws IOException {
    Node survivor = west().getFirst();
    List<Node> others = deployment.where(each -> !each.equals(survivor));
    deployment.kill(others);
    survivor.insist("CONSISTENCY ACCEPT-LOSS");
    expected.putAll(write(survivor));
    deployment.start(others);
    switchBack();
  }

  private void force(List<Node> site) throws IOException {
    site.getFirst().insist("CONSISTENCY SWITCH " + site.getFirst().site() + " FORCE");
    expected.putAll(write(site.getFirst()));
  }

  private void switchBack() {
    deployment.awaitWhole();
    west().getFirst().insist("CONSISTENCY SWITCH east");
  }

  // ---- docs/operate/recovery.md#replay-saved-writes

  private void healAndReplay(List<Node> losers, Map<String, String> discarded) throws IOException {
    List<Path> earlier = savedFiles(losers);
    deployment.heal();
    deployment.awaitWhole();
    assertThat(read(east().getFirst().port())).as("before the replay").isEqualTo(expected);
    for (int group = 0; group < deployment.groups; group++) {
      List<Path> saved =
          savedFiles(deployment.group(group).stream().filter(losers::contains).toList());
      saved.removeAll(earlier);
      List<Path> datasets =
          saved.stream().filter(each -> each.toString().endsWith(".rdb")).toList();
      if (datasets.isEmpty()) {
        assertThat(cli(largest(saved), "--pipe")).contains("errors: 0");
      } else {
        copyMissingKeys(largest(datasets));
      }
    }
    expected.putAll(discarded);
  }

  private void copyMissingKeys(Path dataset) throws IOException {
    int port = Ports.block(1);
    Path scratch = Files.createTempDirectory(folder, "scratch");
    Files.copy(dataset, scratch.resolve("dump.rdb"));
    try (ServerProcess server =
        ServerProcess.start(scratch, "--bind", "127.0.0.1", "--port", "" + port)) {
      server.awaitReady();
      try (Client from = connect(port);
          Client to = connect(east().getFirst().port())) {
        for (String key : read(port).keySet()) {
          assertThat(to.call("RESTORE", key, "0", from.call("DUMP", key))).matches("OK|-BUSYKEY.*");
        }
      }
    }
  }

  // ---- docs/operate/shards.md

  private void loseShard() throws IOException {
    long beforeMs = backup.awaitNow();
    List<Node> lost = deployment.group(1);
    deployment.destroy(lost);
    east().getFirst().insist("SHARDS ACCEPT-LOSS " + lost.getFirst().address());
    deployment.start(lost);
    restoreLostKeys(beforeMs);
  }

  private void loseFirstGroup() throws IOException {
    long beforeMs = backup.awaitNow();
    loseDisks(deployment.group(0));
    east().getFirst().insist("SHARDS ACCEPT-LOSS " + east().getFirst().address());
    restoreLostKeys(beforeMs);
  }

  private void restoreLostKeys(long beforeMs) throws IOException {
    deployment.awaitWhole();
    Map<String, String> left = read(east().getFirst().port());
    assertThat(left).isNotEmpty().hasSizeLessThan(expected.size());
    assertThat(expected).containsAllEntriesOf(left);
    restore(beforeMs);
  }

  // ---- docs/operate/backup.md

  private void startBackup() {
    backup.start(east().getFirst().listedPort(), deployment.toolOptions(east().getFirst()));
  }

  private void undo() throws IOException {
    long beforeMs = backup.awaitNow();
    assertThat(east().getFirst().ask("FLUSHALL")).isEqualTo("OK");
    write(east().getFirst());
    restore(beforeMs);
  }

  private void restore(long ms) {
    Node node = east().getFirst();
    backup
        .call(
            "restore",
            deployment.toolOptions(
                node, "-p", node.listedPort(), "--at", Instant.ofEpochMilli(ms), "--yes"))
        .expect(0);
  }

  private void restoreDirectory() throws IOException {
    backup.stop();
    deployment.destroy(deployment.nodes);
    backup
        .call(
            "restore",
            "--at",
            "latest",
            "--dir",
            east().getFirst().directory(),
            "--with",
            "users,scripts,settings")
        .expect(0);
    deployment.start(deployment.nodes);
    deployment.awaitWhole();
    startBackup();
  }

  private void restoreFile() throws IOException {
    Node first = east().getFirst();
    Path copy = folder.resolve("copy.rdb");
    cli(Path.of("/dev/null"), "--rdb", copy);
    write(first);
    deployment.kill(deployment.nodes);
    deployment.start(List.of(first), "--preload-file", "rdb:" + copy);
    first.insist("CONSISTENCY ACCEPT-LOSS");
    deployment.start(deployment.where(each -> !each.equals(first)));
  }

  // ---- the data

  /** Sends one pipeline over new keys. APPEND shows a write that is later applied twice. */
  private Map<String, String> write(Node entry) throws IOException {
    Await.until(
        entry + " to serve all slots", Await.PATIENCE, () -> entry.ask("DEL a b c d").equals("0"));
    Map<String, String> written = new TreeMap<>();
    batches++;
    StringBuilder pipeline = new StringBuilder();
    for (int i = 0; i < KEYS_PER_BATCH; i++) {
      written.put(batches + ":" + i, "x");
      pipeline.append("APPEND " + batches + ":" + i + " x\r\n");
    }
    try (Client client = connect(entry.port())) {
      client.sendRaw(pipeline.toString().getBytes(StandardCharsets.US_ASCII));
      for (String key : written.keySet()) {
        assertThat(Client.text(client.receive())).as(key).isEqualTo("1");
      }
    }
    return written;
  }

  private void writeAndCompare(String after) throws IOException {
    expected.putAll(write(west().getLast()));
    deployment.awaitWhole();
    for (Node node : deployment.nodes) {
      assertThat(read(node.port())).as("%s after %s", node, after).isEqualTo(expected);
    }
    try (VigilServer target = VigilServer.start()) {
      Await.until(
          () -> "the data in the backup after " + after + ":\n" + backup.log(),
          Await.PATIENCE,
          () -> {
            Instant now = Instant.ofEpochMilli(backup.awaitNow());
            backup.call("restore", "--at", now, "-p", target.port(), "--yes").expect(0);
            return read(target.port()).equals(expected);
          });
    }
  }

  private static Map<String, String> read(int port) throws IOException {
    Map<String, String> data = new TreeMap<>();
    try (Client client = connect(port)) {
      client.send("KEYS", "*");
      List<String> keys = client.receive().elements().stream().map(Client::text).toList();
      for (String key : keys) {
        client.send("GET", key);
      }
      for (String key : keys) {
        data.put(key, Client.text(client.receive()));
      }
    }
    return data;
  }

  private static Client connect(int port) throws IOException {
    Client client = new Client(port);
    assertThat(client.call("AUTH", "default", PASSWORD)).isEqualTo("OK");
    return client;
  }

  private String cli(Path input, Object... arguments) throws IOException {
    Node node = east().getFirst();
    Stream<Object> start =
        Stream.of(
            "sh",
            "-c",
            "exec \"$@\" <\"$0\"",
            input,
            ServerProcess.script("vigil-cli"),
            "-p",
            node.listedPort());
    return Tool.run(
            folder,
            Stream.concat(start, Stream.of(deployment.toolOptions(node, arguments))).toArray())
        .expect(0);
  }

  private static List<Path> savedFiles(List<Node> nodes) throws IOException {
    List<Path> all = new ArrayList<>();
    for (Node node : nodes) {
      all.addAll(files(node.directory(), "vigil-tail-*"));
    }
    return all;
  }

  private static List<Path> files(Path directory, String glob) throws IOException {
    List<Path> found = new ArrayList<>();
    try (var entries = Files.newDirectoryStream(directory, glob)) {
      entries.forEach(found::add);
    }
    return found;
  }

  private static Path largest(List<Path> files) {
    return files.stream()
        .max(Comparator.comparingLong(each -> each.toFile().length()))
        .orElseThrow();
  }

  private List<Node> east() {
    return deployment.where(Node::isEast);
  }

  private List<Node> west() {
    return deployment.where(each -> !each.isEast());
  }
}
