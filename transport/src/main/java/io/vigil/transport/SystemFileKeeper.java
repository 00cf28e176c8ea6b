package io.vigil.transport;

import io.vigil.core.base.Latin1;
import io.vigil.core.env.FileContent;
import io.vigil.core.env.FileKeeper;
import io.vigil.core.env.FileStatus;
import io.vigil.core.env.Offload.FileJob;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Sees all of a node's own changes to its state files, so any other change is a foreign one. A
 * file's monitor orders its repair with the owner's writes: an old vote never replaces a new one.
 */
final class SystemFileKeeper implements FileKeeper {
  /** Nodes that share a directory would otherwise overwrite each other's file forever. */
  private static final int MAX_REVERTS = 3;

  private static final int LARGE_BYTES = 128 * 1024;

  private static final String GONE = "deleted or moved";

  private final SystemDisk disk;
  private final Map<Path, Kept> files = new ConcurrentHashMap<>();
  private volatile Function<String, Protection> protection = path -> Protection.NONE;
  private Set<PosixFilePermission> directoryMode;
  private boolean directoryWasMissing;

  private static final class Kept {
    final String name;

    /** Null while the file should not exist, or its state is in doubt. */
    FileStatus status;

    FileContent content;
    Runnable onLoss;
    Set<PosixFilePermission> mode;
    boolean suspected;
    int reverts;

    Kept(String name) {
      this.name = name;
    }
  }

  /** An operation on a file. It returns the content that the file then has, or null. */
  interface Access {
    FileContent run() throws IOException;
  }

  SystemFileKeeper(SystemDisk disk) {
    this.disk = disk;
  }

  @Override
  public void protect(Function<String, Protection> byPath) {
    protection = byPath;
    directoryMode = modeOf(disk.path("."), "rwx------");
  }

  @Override
  public void watch(String name, Runnable onLoss) {
    Kept file = new Kept(name);
    file.status = disk.status(name);
    file.onLoss = onLoss;
    files.put(disk.path(name), file);
  }

  /** Runs one of the node's own operations. */
  FileContent record(String name, Access access) throws IOException {
    Path path = disk.path(name);
    Kept file =
        protection.apply(name) == Protection.NONE
            ? files.get(path)
            : files.computeIfAbsent(path, absent -> new Kept(name));
    if (file == null) {
      return access.run();
    }
    synchronized (file) {
      file.status = null; // After a failure, either version may be in place, and the owner retries.
      file.content = access.run();
      if (file.content != null) {
        file.status = disk.status(name);
        file.mode = modeOf(path, "rw-------");
      }
      file.suspected = false;
      return file.content;
    }
  }

  /** False if another program may have changed the file since this node wrote it. */
  boolean isUntouched(String name) {
    Kept file = files.get(disk.path(name));
    if (file == null) {
      return false;
    }
    synchronized (file) {
      return disk.status(name).equals(file.status);
    }
  }

  /** Only the first read counts, since a later one could adopt a foreign change. */
  String read(String name) throws IOException {
    if (files.containsKey(disk.path(name))) {
      return disk.readUnrecorded(name);
    }
    return textOf(record(name, () -> FileContent.of(Latin1.bytes(disk.readUnrecorded(name)))));
  }

  private static String textOf(FileContent content) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    content.writeTo(bytes::write);
    return bytes.toString(StandardCharsets.ISO_8859_1);
  }

  /** True for a file that is compared and written in pieces, since a copy may not fit in memory. */
  private boolean isLarge(Kept file) {
    return file.status.size() > LARGE_BYTES && protection.apply(file.name) == Protection.EXACT;
  }

  private boolean hasContent(Kept file) throws IOException {
    try (InputStream in = Files.newInputStream(disk.path(file.name))) {
      boolean[] same = {true};
      file.content.writeTo(piece -> same[0] &= Arrays.equals(piece, in.readNBytes(piece.length)));
      return same[0] && in.read() < 0;
    }
  }

  private static Set<PosixFilePermission> modeOf(Path path, String fallback) {
    try {
      return Files.getPosixFilePermissions(path);
    } catch (IOException alreadyGone) {
      return PosixFilePermissions.fromString(fallback);
    }
  }

  @Override
  public List<Loss> repair(boolean needsDirectory, List<Runnable> owners) {
    List<Loss> losses = new ArrayList<>();
    Path directory = disk.path(".").normalize();
    boolean missing = disk.status(".").equals(FileStatus.MISSING);
    if (missing
        && directoryWasMissing
        && (needsDirectory
            || files.keySet().stream().anyMatch(each -> each.startsWith(directory)))) {
      losses.add(attempt(Platform.corePath(directory.toString()), GONE, () -> create(directory)));
    }
    directoryWasMissing = missing;
    files.forEach(
        (path, file) -> {
          synchronized (file) {
            String change = isInUse(path, file) ? changeOf(file) : null;
            boolean confirmed = change != null && file.suspected;
            file.suspected = change != null;
            // An owner is told only once, so its directory must be back by then.
            if (confirmed && (file.onLoss == null || Files.isDirectory(directory))) {
              losses.add(undo(change, path, file, owners));
            }
          }
        });
    return losses;
  }

  /** A foreign file may be somebody's backup, so a copy of it is kept. */
  private Loss undo(String change, Path path, Kept file, List<Runnable> owners) {
    if (!change.equals("replaced")) {
      return attempt(file.name, change, () -> restore(path, file, owners));
    }
    String aside = REPLACED + System.currentTimeMillis();
    return attempt(
        file.name,
        "replaced, with the file that is now in " + aside + ",",
        () -> {
          disk.createUnsyncedDirectory(aside);
          Files.copy(path, disk.path(aside).resolve(path.getFileName()));
          restore(path, file, owners);
        });
  }

  /** False after a change of {@code dir} or {@code dbfilename}. */
  private boolean isInUse(Path path, Kept file) {
    return file.status != null
        && path.equals(disk.path(file.name))
        && (file.onLoss != null || protection.apply(file.name) != Protection.NONE);
  }

  private static Loss attempt(String name, String change, FileJob repair) {
    IOException failure = repair.attempt();
    return new Loss(name, change, failure == null ? null : SystemErrors.reason(failure));
  }

  private void create(Path directory) throws IOException {
    Files.createDirectories(directory.getParent());
    Files.createDirectories(directory, PosixFilePermissions.asFileAttribute(directoryMode));
    DirectorySync.sync(directory.getParent());
  }

  private String changeOf(Kept file) {
    FileStatus now = disk.status(file.name);
    if (!now.isPresent()) {
      return now.equals(FileStatus.MISSING) ? GONE : null;
    }
    if (now.equals(file.status)) {
      return null;
    }
    if (file.onLoss != null) {
      boolean same = now.identity().equals(file.status.identity());
      return !same ? "replaced" : now.size() < file.status.size() ? "truncated" : null;
    }
    boolean intact;
    boolean truncated;
    try {
      if (isLarge(file)) {
        intact = hasContent(file);
        truncated =
            now.identity().equals(file.status.identity()) && now.size() < file.status.size();
      } else {
        String content = textOf(file.content);
        String found = now.size() > content.length() ? null : disk.readText(file.name);
        intact = content.equals(found);
        truncated = found != null && content.startsWith(found) && !found.endsWith("\n");
      }
    } catch (IOException unreadable) {
      return null; // Perhaps for lack of descriptors. The next call tries again.
    }
    if (!intact) {
      if (truncated) {
        return "truncated";
      }
      if (protection.apply(file.name) == Protection.EXACT && file.reverts < MAX_REVERTS) {
        file.reverts += file.suspected ? 1 : 0;
        return "replaced";
      }
    }
    file.status = now;
    return null;
  }

  private void restore(Path path, Kept file, List<Runnable> owners) throws IOException {
    if (file.onLoss != null) {
      files.remove(path, file);
      owners.add(file.onLoss);
      return;
    }

    String temporary = file.name + ".tmp";
    if (!isLarge(file) && (Files.exists(path) || Files.isSymbolicLink(path))) {
      disk.replaceUnrecorded(file.name, temporary, Latin1.bytes(textOf(file.content)));
    } else {
      ConfigFiles.replacePrivate(path, disk.path(temporary), file.content);
    }
    file.status = disk.status(file.name);
    file.suspected = false;
    Files.setPosixFilePermissions(path, file.mode);
  }
}
