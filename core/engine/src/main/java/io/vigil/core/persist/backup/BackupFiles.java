package io.vigil.core.persist.backup;

import io.vigil.core.base.Sequences;
import io.vigil.core.env.Disk;
import io.vigil.core.persist.aof.AofFiles;
import io.vigil.core.persist.aof.Manifest;
import io.vigil.core.persist.aof.Seal;
import java.io.IOException;
import java.util.List;

/**
 * The files of a backup, in the format of an append-only file. Their paths are absolute: the
 * working directory may change before the backup is whole.
 *
 * <pre>
 *   appendonly.aof.1.base.rdb    all data when it began
 *   appendonly.aof.1.incr.aof    what changed since
 *   appendonly.aof.manifest      is written last, with the sizes and checksums of both
 * </pre>
 */
final class BackupFiles {
  private final Disk disk;
  private final AofFiles files;
  private final Manifest manifest;

  /**
   * @param fileName what the names of all files begin with
   */
  BackupFiles(Disk disk, String directory, String fileName) {
    this.disk = disk;
    this.files = new AofFiles(disk, directory, fileName);
    this.manifest = Manifest.EMPTY.withNextBase(fileName, true).withNextIncrement(fileName);
  }

  String directory() {
    return files.directory();
  }

  String base() {
    return files.path(manifest.base().name());
  }

  String increment() {
    return files.path(Sequences.last(manifest.increments()).name());
  }

  String manifest() {
    return files.manifestPath();
  }

  /** Where a file of the backup is written before it has its name. */
  String unfinished(String path) {
    return files.path("temp-" + path.substring(directory().length() + 1));
  }

  /**
   * Makes the directory, and removes what a backup has left that never became whole.
   *
   * @return false where something else is in it
   */
  boolean prepare() throws IOException {
    disk.createDirectory(directory());
    if (!disk.exists(manifest())) {
      delete();
    }
    return disk.list(directory()).isEmpty();
  }

  /** The increment gets its name, and then the whole its manifest. */
  void seal(Seal.Digest base, Seal.Digest changes) throws IOException {
    disk.rename(unfinished(increment()), increment());
    int parts = manifest.toLoad().size();
    files.writeManifest(
        new Manifest(
            manifest.base().withSeal(base.seal(parts)),
            List.of(),
            List.of(Sequences.last(manifest.increments()).withSeal(changes.seal(parts)))));
  }

  /** Removes what a backup has written, whole or not; the manifest first. */
  void delete() throws IOException {
    for (String path : List.of(manifest(), base(), increment())) {
      disk.delete(path);
      disk.delete(unfinished(path));
    }
  }
}
