package io.vigil.cli.check;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RdbExportTest {
  private static final String SLOT_IMPORT = "\363\3job\1\5\7";
  private static final String LIBRARY = "\365\14#!lua name=l";
  private static final String HASH = "\26\1h\1\1f\1v\0\0\0\0\0\7\0\0";
  private static final String FILE =
      "VALKEY080" + SLOT_IMPORT + LIBRARY + HASH + "\377" + "\0".repeat(8);

  @TempDir Path directory;
  private final ByteArrayOutputStream messages = new ByteArrayOutputStream();

  private int export(String content, String options) throws IOException {
    List<String> arguments = new ArrayList<>(List.of(options.split(" ")));
    arguments.add(Files.writeString(directory.resolve("in"), content, ISO_8859_1).toString());
    arguments.add(directory.resolve("out").toString());
    PrintStream out = new PrintStream(messages, true, ISO_8859_1);
    return RdbExport.run(out, out, arguments);
  }

  @Test
  void unsupportedDataIsNamedAndDroppedOnlyOnRequest() throws IOException {
    assertThat(export(FILE, "--target redis-6.2")).isEqualTo(1);
    assertThat(messages.toString(ISO_8859_1))
        .contains("field TTLs of the hash 'h' in database 0", "library '#!lua name=l'");
    assertThat(directory.toFile().list()).containsExactly("in");
    assertThat(export(FILE, "--target redis-6.2 --drop-unsupported")).isZero();
    assertThat(directory.resolve("out"))
        .content(ISO_8859_1)
        .startsWith("REDIS0009\4\1h\1\1f\1v\377");
  }

  @Test
  void badInputLeavesNoFile() throws IOException {
    assertThat(export(FILE, "--target redis-5")).isEqualTo(1);
    assertThat(export(FILE.substring(0, 35), "--target valkey-9")).isEqualTo(1);
    assertThat(export(FILE + "*1\r\n", "--target valkey-9")).isEqualTo(1);
    assertThat(directory.toFile().list()).containsExactly("in");
  }

  @Test
  void anExistingFileIsNotOverwritten() throws IOException {
    assertThat(export(FILE, "--target valkey-9")).isZero();
    assertThat(export(FILE, "--target redis-8.8")).isEqualTo(1);
    assertThat(directory.resolve("out"))
        .content(ISO_8859_1)
        .startsWith("VALKEY080" + LIBRARY + HASH);
  }

  @Test
  void aFileFromAnUnfinishedRestoreIsNeitherConvertedNorSound() throws IOException {
    String field = "\372\27vigil-shared:import:run\42id=restore-1,phase=copying,fence=0";
    assertThat(export(FILE.replace("VALKEY080", "VALKEY080" + field), "--target valkey-9")).isOne();
    assertThat(directory.toFile().list()).containsExactly("in");
    PrintStream out = new PrintStream(messages, true, ISO_8859_1);
    assertThat(CheckRdbMain.run(out, out, 0, directory.resolve("in").toString())).isOne();
    assertThat(messages.toString(ISO_8859_1))
        .containsSubsequence("unfinished restore", "Checking", "unfinished restore")
        .doesNotContain("looks OK");
  }
}
