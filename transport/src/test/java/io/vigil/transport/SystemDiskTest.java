package io.vigil.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.base.Rng;
import io.vigil.core.env.Disk.DiskFile;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SystemDiskTest {
  @TempDir Path folder;
  private final SystemHost host = new SystemHost(_ -> {});
  private final SystemDisk disk = new SystemDisk(host);

  @BeforeEach
  void enterFolder() throws IOException {
    host.changeDirectory(folder.toString());
  }

  @Test
  void relativePathsFollowTheWorkingDirectory() throws IOException {
    Files.createDirectories(folder.resolve("a/b"));
    host.changeDirectory("a");
    host.changeDirectory("./b");
    try (DiskFile file = disk.create("x")) {
      file.write("hello".getBytes(), 0, 5);
    }
    assertThat(folder.resolve("a/b/x")).hasContent("hello");
    assertThat(disk.exists("../b/x")).isTrue();
  }

  @Test
  void writesAndReadsMoreThanOneBuffer() throws IOException {
    byte[] content = new byte[1_000_003];
    Rng random = new Rng(7);
    for (int i = 0; i < content.length; i++) {
      content[i] = (byte) random.nextInt(256);
    }
    try (DiskFile file = disk.create("big")) {
      file.write(content, 0, content.length);
      file.sync();
      assertThat(file.size()).isEqualTo(content.length);
    }
    try (DiskFile file = disk.open("big")) {
      byte[] back = new byte[content.length];
      int at = 0;
      for (int n = file.read(back, 0, back.length); n > 0; ) {
        at += n;
        n = at < back.length ? file.read(back, at, back.length - at) : 0;
      }
      assertThat(back).isEqualTo(content);
      assertThat(file.read(back, 0, 1)).isEqualTo(-1);
    }
  }

  @Test
  void overwritesInPlace() throws IOException {
    try (DiskFile file = disk.create("mark")) {
      file.writeAt(0, "first".getBytes(), 5);
      file.writeAt(1, "ea-".getBytes(), 2);
    }
    assertThat(folder.resolve("mark")).hasContent("feast");
  }

  @Test
  void appendsTruncatesRenamesAndDeletes() throws IOException {
    try (DiskFile file = disk.append("log")) {
      file.write("one".getBytes(), 0, 3);
    }
    try (DiskFile file = disk.append("log")) {
      file.write("two".getBytes(), 0, 3);
      file.truncate(4);
    }
    disk.rename("log", "renamed");
    disk.syncDirectory(".");
    assertThat(disk.list(".")).containsExactly("renamed");
    assertThat(folder.resolve("renamed")).hasContent("onet");
    disk.delete("renamed");
    disk.delete("renamed");
    assertThat(disk.exists("renamed")).isFalse();
  }

  @Test
  void theEndClosesFilesAndLetsGoOfLocks() throws IOException {
    SystemDisk next = new SystemDisk(host);
    disk.lock("lock");
    DiskFile file = disk.create("file");
    assertThatThrownBy(() -> next.lock("lock"))
        .hasMessage("locked by another node of this process");
    disk.close();
    next.lock("lock");
    next.close();
    assertThatThrownBy(() -> file.write(new byte[1], 0, 1)).isInstanceOf(IOException.class);
  }

  @Test
  void errorsHaveTheSystemsOwnWordsAndTheFile() throws IOException {
    Path real = folder.toRealPath();
    assertThatThrownBy(() -> disk.open("missing"))
        .isInstanceOf(IOException.class)
        .hasMessage("No such file or directory (%s/missing)", real);
    Files.createFile(folder.resolve("file"));
    assertThatThrownBy(() -> disk.create("file/below"))
        .hasMessage("Not a directory (%s/file/below)", real);
    assertThatThrownBy(() -> disk.create("missing/below"))
        .hasMessage("No such file or directory (%s/missing/below)", real);
    assertThatThrownBy(() -> host.changeDirectory("missing"))
        .hasMessage("No such file or directory");
    assertThatThrownBy(() -> host.changeDirectory("file")).hasMessage("Not a directory");
  }

  @Test
  void aDenialNamesTheOwnerAndTheUser() throws IOException {
    String owner = Files.getOwner(folder).getName();
    Path file = folder.resolve("new/file");
    assertThat(SystemErrors.reason(new AccessDeniedException(file.toString())))
        .startsWith(
            "Permission denied (" + file + ": the directory " + folder + " belongs to " + owner)
        .endsWith("this process runs as " + owner + ")");
  }
}
