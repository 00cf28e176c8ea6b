package io.vigil.backup.store;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.vigil.transport.SystemErrors;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * Objects as files that only their owner can read. A file is written and fsynced under a hidden
 * name in the root, and then moved into place.
 */
final class DirectoryStore implements Store {
  private static final String PARTIAL = ".partial-";

  /** A partial file this old was left by a crash. */
  private static final Duration ABANDONED_AFTER = Duration.ofHours(1);

  private final Path root;

  /** Once the root has existed, its absence is a failure, such as a lost mount. */
  private volatile boolean rootSeen;

  private boolean preparedForWrites;

  DirectoryStore(Path root) {
    this.root = root.toAbsolutePath();
  }

  @Override
  public void put(String name, byte[] content) throws IOException {
    // Without ATOMIC_MOVE this is still a rename, but refuses a taken name.
    write(name, content, (partial, file) -> Files.move(partial, file));
  }

  @Override
  public boolean putIfAbsent(String name, byte[] content) throws IOException {
    write(name, content, DirectoryStore::linkIfAbsent);
    try (InputStream stored = get(name)) {
      return Arrays.equals(stored.readNBytes(content.length + 1), content);
    }
  }

  private static void linkIfAbsent(Path partial, Path file) throws IOException {
    try {
      Files.createLink(file, partial);
    } catch (FileSystemException | UnsupportedOperationException e) {
      // Either the name is taken, or the file system has no hard links.
      if (!Files.exists(file)) {
        Files.move(partial, file);
      }
    }
  }

  private interface Placement {
    void place(Path partial, Path file) throws IOException;
  }

  private void write(String name, byte[] content, Placement placement) throws IOException {
    Path file = root.resolve(ObjectNames.check(name));
    try {
      prepareForWrites();
      Path partial = Files.createTempFile(root, PARTIAL, "");
      try {
        try (FileChannel channel = FileChannel.open(partial, WRITE)) {
          Channels.newOutputStream(channel).write(content);
          channel.force(true);
        }
        // Excludes delete(), which removes empty folders.
        synchronized (this) {
          createFolder(file.getParent());
          placement.place(partial, file);
        }
        fsync(file.getParent());
      } finally {
        Files.deleteIfExists(partial);
      }
    } catch (IOException e) {
      throw failure("write", file, e);
    }
  }

  private synchronized void prepareForWrites() throws IOException {
    if (preparedForWrites) {
      return;
    }
    if (!rootSeen) {
      createFolder(root);
      rootSeen = true;
    }
    Instant limit = Instant.now().minus(ABANDONED_AFTER);
    for (Path file : children(root)) {
      if (file.getFileName().toString().startsWith(PARTIAL)) {
        BasicFileAttributes attributes = attributesOrNull(file);
        if (attributes != null && attributes.lastModifiedTime().toInstant().isBefore(limit)) {
          Files.deleteIfExists(file);
        }
      }
    }
    preparedForWrites = true;
  }

  private static void createFolder(Path folder) throws IOException {
    if (Files.isDirectory(folder)) {
      return;
    }
    createFolder(folder.getParent());
    try {
      Files.createDirectory(
          folder,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    } catch (FileAlreadyExistsException e) {
      if (!Files.isDirectory(folder)) {
        throw new FileSystemException(folder.toString(), null, "Not a directory");
      }
    }
    fsync(folder.getParent());
  }

  private static void fsync(Path folder) throws IOException {
    try (FileChannel channel = FileChannel.open(folder, READ)) {
      channel.force(true);
    }
  }

  @Override
  public InputStream get(String name) throws IOException {
    Path file = root.resolve(ObjectNames.check(name));
    try {
      InputStream content = Files.newInputStream(file);
      rootSeen = true;
      return content;
    } catch (NoSuchFileException e) {
      requireRootIfSeen();
      throw new NoSuchObjectException(this, name);
    } catch (IOException e) {
      throw failure("read", file, e);
    }
  }

  @Override
  public List<Entry> list(String prefix) throws IOException {
    Path folder = root.resolve(ObjectNames.checkPrefix(prefix) + "x").getParent();
    List<Entry> entries = new ArrayList<>();
    try {
      collect(folder, prefix, entries);
    } catch (IOException e) {
      throw failure("list", folder, e);
    }
    requireRootIfSeen();
    entries.sort(Comparator.comparing(Entry::name));
    return entries;
  }

  private void collect(Path folder, String prefix, List<Entry> entries) throws IOException {
    for (Path child : children(folder)) {
      String name = root.relativize(child).toString();
      boolean wanted = name.startsWith(prefix) && ObjectNames.isValid(name);
      BasicFileAttributes attributes = wanted ? attributesOrNull(child) : null;
      if (attributes == null) {
        continue;
      }
      if (attributes.isDirectory()) {
        collect(child, prefix, entries);
      } else {
        entries.add(new Entry(name, attributes.size()));
      }
    }
  }

  /** A folder's files; none if it does not exist. */
  private static List<Path> children(Path folder) throws IOException {
    List<Path> children = new ArrayList<>();
    try (DirectoryStream<Path> stream = Files.newDirectoryStream(folder)) {
      stream.forEach(children::add);
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
    return children;
  }

  /** Null if the file has been deleted since it was listed. */
  private static BasicFileAttributes attributesOrNull(Path file) throws IOException {
    try {
      return Files.readAttributes(file, BasicFileAttributes.class);
    } catch (NoSuchFileException e) {
      return null;
    }
  }

  @Override
  public synchronized void delete(String name) throws IOException {
    Path file = root.resolve(ObjectNames.check(name));
    requireRootIfSeen();
    try {
      if (Files.deleteIfExists(file)) {
        // Deletions must survive a crash in the order in which they were made.
        fsync(removeEmptyFolders(file.getParent()));
      }
    } catch (IOException e) {
      throw new RefusedException(failure("delete", file, e).getMessage(), e);
    }
  }

  /** Removes a folder and its parents while they are empty; returns the first that stays. */
  private Path removeEmptyFolders(Path folder) throws IOException {
    if (folder.equals(root) || Files.isSymbolicLink(folder)) {
      return folder;
    }
    try {
      Files.deleteIfExists(folder);
    } catch (DirectoryNotEmptyException e) {
      return folder;
    }
    return removeEmptyFolders(folder.getParent());
  }

  private void requireRootIfSeen() throws IOException {
    if (Files.isDirectory(root)) {
      rootSeen = true;
    } else if (rootSeen) {
      throw new IOException("the directory " + root + " has disappeared");
    }
  }

  private static IOException failure(String action, Path file, IOException cause) {
    return new IOException(
        "cannot " + action + " " + file + ": " + SystemErrors.reason(cause), cause);
  }

  @Override
  public void close() {}

  @Override
  public String toString() {
    return root.toString();
  }
}
