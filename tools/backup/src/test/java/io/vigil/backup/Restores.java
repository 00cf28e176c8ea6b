package io.vigil.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.client.RedisConnection;
import io.vigil.backup.archive.Units;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbReader;
import io.vigil.core.rdb.RdbValue;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Runs the reading commands on an archive. {@code output} is that of the last one. */
final class Restores {
  final Path archive;
  final Path rdb;
  String output;

  private final Path folder;

  Restores(Path folder, Path archive) {
    this.folder = folder;
    this.archive = archive;
    rdb = folder.resolve("out.rdb");
  }

  int run(String command, String... options) {
    List<String> words = new ArrayList<>(List.of(command, "--from", archive.toString()));
    words.addAll(List.of(options));
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
    Map<String, String> environment = Map.of("TMPDIR", folder.toString());
    int code =
        BackupMain.run(
            RedisConnection.words(words.toArray(String[]::new)),
            new Context(environment, InputStream.nullInputStream(), out, out, false),
            new CompletableFuture<>());
    output = bytes.toString(StandardCharsets.UTF_8);
    return code;
  }

  String list() {
    assertThat(run("list")).as(output).isZero();
    return output;
  }

  List<String> at(long ms, String... options) throws IOException {
    List<String> all = new ArrayList<>(List.of("--at", Units.time(ms)));
    all.addAll(List.of(options));
    return restore(all.toArray(String[]::new));
  }

  /** The keys as {@code [database/]key[=string][@expiry]}. */
  List<String> restore(String... options) throws IOException {
    Files.deleteIfExists(rdb);
    List<String> all = new ArrayList<>(List.of("--rdb", rdb.toString()));
    all.addAll(List.of(options));
    assertThat(run("restore", all.toArray(String[]::new))).as(output).isZero();
    List<String> keys = new ArrayList<>();
    RdbReader reader =
        new RdbReader(
            BuiltinTypes.ALL,
            entry -> {
              String value =
                  entry.value() instanceof RdbValue.Text text
                      ? "="
                          + new String(
                              text.array(), text.offset(), text.length(), StandardCharsets.UTF_8)
                      : "";
              keys.add(
                  (entry.database() == 0 ? "" : entry.database() + "/")
                      + new String(entry.key(), StandardCharsets.UTF_8)
                      + value
                      + (entry.deadlineMs() < 0 ? "" : "@" + entry.deadlineMs()));
              return ValueVisitor.SKIP;
            },
            16,
            true);
    byte[] file = Files.readAllBytes(rdb);
    try {
      reader.feed(file, 0, file.length);
      reader.end();
    } catch (RdbException e) {
      throw new AssertionError(e);
    }
    return keys.stream().sorted().toList();
  }

  /** Expects a refusal that writes no file, and returns its text. */
  String refusal(String at) throws IOException {
    Files.deleteIfExists(rdb);
    assertThat(run("restore", "--at", at, "--rdb", rdb.toString())).as(output).isOne();
    assertThat(rdb).doesNotExist();
    assertThat(output).contains("Nothing was changed.");
    return output;
  }
}
