package io.vigil.server;

import io.vigil.core.env.Log;
import java.io.IOException;

/** Decides whether the process may try io_uring; see {@link Seccomp}. */
final class IoUringPolicy {
  private IoUringPolicy() {}

  static boolean isAllowed(Log log) {
    String setting = System.getenv().getOrDefault("VIGIL_IO_URING", "");
    if (setting.equals("yes") || setting.equals("no")) {
      return setting.equals("yes");
    }
    try {
      if (!Seccomp.hasFilter()) {
        return true;
      }
      log.notice(
          "Using epoll alone, since a seccomp filter is active. If it allows io_uring, set"
              + " VIGIL_IO_URING=yes.");
    } catch (IOException e) {
      log.verbose(
          "Not using io_uring, since " + Seccomp.STATUS + " cannot be read: " + e.getMessage());
    }
    return false;
  }
}
