package io.vigil.cli.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.rdb.RdbFormat;
import io.vigil.core.rdb.RdbWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The expected texts are those of redis-check-aof and redis-check-rdb 7.0.15, but for the copy. */
class CheckToolsTest {
  private static final String SET = "*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1\r\n1\r\n";
  private static final String MULTI = "*1\r\n$5\r\nMULTI\r\n";
  private static final long NOW_MS = 1_700_000_000_000L;
  private static final String KEPT =
      "The bytes that are cut off are kept in vigil-replaced-" + NOW_MS;

  @TempDir private Path folder;

  private String write(String name, String content) throws IOException {
    return Files.write(folder.resolve(name), content.getBytes(StandardCharsets.ISO_8859_1))
        .toString();
  }

  private String read(String name) throws IOException {
    return Files.readString(folder.resolve(name), StandardCharsets.ISO_8859_1);
  }

  /** Exit status, and what was printed, without the folder of the test. */
  private record Result(int status, String text) {}

  private Result check(String answer, String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    int status =
        CheckAofMain.run(
            new PrintStream(out, true, StandardCharsets.ISO_8859_1),
            new ByteArrayInputStream(answer.getBytes(StandardCharsets.ISO_8859_1)),
            NOW_MS,
            arguments);
    return new Result(status, out.toString(StandardCharsets.ISO_8859_1).replace(folder + "/", ""));
  }

  @Test
  void theVersionOptionsAreNotFileNames() {
    for (String option : new String[] {"-v", "--version"}) {
      assertThat(check("", option).status()).isZero();
      assertThat(check("", option).text()).startsWith("vigil-check-aof 0.");
    }
  }

  @Test
  void aWholeFileIsValid() throws IOException {
    assertThat(check("", write("a", SET + "#TS:5\r\n" + SET)))
        .isEqualTo(
            new Result(
                0,
                """
                Start checking Old-Style AOF
                AOF analyzed: filename=a, size=61, ok_up_to=61, ok_up_to_line=15, diff=0
                AOF a is valid
                """));
    assertThat(check("", write("a", "")))
        .hasToString("Result[status=0, text=Start checking Old-Style AOF\nAOF a is empty\n]");
  }

  @Test
  void whatIsNotWholeIsToldAndCutOffOnRequest() throws IOException {
    String path = write("a", SET + "*2\r\n$3\r\nge");
    String found =
        """
        Start checking Old-Style AOF
        0x              23: Expected to read 5 bytes, got 2 bytes
        AOF analyzed: filename=a, size=37, ok_up_to=27, ok_up_to_line=10, diff=10
        """;
    assertThat(check("", path))
        .isEqualTo(
            new Result(1, found + "AOF a is not valid. Use the --fix option to try fixing it.\n"));
    String question =
        found
            + "This will shrink the AOF a from 37 bytes, with 10 bytes, to 27 bytes\n"
            + "Continue? [y/N]: ";
    assertThat(check("n\n", "--fix", path)).isEqualTo(new Result(1, question + "Aborting...\n"));
    assertThat(read("a")).hasSize(37);
    assertThat(check("y\n", "--fix", path))
        .isEqualTo(new Result(0, question + KEPT + "\nSuccessfully truncated AOF a\n"));
    assertThat(read("vigil-replaced-" + NOW_MS + "/a.from-27")).isEqualTo("*2\r\n$3\r\nge");
    assertThat(read("a")).isEqualTo(SET);
  }

  @Test
  void saysWhatIsWrong() throws IOException {
    Map<String, String> problems =
        Map.of(
            "!!!",
            "AOF a format error",
            "*1\r\n+3\r\n",
            "0x              1f: Expected prefix '$', got: '+'",
            "*1\r\n$3\r\nabcde",
            "0x              23: Expected \\r\\n, got: 6465",
            "*x\r\n",
            "0x              1b: Expected \\r\\n, got: 780d",
            MULTI + MULTI,
            "0x              32: Unexpected MULTI in AOF a",
            MULTI + SET,
            "0x              42: Reached EOF before reading EXEC for MULTI",
            "*1\r\n$4\r\nexec\r\n",
            "0x              23: Unexpected EXEC in AOF a");
    for (var problem : problems.entrySet()) {
      Result result = check("", write("a", SET + problem.getKey()));
      assertThat(result.status).isEqualTo(1);
      assertThat(result.text).contains("\n" + problem.getValue() + "\n", "ok_up_to=27,");
    }
  }

  /** A server that loads the file sees the same. */
  @Test
  void anAnnotationEndsWithItsLine() throws IOException {
    String whole = SET + "#" + "x".repeat(5000) + "\r\n" + SET;
    assertThat(check("", write("a", whole)).text).endsWith("diff=0\nAOF a is valid\n");
    String path = write("a", whole + "#TS:17");
    assertThat(check("", path))
        .isEqualTo(
            new Result(
                1,
                """
                Start checking Old-Style AOF
                0x            13c1: Reached EOF before the end of the annotation
                AOF analyzed: filename=a, size=5063, ok_up_to=5057, ok_up_to_line=15, diff=6
                AOF a is not valid. Use the --fix option to try fixing it.
                """));
    assertThat(check("y\n", "--fix", path).status).isZero();
    assertThat(read("a")).isEqualTo(whole);
  }

  @Test
  void cutsToATimestamp() throws IOException {
    String first = "#TS:5\r\n" + SET;
    String path = write("a", first + "#TS:7\r\n" + SET);
    assertThat(check("", "--truncate-to-timestamp", "4", path))
        .hasToString(
            "Result[status=1, text=Start checking Old-Style AOF\n"
                + "AOF a has nothing before timestamp 4, aborting...\n]");
    assertThat(check("", "--truncate-to-timestamp", "7", path).text)
        .endsWith("Truncate nothing in AOF a to timestamp 7\nAOF a is valid\n");
    assertThat(check("", "--truncate-to-timestamp", "6", path).text)
        .endsWith("Successfully truncated AOF a to timestamp 6\n");
    assertThat(read("a")).isEqualTo(first);
  }

  @Test
  void ofAManifestOnlyTheLastFileIsCut() throws IOException {
    write("b", SET + MULTI);
    write("i", SET);
    String manifest = write("m", "file b seq 1 type b\nfile i seq 1 type i\n");
    Result result = check("y\n", "--fix", manifest);
    assertThat(result.status).isEqualTo(1);
    assertThat(result.text).endsWith("Failed to truncate AOF b because it is not the last file\n");
    write("b", SET);
    write("i", SET + MULTI);
    assertThat(check("y\n", "--fix", manifest))
        .isEqualTo(
            new Result(
                0,
                """
                Start checking Multi Part AOF
                Start to check BASE AOF (RESP format).
                AOF analyzed: filename=b, size=27, ok_up_to=27, ok_up_to_line=8, diff=0
                BASE AOF b is valid
                Start to check INCR files.
                0x              23: Reached EOF before reading EXEC for MULTI
                AOF analyzed: filename=i, size=42, ok_up_to=27, ok_up_to_line=11, diff=15
                This will shrink the AOF i from 42 bytes, with 15 bytes, to 27 bytes
                Continue? [y/N]: %s
                Successfully truncated AOF i
                All AOF files and manifest are valid
                """
                    .formatted(KEPT)));
  }

  private static String dataFile() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    RdbWriter writer = new RdbWriter(out::write, true, true, RdbFormat.WRITTEN_VERSION);
    writer.begin(Map.of("redis-ver", "7.0.15"));
    writer.database(3, 1, 1);
    RdbEncoder encoder = writer.entry();
    encoder.metadata(NOW_MS - 1, -1, -1);
    encoder.octet(RdbFormat.TYPE_STRING);
    encoder.string("a");
    encoder.string("some text");
    writer.entryDone();
    writer.finish();
    return out.toString(StandardCharsets.ISO_8859_1);
  }

  @Test
  void aDataFileMayStandBeforeTheCommands() throws IOException {
    String data = dataFile();
    assertThat(check("", write("a", data + SET)))
        .isEqualTo(
            new Result(
                0,
                """
                Start checking Old-Style AOF
                [offset 0] Checking RDB file a
                [offset 27] AUX FIELD redis-ver = '7.0.15'
                [offset 29] Selecting DB ID 3
                [offset 63] Checksum OK
                [offset 63] \\o/ RDB looks OK! \\o/
                [info] 1 keys read
                [info] 1 expires
                [info] 1 already expired
                RDB preamble is OK, proceeding with AOF tail...
                AOF analyzed: filename=a, size=90, ok_up_to=90, ok_up_to_line=8, diff=0
                AOF a is valid
                """));
    assertThat(check("", write("a", data.replace("some", "same") + SET)).text)
        .contains("--- RDB ERROR DETECTED ---\n[offset 55] Wrong RDB checksum")
        .endsWith("RDB preamble of AOF file is not sane, aborting.\n");
  }

  @Test
  void theArgumentsAreThoseOfTheStockTools() {
    assertThat(check("").text)
        .isEqualTo(
            "Usage: vigil-check-aof [--fix|--truncate-to-timestamp $timestamp]"
                + " <file.manifest|file.aof>\n"
                + "       vigil-check-aof --list-flushes|--drop $id|--accept-edit"
                + " <file.manifest>\n");
    assertThat(check("", "--fix").text)
        .isEqualTo("Cannot open file --fix: No such file or directory\n");
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    PrintStream print = new PrintStream(err, true, StandardCharsets.UTF_8);
    assertThat(CheckRdbMain.run(print, print, NOW_MS)).isEqualTo(1);
    assertThat(err)
        .hasToString(
            "Usage: vigil-check-rdb <rdb-file-name>\n       vigil-check-rdb "
                + RdbExport.USAGE
                + "\n");
  }
}
