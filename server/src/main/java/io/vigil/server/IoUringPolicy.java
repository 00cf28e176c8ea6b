package io.vigil.server;

import io.vigil.core.env.Log;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Decides whether the process may try io_uring. A seccomp filter can refuse a system call by
 * killing the caller, as systemd's does, and a process cannot read its own filter.
 */
final class IoUringPolicy {
  private static final Path STATUS = Path.of("/proc/self/status");

  private IoUringPolicy() {}

  static boolean isAllowed(Log log) {
    String setting = System.getenv().getOrDefault("VIGIL_IO_URING", "");
    if (setting.equals("yes") || setting.equals("no")) {
      return setting.equals("yes");
    }
    try {
      if (!Files.readString(STATUS, StandardCharsets.ISO_8859_1).contains("\nSeccomp:\t2")) {
        return true;
      }
      log.notice(
          "Using epoll alone, since a seccomp filter is active. If it allows io_uring, set"
              + " VIGIL_IO_URING=yes.");
    } catch (IOException e) {
      log.verbose("Not using io_uring, since " + STATUS + " cannot be read: " + e.getMessage());
    }
    return false;
  }
}
