package io.vigil.transport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigFilesTest {
  @TempDir Path folder;
  private final SystemDisk disk = new SystemDisk(new SystemHost(_ -> {}));
  private Path file;

  @BeforeEach
  void createFile() throws IOException {
    file = Files.writeString(folder.resolve("conf"), "old text\n");
  }

  private void replace(Path path) throws IOException {
    disk.replace(path.toString(), path + ".new", "new\n".getBytes(ISO_8859_1));
    assertThat(file).hasContent("new\n");
  }

  @Test
  void keepsTheMode() throws IOException {
    for (String mode : List.of("rw-------", "rw-rw-rw-", "r--r-----")) {
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
      replace(file);
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
          .isEqualTo(mode);
    }
    assertThat(disk.list(folder.toString())).containsExactly("conf");
  }

  @Test
  void keepsTheOwner() throws IOException {
    assumeTrue(Files.getOwner(file).getName().equals("root"), "only root can give a file away");
    Files.setAttribute(file, "unix:uid", 1234);
    Files.setAttribute(file, "unix:gid", 5678);
    replace(file);
    assertThat(Files.readAttributes(file, "unix:uid,gid"))
        .containsEntry("uid", 1234)
        .containsEntry("gid", 5678);
  }

  @Test
  void keepsSymbolicLinksEvenIfTheyDangle() throws IOException {
    Path link = Files.createDirectory(folder.resolve("etc")).resolve("link");
    Files.createSymbolicLink(link, Path.of("../conf"));
    replace(link);
    Files.delete(file);
    replace(link);
    assertThat(link).isSymbolicLink();
  }

  @Test
  void keepsHardLinks() throws IOException {
    replace(Files.createLink(folder.resolve("other"), file));
  }

  @Test
  void readsAnInterruptedSave() throws IOException {
    Files.writeString(
        file, "ned text\n\n#vigil-save-in-progress\n\n#vigil-save d76252ef bmV3Cg==\n");
    assertThat(disk.readText(file.toString())).isEqualTo("new\n");
  }
}
