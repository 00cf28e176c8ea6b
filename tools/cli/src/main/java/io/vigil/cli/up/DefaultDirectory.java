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
      return forGroup(base.resolve(port + "-group"), port + "-shards-", shards);
    }
    Path byPort = base.resolve(Integer.toString(port));
    // Sentinel deployments before 0.10.0, and clusters of 0.1.0, are stored by port alone.
    if (cluster < 0) {
      return isUsed(byPort) ? byPort : base.resolve(port + "-sentinel");
    }
    return hasProperty(byPort, "cluster=" + cluster)
        ? byPort
        : base.resolve(port + "-cluster-" + cluster);
  }

  /** For options that name no mode: the group's, unless an earlier release has stored data. */
  static Path forAnyMode(Path base, int port) {
    Path byPort = base.resolve(Integer.toString(port));
    return isUsed(byPort) ? byPort : base.resolve(port + "-group");
  }

  static Path forWitness(Path base, int port) {
    return base.resolve(port + "-witness");
  }

  /** For {@code --standby}. */
  static Path forSites(Path base, int port, int shards) {
    return forGroup(base.resolve(port + "-sites"), port + "-sites-shards-", shards);
  }

  /**
   * With shards, the directory that was created for this number, or else the only one that has
   * shards, which grows or shrinks. A plain group grows only with {@code --dir}, since it then
   * stops running commands across slots.
   */
  private static Path forGroup(Path plain, String shardsPrefix, int shards) {
    if (shards < 0) {
      return plain;
    }
    List<Path> sharded =
        IntStream.rangeClosed(1, ShardMap.MAX_SHARDS)
            .mapToObj(count -> plain.resolveSibling(shardsPrefix + count))
            .filter(DefaultDirectory::isUsed)
            .toList();
    if (sharded.isEmpty() && hasProperty(plain, "shards=.*")) {
      return plain;
    }
    return sharded.size() == 1 ? sharded.getFirst() : plain.resolveSibling(shardsPrefix + shards);
  }

  private static boolean isUsed(Path directory) {
    return Files.exists(directory.resolve("group.properties"));
  }

  private static boolean hasProperty(Path directory, String pattern) {
    Path file = directory.resolve("group.properties");
    try {
      return Files.exists(file)
          && Files.readAllLines(file).stream().anyMatch(line -> line.matches(pattern));
    } catch (IOException e) {
      throw new UpException("Cannot read " + file + ": " + SystemErrors.reason(e));
    }
  }
}
