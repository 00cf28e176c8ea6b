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
    assertThat(parts[1]).contains("\npadding \n");
    assertThat(GrowingFile.read(disk, PATH)).hasSize(301).startsWith("first", "0").endsWith("299");
  }

  @Test
  void anInterruptedAdditionIsLeftOutAndDamageIsNot() throws IOException {
    GrowingFile file = GrowingFile.write(disk, PATH, lines("first\n")).add(disk, lines("one\n"));
    String before = disk.text(PATH);
    file.add(disk, lines("two\nthree\n"));
    String text = disk.text(PATH);
    for (int end = before.length(); end <= text.length(); end++) {
      assertThat(read(before + text.substring(before.length(), end)))
          .containsExactly("first", "one");
    }
    assertThat(read(text)).containsExactly("first", "one", "two", "three");
    for (int end = 0; end < text.length(); end++) {
      String cut = text.substring(0, end);
      assertThatThrownBy(() -> read(cut)).hasMessage("it is damaged");
    }
    for (String word : new String[] {"first", "one", "three"}) {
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
