package io.vigil.backup.importer;

import io.vigil.admin.discovery.Primary;
import io.vigil.core.rdb.VersionCheck;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The images of all shards of one side. */
final class Images implements Closeable {
  /** Bounds the tool's buffers, and the forks on machines with several primaries. */
  private static final int AT_ONCE = 4;

  final List<Image> all = new ArrayList<>();
  private final VersionCheck versionCheck;

  Images(VersionCheck versionCheck) {
    this.versionCheck = versionCheck;
  }

  void addFile(Path file, Path spool) throws IOException {
    all.add(new Image(file, spool, versionCheck));
  }

  /** Adds an image of each primary, which {@code fill} writes. */
  void take(List<Primary> primaries, Path spool, Parallel.Task<Image> fill) throws IOException {
    for (Primary primary : primaries) {
      all.add(new Image(primary, spool, versionCheck));
    }
    Parallel.forEach(all, AT_ONCE, fill);
  }

  long size() throws IOException {
    long bytes = 0;
    for (Image image : all) {
      bytes += image.size();
    }
    return bytes;
  }

  @Override
  public void close() throws IOException {
    for (Image image : all) {
      image.close();
    }
  }
}
