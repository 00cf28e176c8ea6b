package io.vigil.transport;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** Fsyncs a directory where the file system can: some network and FUSE mounts return EINVAL. */
final class DirectorySync {
  private DirectorySync() {}

  static void sync(Path directory) throws IOException {
    if (!Platform.POSIX) {
      return; // Windows cannot open a directory as a file.
    }
    try (FileChannel channel = FileChannel.open(directory)) {
      channel.force(true);
    } catch (IOException e) {
      if (!isEinval(String.valueOf(e.getMessage()))) {
        throw e;
      }
    }
  }

  /** The JDK exposes only the localized text of errno. Fsyncing /dev/null yields that of EINVAL. */
  static boolean isEinval(String message) throws IOException {
    if (message.startsWith("Invalid argument")) {
      return true;
    }
    FileChannel device = FileChannel.open(Path.of("/dev/null"));
    try (device) {
      device.force(true);
      return false;
    } catch (IOException einval) {
      return message.equals(einval.getMessage());
    }
  }
}
