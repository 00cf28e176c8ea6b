package io.vigil.backup.restore;

import io.vigil.core.shared.SharedValues;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;

/** The directory from which a new server starts with a dataset. */
public final class DataDirectory {
  private DataDirectory() {}

  /** Throws if a server has stored anything in the directory of this RDB file. */
  public static void requireUnused(Path rdb) throws IOException {
    Path directory = rdb.getParent();
    if (!Files.exists(directory)) {
      return;
    }
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.sorted().toList()) {
        if (file.equals(rdb)
            || file.getFileName()
                .toString()
                .matches(".*\\.(rdb|aof)(\\..*)?|nodes\\.conf|appendonlydir")) {
          throw new IOException(file + " exists: --dir needs a directory that no server has used");
        }
      }
    }
  }

  public static void write(Dataset dataset, SharedValues shared, Path file, Progress progress)
      throws IOException {
    Files.createDirectories(file.getParent());
    requireUnused(file);
    Path directory = file.getParent();
    RdbFile.write(dataset, shared, file, progress);
    if (Files.getOwner(file).getName().equals("root")) {
      Files.setOwner(file, Files.getOwner(directory)); // The server may run as another user.
    }
    try (FileChannel entries = FileChannel.open(directory, StandardOpenOption.READ)) {
      entries.force(true);
    }
  }
}
