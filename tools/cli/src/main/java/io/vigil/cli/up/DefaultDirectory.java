package io.vigil.cli.up;

import io.vigil.core.router.ShardMap;
import io.vigil.transport.SystemErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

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
      return shards < 0 ? base.resolve(port + "-group") : forShards(base, port, shards);
    }
    Path byPort = base.resolve(Integer.toString(port));
    // Version 0.1.0 stored clusters by port alone, and their data must still be found.
    return cluster < 0 || holdsCluster(byPort, cluster)
        ? byPort
        : base.resolve(port + "-cluster-" + cluster);
  }

  /** For {@code --standby}, with any number of shards. */
  static Path forSites(Path base, int port) {
    return base.resolve(port + "-sites");
  }

  /**
   * The directory that was created for this number, or else the one that is to grow or shrink: the
   * only one created for another number, or the plain group's if there is none.
   */
  private static Path forShards(Path base, int port, int shards) {
    Path own = base.resolve(port + "-shards-" + shards);
    List<Path> sharded =
        IntStream.rangeClosed(1, ShardMap.MAX_SHARDS)
            .mapToObj(count -> base.resolve(port + "-shards-" + count))
            .filter(DefaultDirectory::isUsed)
            .toList();
    Path plain = base.resolve(port + "-group");
    if (sharded.isEmpty() && isUsed(plain)) {
      return plain;
    }
    return sharded.size() == 1 ? sharded.getFirst() : own;
  }

  private static boolean isUsed(Path directory) {
    return Files.exists(directory.resolve("group.properties"));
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
