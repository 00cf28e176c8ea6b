package io.vigil.cli.up;

import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.stream.Stream;

/**
 * Lets new shards grow from a copy of the port's plain group. They get its keys, and that group
 * still runs commands across slots when it is started again.
 */
final class PlainGroupCopy {
  private PlainGroupCopy() {}

  static void seed(UpOptions options, Path base, Announcer announcer) throws IOException {
    Path target = options.directory();
    Path plain = options.shards() > 0 ? DefaultDirectory.plainGroupOf(base, target) : null;
    if (plain == null || Files.exists(target)) {
      return;
    }
    try (GroupFolder source = GroupFolder.open(options.forPlainGroup(plain))) {
      Path partial = target.resolveSibling(target.getFileName() + ".partial");
      GroupFolder.deleteTree(partial);
      try (Stream<Path> files = Files.walk(plain, FileVisitOption.FOLLOW_LINKS)) {
        // Reading the lock file would release this process's lock.
        for (Path file : files.filter(each -> !each.equals(plain.resolve("lock"))).toList()) {
          Files.copy(
              file, partial.resolve(plain.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
        }
      }
      for (Member node : source.layout().nodes()) {
        if (!MemberConfiguration.read(node).linesOf("dir").stream()
            .allMatch(line -> line.contains(plain.relativize(node.directory()).toString()))) {
          GroupFolder.deleteTree(partial);
          throw new UpException(node + " keeps its data elsewhere.");
        }
        GroupFolder.setDirectory(
            partial.resolve(plain.relativize(node.configuration())),
            target.resolve(plain.relativize(node.directory())));
      }
      Files.move(partial, target);
      announcer.plain("These shards start with a copy of the group in " + plain + ".");
    } catch (UpException e) {
      announcer.plain(
          "The group in " + plain + " is not copied into the shards. " + e.getMessage());
    }
  }
}
