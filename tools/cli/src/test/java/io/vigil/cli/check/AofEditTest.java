package io.vigil.cli.check;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.persist.aof.SectionSums;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Undoes flushes in an AOF of two incremental files, as a rewrite leaves it while it runs. */
class AofEditTest {
  private static final String FIRST = "appendonlydir/a.1.incr.aof";
  private static final String SECOND = "appendonlydir/a.2.incr.aof";
  private static final String KEPT = "vigil-replaced-7/";
  private static final String OLD = command("SET", "old", "FLUSHALL");
  private static final String FLUSHALL = command("flushall");
  private static final String NEW = command("SET", "new", "1");
  private static final String LAST =
      command("SELECT", "3")
          + (command("MULTI") + command("FLUSHDB", "ASYNC") + command("EXEC"))
          + command("FUNCTION", "FLUSH");

  @TempDir private Path folder;
  private String first;
  private String printed;

  private static String command(String... words) {
    StringBuilder text = new StringBuilder("*" + words.length + "\r\n");
    for (String word : words) {
      text.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
    }
    return text.toString();
  }

  private static String sealed(String... sections) {
    SectionSums sums = new SectionSums();
    StringBuilder text = new StringBuilder();
    for (String section : sections) {
      sums.add(section.getBytes(ISO_8859_1), section.length());
      text.append(section).append(new String(sums.seal(1), ISO_8859_1));
    }
    return text.toString();
  }

  @BeforeEach
  void writeFiles() throws IOException {
    Files.createDirectory(folder.resolve("appendonlydir"));
    first = sealed(OLD + "#OFF:1\r\n", "#TS:60\r\n" + FLUSHALL + "#OFF:2\r\n", NEW + "#OFF:3\r\n");
    write(FIRST, first);
    write(SECOND, sealed(LAST + "#OFF:4\r\n#PREV:" + first.length() + "\r\n"));
    write(
        "appendonlydir/a.manifest",
        "file a.1.incr.aof seq 1 type i\nfile a.2.incr.aof seq 2 type i\n");
    write("dump.rdb", "saved after the flush");
  }

  private void write(String name, String content) throws IOException {
    Files.writeString(folder.resolve(name), content, ISO_8859_1);
  }

  private Map<String, String> files() throws IOException {
    Map<String, String> all = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(folder)) {
      for (Path path : paths.filter(Files::isRegularFile).toList()) {
        all.put(folder.relativize(path).toString(), Files.readString(path, ISO_8859_1));
      }
    }
    return all;
  }

  private String withoutSums(String name) throws IOException {
    return files().get(name).replaceAll("#(CRC|PREV):.*\r\n", "");
  }

  private int run(String answer, String... options) {
    List<String> arguments = new ArrayList<>(List.of(options));
    arguments.add(folder.resolve("appendonlydir/a.manifest").toString());
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    int status =
        CheckAofMain.run(
            new PrintStream(out, true, ISO_8859_1),
            new ByteArrayInputStream(answer.getBytes(ISO_8859_1)),
            7,
            arguments.toArray(String[]::new));
    printed = out.toString(ISO_8859_1).replace(folder + "/", "");
    return status;
  }

  private String flushallId() {
    return "a.1.incr.aof:" + first.indexOf(FLUSHALL);
  }

  private void assertRefused(String reason, String answer, String... options) throws IOException {
    Map<String, String> before = files();
    assertThat(run(answer, options)).isOne();
    assertThat(printed).contains(reason);
    assertThat(files()).isEqualTo(before);
  }

  private void assertUndone(Map<String, String> before) throws IOException {
    assertThat(withoutSums(FIRST)).isEqualTo(OLD + "#OFF:1\r\n#TS:60\r\n" + NEW);
    assertThat(withoutSums(SECOND)).isEqualTo(LAST + "#CUT\r\n");
    assertThat(run("")).as(printed).isZero();
    Map<String, String> after = files();
    before.forEach(
        (name, content) ->
            assertThat(after).containsEntry(KEPT + name.replace("appendonlydir/", ""), content));
    assertThat(after).doesNotContainKey("dump.rdb").hasSize(2 * before.size() - 1);
  }

  @Test
  void listsEachFlushWithTheCommandsAfterIt() {
    assertThat(run("", "--list-flushes")).isZero();
    assertThat(printed.lines())
        .containsExactly(
            flushallId() + "  FLUSHALL at 1970-01-01T00:01:00Z, before 3 commands",
            "a.2.incr.aof:38  FLUSHDB of database 3, before 1 command",
            "a.2.incr.aof:80  FUNCTION FLUSH, before 0 commands");
  }

  @Test
  void dropsOneFlushAndThePositionsAfterIt() throws IOException {
    Map<String, String> before = files();
    assertThat(run("y\n", "--drop", flushallId())).as(printed).isZero();
    assertThat(printed).contains("keeps the 3 commands after it", "dump.rdb is moved there too");
    assertUndone(before);
  }

  @Test
  void aFlushInATransactionGoesAlone() throws IOException {
    assertThat(run("y\n", "--drop", "a.2.incr.aof:38")).as(printed).isZero();
    assertThat(files()).containsEntry(FIRST, first);
    assertThat(withoutSums(SECOND))
        .isEqualTo(LAST.replace(command("FLUSHDB", "ASYNC"), "") + "#CUT\r\n");
  }

  @Test
  void acceptsAnEditAndSaysWhereItIs() throws IOException {
    write(FIRST, first.replace(FLUSHALL, ""));
    Map<String, String> before = files();
    assertThat(run("y\n", "--accept-edit")).as(printed).isZero();
    int from = first.indexOf("#TS");
    assertThat(printed)
        .containsOnlyOnce("has changed between")
        .contains("offsets " + from + " and " + (from + 16), "with 4 commands");
    assertUndone(before);
  }

  @Test
  void aRefusalChangesNothing() throws IOException {
    assertRefused("Aborting", "n\n", "--drop", flushallId());
    assertRefused("Aborting", "", "--accept-edit");
    assertRefused("no flush with that id", "y\n", "--drop", "a.1.incr.aof:0");
    assertRefused("Usage", "y\n", "--drop");
    write(FIRST, first.replace("new", "nEw"));
    assertRefused("is damaged", "y\n", "--drop", flushallId());
    write(FIRST, first.replace("flushall\r\n", ""));
    assertRefused("no whole command at offset " + first.indexOf(FLUSHALL), "y\n", "--accept-edit");
    write(FIRST, first + command("MULTI"));
    assertRefused("has no EXEC", "y\n", "--accept-edit");
  }

  @Test
  void aRepairSaysWhatItWouldDiscardOfAnEditedFile() throws IOException {
    write(SECOND, sealed(FLUSHALL, NEW, NEW).replace(FLUSHALL, ""));
    assertRefused("discards at least 2 commands. If you have edited", "n\n", "--fix");
  }

  @Test
  void aCutToATimestampSetsTheLaterRdbFileAside() throws IOException {
    write(SECOND, NEW + "#TS:90\r\n" + FLUSHALL);
    assertThat(run("", "--truncate-to-timestamp", "80")).isZero();
    assertThat(files())
        .containsEntry(SECOND, NEW)
        .containsEntry(KEPT + "a.2.incr.aof.from-" + NEW.length(), "#TS:90\r\n" + FLUSHALL)
        .containsKey(KEPT + "dump.rdb")
        .doesNotContainKey("dump.rdb");
  }
}
