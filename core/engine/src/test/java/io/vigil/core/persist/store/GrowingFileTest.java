package io.vigil.core.persist.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.base.Latin1;
import io.vigil.core.env.FileContent;
import io.vigil.core.node.StrictDisk;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import org.junit.jupiter.api.Test;

class GrowingFileTest {
  private static final String PATH = "file";

  private final StrictDisk disk = new StrictDisk(Map.of());

  private static FileContent lines(String text) {
    return FileContent.of(Latin1.bytes(text));
  }

  private static Collection<String> read(String text) throws IOException {
    return GrowingFile.read(new StrictDisk(Map.of(PATH, text)), PATH);
  }

  /** 0.9.0 checks the whole file, and decodes what follows a line's first space. */
  @Test
  void additionsKeepTheChecksumOfTheWholeFile() throws IOException {
    GrowingFile file = GrowingFile.write(disk, PATH, lines("first\n"));
    for (int i = 0; i < 300; i++) {
      file = file.add(disk, lines(i + "\n"));
    }
    String[] parts = disk.afterPowerCut().get(PATH).split("\n", 2);
    assertThat(parts[0]).isEqualTo(StateFile.checksum(parts[1]));
    assertThat(parts[1]).contains("seal.");
    assertThat(parts[1].split("\n", -1))
        .filteredOn(line -> line.startsWith("seal"))
        .hasSize(300)
        .allMatch(line -> line.indexOf(' ') == line.length() - 1);
    assertThat(GrowingFile.read(disk, PATH)).hasSize(301).startsWith("first", "0").endsWith("299");
  }

  @Test
  void anInterruptedAdditionIsLeftOutAndDamageIsNot() throws IOException {
    GrowingFile file = GrowingFile.write(disk, PATH, lines("first\n")).add(disk, lines("one\n"));
    file.add(disk, lines("two\nthree\n"));
    String text = disk.text(PATH);
    for (int end = (int) file.bytes(); end < text.length(); end++) {
      assertThat(read(text.substring(0, end))).containsExactly("first", "one");
    }
    assertThat(read(text)).containsExactly("first", "one", "two", "three");
    assertThat(read(text.replace("two", "\0\0\0"))).containsExactly("first", "one");
    for (String word : new String[] {"first", "one"}) {
      assertThatThrownBy(() -> read(text.replace(word, "other"))).hasMessage("it is damaged");
    }
  }

  @Test
  void anAdditionRestoresAFileThatIsGoneOrReplaced() throws IOException {
    GrowingFile file = GrowingFile.write(disk, PATH, lines("first\n"));
    disk.delete(PATH);
    file = file.add(disk, lines("one\n"));
    GrowingFile.write(disk, PATH, lines("foreign\n"));
    file.add(disk, lines("two\n"));
    assertThat(GrowingFile.read(disk, PATH)).containsExactly("first", "one", "two");
  }
}
