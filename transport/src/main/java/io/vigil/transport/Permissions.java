package io.vigil.transport;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;

/** Explains a denied access, so that an operator knows what to change. */
public final class Permissions {
  private Permissions() {}

  /** In parentheses: the file, the owner and mode that are in the way, and this process's user. */
  public static String explain(Path denied) {
    String user = "; this process runs as " + processUser() + ")";
    Path file = denied.toAbsolutePath().normalize();
    Path obstacle = obstacle(file);
    try {
      PosixFileAttributes facts = Files.readAttributes(obstacle, PosixFileAttributes.class);
      return " ("
          + (obstacle.equals(file) ? file : file + ": the directory " + obstacle)
          + " belongs to "
          + facts.owner().getName()
          + ":"
          + facts.group().getName()
          + " and has the mode "
          + PosixFilePermissions.toString(facts.permissions())
          + user;
    } catch (IOException | UnsupportedOperationException ownerUnknown) {
      return " (" + file + user;
    }
  }

  /** The file if its own mode restricts this process, or else the last visible directory above. */
  private static Path obstacle(Path file) {
    if (Files.exists(file) && !(Files.isReadable(file) && Files.isWritable(file))) {
      return file;
    }
    Path above = file;
    while (above.getParent() != null) {
      above = above.getParent();
      if (Files.exists(above)) {
        break;
      }
    }
    return above;
  }

  /** A user without a name, as in many containers, has only a number. */
  private static String processUser() {
    try {
      return Files.getOwner(Path.of("/proc/self")).getName();
    } catch (IOException notLinux) {
      return System.getProperty("user.name");
    }
  }
}
