package io.vigil.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryStoreTest extends StoreContract {
  @TempDir Path parent;
  private Path root;

  @Override
  Store open() throws IOException {
    root = parent.resolve("archive");
    return Stores.open(root.toString());
  }

  private static String mode(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  @Test
  void onlyTheOwnerCanReadTheFiles() throws IOException {
    store.put("a/b", bytes("secret"));
    assertThat(mode(root)).isEqualTo("rwx------");
    assertThat(mode(root.resolve("a"))).isEqualTo("rwx------");
    assertThat(mode(root.resolve("a/b"))).isEqualTo("rw-------");
  }

  @Test
  void readingCreatesNothing() throws IOException {
    store.list("");
    assertThat(root).doesNotExist();
  }

  @Test
  void partialFilesAreNotListedAndAbandonedOnesAreRemoved() throws IOException {
    Files.createDirectory(root);
    Path abandoned = Files.createFile(root.resolve(".partial-1"));
    Files.setLastModifiedTime(abandoned, FileTime.fromMillis(0));
    Path inProgress = Files.createFile(root.resolve(".partial-2"));
    assertThat(store.list("")).isEmpty();

    store.putIfAbsent("a/b/c", bytes("x"));
    store.delete("a/b/c");
    try (var files = Files.list(root)) {
      assertThat(files).containsExactly(inProgress);
    }
  }

  @Test
  void aDirectoryThatDisappearsIsAFailureUntilItReturns() throws IOException {
    store.put("a", bytes("1"));
    Path away = Files.move(root, parent.resolve("away"));

    assertThatIOException().isThrownBy(() -> store.put("b", bytes("2")));
    assertThatIOException().isThrownBy(() -> store.list("")).withMessageEndingWith("disappeared");
    assertThatIOException().isThrownBy(() -> store.get("a")).withMessageEndingWith("disappeared");

    Files.move(away, root);
    store.put("b", bytes("2"));
    assertThat(store.list("")).hasSize(2);
  }
}
