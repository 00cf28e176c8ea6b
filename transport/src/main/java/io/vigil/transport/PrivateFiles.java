package io.vigil.transport;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Creates files that only their owner can read, whatever the umask. A file that exists keeps its
 * mode, which may be an operator's choice.
 */
public final class PrivateFiles {
  private PrivateFiles() {}

  /** As {@link FileChannel#open}. */
  public static FileChannel open(Path file, OpenOption... options) throws IOException {
    return FileChannel.open(file, Set.of(options), mode(file, "rw-------"));
  }

  /** Returns {@code file}, for code that would create it with the default mode. */
  public static Path createIfMissing(Path file) throws IOException {
    if (!Files.exists(file)) {
      open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE).close();
    }
    return file;
  }

  static Path createDirectory(Path directory) throws IOException {
    return Files.createDirectory(directory, mode(directory, "rwx------"));
  }

  /** Renames a file atomically. It takes the mode and group of a file that it replaces. */
  public static void rename(Path from, Path to) throws IOException {
    if (isPosix(to) && Files.isRegularFile(to)) {
      inheritMode(from, to);
    }
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  private static void inheritMode(Path file, Path replaced) throws IOException {
    PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
    PosixFileAttributes own = view.readAttributes();
    try {
      PosixFileAttributes old = Files.readAttributes(replaced, PosixFileAttributes.class);
      if (!old.permissions().equals(own.permissions())) {
        if (!old.group().equals(own.group())) {
          view.setGroup(old.group());
        }
        view.setPermissions(old.permissions());
      }
    } catch (FileSystemException ignored) {
      // The old file is gone, or its group is not ours. The new one stays private, and is saved.
    }
  }

  private static FileAttribute<?>[] mode(Path path, String permissions) {
    return isPosix(path)
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
        }
        : new FileAttribute<?>[0];
  }

  private static boolean isPosix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }
}
