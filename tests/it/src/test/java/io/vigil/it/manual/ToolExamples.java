package io.vigil.it.manual;

import static io.vigil.it.Diagnosis.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.BackupTool;
import io.vigil.it.Client;
import io.vigil.it.ImportTool;
import io.vigil.it.Ports;
import io.vigil.it.Resp;
import io.vigil.it.Script;
import io.vigil.it.ServerProcess;
import io.vigil.it.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Runs the manual's {@code vigil backup} and {@code vigil import} commands on a deployment that a
 * test already has, and leaves it empty. The pages offer them for many modes, and a {@link
 * Terminal} for each would cost minutes, so the tools run in this JVM.
 */
public final class ToolExamples {
  private static final int KEYS = 1_000;

  private final Path folder;
  private final int entry;
  private final List<Integer> primaries;
  private final Map<String, String> realValues = new LinkedHashMap<>();

  /**
   * @param entry the port of the node or Sentinel that the tools are given
   * @param primaries the ports that together serve each key once
   */
  public ToolExamples(Path folder, int entry, List<Integer> primaries) throws IOException {
    this.folder = Files.createTempDirectory(folder, "examples");
    this.entry = entry;
    this.primaries = primaries;
  }

  public void backUpAndRestore() throws IOException {
    fill();
    try (BackupTool tool = new BackupTool(folder)) {
      realValues.put(",db2,db3", "");
      realValues.put("-h db1", "-p " + entry);
      realValues.put(":9122", ":" + Ports.block(1));
      realValues.put("/var/lib/vigil-backup", tool.archive.toString());
      realValues.put("FLUSHALL", "FLUSHALL...");
      realValues.put("continue: yes\n", "continue: ");
      String service = firstBlock("docs/operate/backup.md#start-a-backup");
      tool.start(entry, words(service.replaceAll("(?s).*OPTIONS=([^\n]+).*", "$1"), 0));
      realValues.put("2026-03-03T14:29:00Z", Instant.ofEpochMilli(tool.awaitNow()).toString());
      follow(tool, "docs/operate/backup.md#start-a-backup");

      tool.awaitNow();
      send("FLUSHALL", "SET a 1", "SET b 2");
      tool.awaitNow();
      follow(tool, "docs/operate/restore.md#undo-a-mistake");
      assertFilled(primaries);
      send("SET cart:17 wrong");
      follow(tool, "docs/operate/restore.md#restore-some-keys");
      assertFilled(primaries);
      tool.awaitNow();
      follow(tool, "docs/operate/backup.md#verify-and-monitor");

      realValues.put("/var/lib/vigil", folder.resolve("data").toString());
      if (Resp.info(entry, "vigil_group_primary").isEmpty()) {
        realValues.put(" --with users,scripts,settings", "");
      }
      follow(tool, "docs/operate/restore.md#restore-before-the-nodes-start");
    }
    takeEncryptedSnapshot();
    send("FLUSHALL");
  }

  /** Runs the real program, since this JVM lacks the libraries for encryption. */
  private void takeEncryptedSnapshot() throws IOException {
    String section = "docs/operate/backup.md#encryption";
    assertThat(Script.run(folder, Map.of(), firstBlock(section)).code()).isZero();
    for (Example example : examples(section, "vigil backup")) {
      Object[] command = words(example.command(), 0);
      command[0] = ServerProcess.script("launch");
      compare(example, Tool.run(folder, command).expect(0));
    }
  }

  private void follow(BackupTool tool, String section) throws IOException {
    for (Example example : examples(section, "vigil backup")) {
      String command = example.command().replaceFirst(".*vigil backup ", "");
      String verb = command.substring(0, command.indexOf(' '));
      compare(example, tool.answering("yes\n", verb, words(command, 1)).expect(0));
    }
  }

  /** Imports in every way. {@code nodes} are the ports of all data nodes of the source. */
  public void importInto(int target, List<Integer> nodes) throws IOException {
    fill();
    realValues.put("redis://old1:6379", ImportTool.uri(entry));
    realValues.put(" --to redis://db1:6379", "");
    realValues.put("  on old1:6379:", "...\non ...:");
    realValues.put("cutover\n", "");
    // Nodes without a configuration file cause warnings.
    realValues.put("The source refuses", "...\nThe source refuses");
    realValues.put("shard1.rdb shard2.rdb.gz", saveFiles());
    ImportTool tool = new ImportTool(folder, target);
    for (String section :
        List.of("docs/start/migrate.md#import", "docs/start/migrate.md#without-psync")) {
      for (Example example : examples(section, "vigil import")) {
        run(tool, example);
        if (!example.command().contains("--check")) {
          checkAndReset(target, nodes);
        }
      }
    }
    tool.killedAt("The source is closed").expect(ImportTool.KILLED, ImportTool.uri(entry));
    run(tool, examples("docs/start/migrate.md#if-something-fails", "vigil import").getFirst());
    assertThat(replies(List.of(target), "DBSIZE")).containsExactly("0");
    assertThat(replies(primaries, "DEL", "absent")).contains("0");

    grantImportRights(nodes);
    tool.expect(0, "redis://importer:secret@127.0.0.1:" + entry);
    checkAndReset(target, nodes);
    send("FLUSHALL");
  }

  private void grantImportRights(List<Integer> nodes) throws IOException {
    String user = "ACL SETUSER importer on >secret ";
    List<Page.Block> rights = Page.read("docs/reference/rights.md#import").blocks();
    for (int port : nodes) {
      ok(port, user + rights.getFirst().lines().strip());
    }
    if (!nodes.contains(entry)) {
      ok(entry, user + rights.getLast().lines().strip());
    }
  }

  private String saveFiles() throws IOException {
    List<String> files = new ArrayList<>();
    for (int port : primaries) {
      files.add(folder.resolve(port + ".rdb").toString());
      Tool.run(folder, "redis-cli", "-p", port, "--rdb", files.getLast()).expect(0);
    }
    return String.join(" ", files);
  }

  private void run(ImportTool tool, Example example) {
    String sourceFirst = example.command().replaceFirst("vigil import(.*) --from (.*)", "$2$1");
    compare(example, tool.expect(0, words(sourceFirst, 0)));
  }

  private static void checkAndReset(int target, List<Integer> nodes) throws IOException {
    assertFilled(List.of(target));
    ok(target, "FLUSHALL");
    for (int port : nodes) {
      ok(port, "CONFIG SET min-replicas-to-write 0");
    }
  }

  // ---- the pages

  private static String firstBlock(String section) throws IOException {
    return Page.read(section).blocks().getFirst().lines();
  }

  private static List<Example> examples(String section, String program) throws IOException {
    List<Example> found =
        Page.read(section).blocks("console").stream()
            .flatMap(block -> Example.parse(block.lines()).stream())
            .filter(example -> example.command().contains(program))
            .toList();
    assertThat(found).as(section).isNotEmpty();
    return found;
  }

  private Object[] words(String command, int skipped) {
    String real = Example.replace(command, realValues).replace("'", "");
    return Stream.of(real.split("[\\s\\\\]+", -1)).skip(skipped).toArray();
  }

  private void compare(Example shown, String output) {
    Example example = new Example(shown.command(), Example.replace(shown.output(), realValues));
    example
        .match(output)
        .orElseThrow(() -> new AssertionError(example + " printed\n" + output))
        .forEach(realValues::putIfAbsent);
  }

  // ---- the data

  private void fill() throws IOException {
    List<String> commands = new ArrayList<>(List.of("FLUSHALL", "SET cart:17 books"));
    for (int i = 1; i < KEYS; i++) {
      commands.add("SET key:" + i + " x");
    }
    send(commands.toArray(String[]::new));
  }

  /** Each primary runs the commands for its own keys. */
  private void send(String... commands) throws IOException {
    for (int port : primaries) {
      try (Client client = new Client(port)) {
        for (String command : commands) {
          client.send(command.split(" ", -1));
        }
        for (String command : commands) {
          assertThat(Client.text(client.receive())).as(command).matches("OK|-MOVED.*");
        }
      }
    }
  }

  private static void assertFilled(List<Integer> ports) throws IOException {
    assertThat(replies(ports, "DBSIZE").stream().mapToInt(Integer::parseInt).sum()).isEqualTo(KEYS);
    assertThat(replies(ports, "GET", "cart:17")).contains("books");
  }

  private static List<String> replies(List<Integer> ports, String... command) throws IOException {
    List<String> replies = new ArrayList<>();
    for (int port : ports) {
      replies.add(Client.text(Resp.ask(port, command)));
    }
    return replies;
  }
}
