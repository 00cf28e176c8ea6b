package io.vigil.server;

import io.vigil.core.env.Log;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/** What Redis says at start about settings of the kernel. */
final class SystemWarnings {
  private static final long MIN_MEMORY_MIB = 256;

  private SystemWarnings() {}

  /** Warns when the kernel would cut the queue of connections that wait to be accepted. */
  static void backlog(Log log, int backlog) {
    String limit = read("/proc/sys/net/core/somaxconn");
    if (limit.isEmpty()) {
      return;
    }
    int somaxconn = Integer.parseInt(limit);
    if (somaxconn > 0 && somaxconn < backlog) {
      log.warning(
          "WARNING: The TCP backlog setting of "
              + backlog
              + " cannot be enforced because /proc/sys/net/core/somaxconn is set to the lower"
              + " value of "
              + somaxconn
              + ".");
    }
  }

  /** Warns of a {@code maxmemory} so small that it is likely a slip of the unit. */
  static void smallMaxMemory(Log log, long maxMemoryBytes) {
    if (maxMemoryBytes > 0 && maxMemoryBytes < 1024 * 1024) {
      log.warning(
          "WARNING: You specified a maxmemory value that is less than 1MB (current value is "
              + maxMemoryBytes
              + " bytes). Are you sure this is what you really want?");
    }
  }

  /** Warns when the container or machine is too small for the JVM; 0 bytes means unknown. */
  static void smallMemory(Log log, long memoryBytes) {
    if (memoryBytes > 0 && memoryBytes < MIN_MEMORY_MIB << 20) {
      log.warning(
          "WARNING: Only "
              + (memoryBytes >> 20)
              + " MiB of memory are available. Vigil needs at least "
              + MIN_MEMORY_MIB
              + " MiB; with less, the kernel may kill it under load.");
    }
  }

  private static String read(String path) {
    try (InputStream in = new FileInputStream(path)) {
      return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1).strip();
    } catch (IOException ignored) {
      return ""; // Not Linux, or hidden in this container: nothing to warn of.
    }
  }
}
