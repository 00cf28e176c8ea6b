package io.vigil.backup.importer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.rdb.VersionCheck;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExportedFileTest {
  private static final String KEY_AND_END = "\0\1k\1v\377" + "\0".repeat(8);
  private static final String RDB = "REDIS0015" + KEY_AND_END;

  @TempDir Path folder;
  private Set<String> omissions;

  private long keysIn(String name, String content) throws IOException {
    Path file = folder.resolve(name);
    try (OutputStream plain = Files.newOutputStream(file);
        OutputStream out = name.endsWith(".gz") ? new GZIPOutputStream(plain) : plain) {
      out.write(content.getBytes(ISO_8859_1));
    }
    try (Source source = new Source.Exports(List.of(file), folder);
        Images images = new Images(VersionCheck.STRICT)) {
      source.read(images);
      PrintStream out = new PrintStream(OutputStream.nullOutputStream(), false, UTF_8);
      Inventory inventory = new Inventory(source, images, new Report(out, false));
      omissions = inventory.omissions;
      return inventory.keys;
    }
  }

  @Test
  void aMarkPaddingAndGzipAreAccepted() throws IOException {
    for (String tail :
        List.of("", "\0", "\0".repeat(200_000), "a1".repeat(20), "a1".repeat(20) + "\0")) {
      assertThat(keysIn("dump.rdb", RDB + tail)).isOne();
      assertThat(keysIn("dump.rdb.gz", RDB + tail)).isOne();
    }
  }

  @Test
  void dataAfterTheEndAreRefused() {
    for (String tail :
        List.of("*1\r\n$8\r\nFLUSHALL\r\n", "\0".repeat(512) + RDB, "a1".repeat(20) + RDB)) {
      assertThatThrownBy(() -> keysIn("dump.rdb", RDB + tail))
          .hasMessageContaining("goes on after");
    }
  }

  @Test
  void theBaseOfAnAofIsRefusedOnlyIfWritesFollowIt() throws IOException {
    assertThat(keysIn("renamed.rdb", "REDIS0010\372\10aof-base\300\1" + KEY_AND_END)).isOne();
    assertThat(omissions).singleElement().asString().contains("base file of an AOF");
    Path increment = folder.resolve("appendonly.aof.2.incr.aof");
    String noWrites = "#TS:1\r\n*2\r\n$6\r\nSELECT\r\n$1\r\n0\r\n";
    Files.writeString(increment, noWrites);
    assertThat(keysIn("appendonly.aof.2.base.rdb", "REDIS0010\372\10aof-base\300\1" + KEY_AND_END))
        .isOne();
    assertThat(omissions).isEmpty();
    Files.writeString(increment, noWrites + "*2\r\n$3\r\nDEL\r\n$1\r\nk\r\n");
    assertThatThrownBy(() -> keysIn("appendonly.aof.2.base.rdb", RDB))
        .hasMessageContaining("incomplete");
  }
}
