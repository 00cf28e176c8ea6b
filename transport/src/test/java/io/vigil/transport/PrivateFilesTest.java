package io.vigil.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrivateFilesTest {
  private static final byte[] CONTENT = {'x', '\n'};

  @TempDir Path directory;
  private final SystemDisk disk = new SystemDisk(new SystemHost(code -> {}));

  private String path(String name) {
    return directory.resolve(name).toString();
  }

  private String mode(String name) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve(name)));
  }

  @Test
  void whatANodeCreatesIsPrivate() throws IOException {
    disk.create(path("created")).close();
    disk.append(path("appended")).close();
    disk.overwrite(path("overwritten")).close();
    disk.replace(path("replaced"), path("tmp"), CONTENT);
    disk.replacePrivate(path("state"), path("tmp"), CONTENT);
    disk.lock(path("locked"));
    disk.close();
    PrivateFiles.createIfMissing(directory.resolve("log"));

    assertThat(disk.list(path("."))).hasSize(7);
    for (String name : disk.list(path("."))) {
      assertThat(mode(name)).as(name).isEqualTo("rw-------");
    }
    disk.createDirectory(path("aof"));
    assertThat(mode("aof")).isEqualTo("rwx------");
  }

  @Test
  void aReplacedFileKeepsItsMode() throws IOException {
    Path file = Files.createFile(directory.resolve("file"));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));

    disk.create(path("tmp")).close();
    disk.rename(path("tmp"), path("file"));
    disk.replace(path("file"), path("tmp"), CONTENT);
    disk.replacePrivate(path("file"), path("tmp"), CONTENT);
    disk.create(path("file")).close();

    assertThat(mode("file")).isEqualTo("rw-r-----");
  }
}
