package io.vigil.cli.up;

import io.vigil.transport.SystemErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Chooses the directory when {@code --dir} is absent, so that each topology keeps its own data. */
final class DefaultDirectory {
  private DefaultDirectory() {}

  /**
   * Returns a directory under {@code base}.
   *
   * @param cluster the number of primaries, or -1 without {@code --cluster}
   * @param shards -1 without {@code --shards}
   */
  static Path choose(Path base, int port, int cluster, int shards, boolean selfManaged) {
    if (selfManaged) {
      return base.resolve(port + (shards < 0 ? "-group" : "-shards-" + shards));
    }
    Path byPort = base.resolve(Integer.toString(port));
    // Version 0.1.0 stored clusters by port alone, and their data must still be found.
    return cluster < 0 || holdsCluster(byPort, cluster)
        ? byPort
        : base.resolve(port + "-cluster-" + cluster);
  }

  private static boolean holdsCluster(Path directory, int primaries) {
    Path file = directory.resolve("group.properties");
    try {
      return Files.exists(file) && Files.readAllLines(file).contains("cluster=" + primaries);
    } catch (IOException e) {
      throw new UpException("Cannot read " + file + ": " + SystemErrors.reason(e));
    }
  }
}
