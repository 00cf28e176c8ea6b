package io.vigil.core.persist.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.config.Settings;
import io.vigil.core.env.FileKeeper.Protection;
import io.vigil.core.node.StorageTester;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.StringJoiner;
import org.junit.jupiter.api.Test;

/**
 * Generates the table of state files in {@code docs/reference/files.md}, and keeps its
 * descriptions.
 */
class FilesPageTest {
  private static final Path PAGE = Path.of("../../docs/reference/files.md");
  private static final String HEAD = "| File | What it records |\n|---|---|\n";

  @Test
  void thePageIsCurrent() throws IOException {
    Settings settings = StorageTester.started("").persistence.settings();
    String page = Files.readString(PAGE);
    int start = page.indexOf(HEAD) + HEAD.length();
    StringBuilder wanted = new StringBuilder(page.substring(0, start));
    StringJoiner editable = new StringJoiner(" and ", "It also undoes edits, except in ", ".");
    for (Sidecar file : Sidecar.values()) {
      String name = "`" + file.path(settings).replace("6379", "PORT") + "`";
      String cell = "| " + name + " |";
      wanted.append(
          page.lines().filter(line -> line.startsWith(cell)).findAny().orElse(cell + " |"));
      wanted.append('\n');
      if (file.protection != Protection.EXACT) {
        editable.add(name);
      }
    }
    wanted.append(page.substring(page.indexOf("\n\n", start) + 1));
    if ("yes".equals(System.getenv("VIGIL_WRITE_PAGES"))) {
      Files.writeString(PAGE, wanted);
    }
    assertThat(Files.readString(PAGE))
        .as("docs/reference/files.md; to write it: VIGIL_WRITE_PAGES=yes dev/quick test FilesPage")
        .isEqualTo(wanted.toString())
        .as("the files whose edits are kept")
        .contains(editable.toString())
        .as("a file without a description")
        .doesNotContain("| |");
  }
}
