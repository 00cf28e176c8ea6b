package io.vigil.cli.check;

import io.vigil.core.env.FileKeeper;
import io.vigil.core.persist.aof.AofFiles;
import io.vigil.core.persist.aof.AofRecord;
import io.vigil.transport.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;

/** A new directory in which a repair keeps what it takes away, as a server would name it. */
final class KeptFiles {
  private final Path directory;

  KeptFiles(Path dataDirectory, long nowMs) {
    long time = nowMs;
    while (Files.exists(dataDirectory.resolve(FileKeeper.REPLACED + time))) {
      time++;
    }
    directory = dataDirectory.resolve(FileKeeper.REPLACED + time);
  }

  /** The directory of the server that has written those files. */
  static Path dataDirectory(AofFiles files) {
    Path own = Path.of(files.directory()).toAbsolutePath().normalize();
    return own.getParent() == null ? own : own.getParent();
  }

  /** The RDB file of that server, or null if it has none. */
  static Path rdbFile(AofFiles files) throws IOException {
    String recorded = files.readRecord().owner();
    String owner = recorded.isEmpty() ? AofRecord.ownerFor("dump.rdb") : recorded;
    try (Stream<Path> all = Files.list(dataDirectory(files))) {
      return all.filter(each -> AofRecord.ownerFor(each.getFileName().toString()).equals(owner))
          .findFirst()
          .orElse(null);
    }
  }

  Path directory() {
    return directory;
  }

  void copy(Path file) throws IOException {
    copy(file, 0, file.getFileName().toString());
  }

  /** Copies the file's end, under a name that cannot be taken for the whole. */
  void copyTail(Path file, long from) throws IOException {
    copy(file, from, file.getFileName() + ".from-" + from);
  }

  private void copy(Path file, long from, String name) throws IOException {
    Path target = Files.createDirectories(directory).resolve(name);
    try (InputStream in = Files.newInputStream(file);
        FileChannel out =
            PrivateFiles.open(target, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      in.skipNBytes(from);
      in.transferTo(Channels.newOutputStream(out));
      out.force(true);
    }
    inheritOwner(target, file);
    sync();
  }

  void move(Path file) throws IOException {
    Files.move(file, Files.createDirectories(directory).resolve(file.getFileName()));
    sync();
  }

  private void sync() throws IOException {
    AofCheck.disk().syncDirectory(directory.toString());
    AofCheck.disk().syncDirectory(directory.getParent().toString());
  }

  /** The server must be able to use a file that root has written for it. */
  static void inheritOwner(Path file, Path original) throws IOException {
    boolean isRoot = Files.getOwner(file).getName().equals("root");
    if (isRoot && !Files.getOwner(file).equals(Files.getOwner(original))) {
      Files.setOwner(file, Files.getOwner(original));
    }
  }
}
