package io.vigil.core.persist.store;

import io.vigil.core.env.Disk;
import io.vigil.core.env.Disk.DiskFile;
import io.vigil.core.env.Env;
import io.vigil.core.env.FileKeeper;
import java.io.IOException;

/** A new directory for files that a node takes out of use. Only the operator deletes it. */
public final class ReplacedFiles {
  private final Disk disk;
  private final String directory;
  private boolean used;

  public ReplacedFiles(Env env) {
    this.disk = env.disk();
    this.directory = FileKeeper.REPLACED + env.clock().wallMs();
  }

  public String directory() {
    return directory;
  }

  public boolean isEmpty() {
    return !used;
  }

  /** Moves the file here, if it exists. */
  public void move(String path) throws IOException {
    if (!disk.exists(path)) {
      return;
    }
    String target = place(path);
    try {
      disk.rename(path, target);
    } catch (IOException otherFileSystem) {
      copy(path);
      disk.delete(path);
    }
    disk.syncDirectory(directory);
  }

  /** Copies the file here, if it exists. */
  public void copy(String path) throws IOException {
    if (disk.exists(path)) {
      copy(path, 0, place(path));
    }
  }

  /** Copies the file's end here, under a name that cannot be taken for the whole. */
  public void copyTail(String path, long from) throws IOException {
    String target = place(path) + ".from-" + from;
    try {
      copy(path, from, target);
    } catch (IOException e) {
      disk.delete(target);
      throw e;
    }
  }

  private void copy(String path, long from, String targetPath) throws IOException {
    byte[] piece = new byte[256 * 1024];
    try (DiskFile source = disk.open(path);
        DiskFile target = disk.create(targetPath)) {
      source.seek(from);
      int length;
      while ((length = source.read(piece, 0, piece.length)) >= 0) {
        target.write(piece, 0, length);
      }
      target.sync();
    }
    disk.syncDirectory(directory);
  }

  private String place(String path) throws IOException {
    disk.createDirectory(directory);
    used = true;
    return directory + "/" + path.substring(path.lastIndexOf('/') + 1);
  }
}
