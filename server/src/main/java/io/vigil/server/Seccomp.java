package io.vigil.server;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Tells whether the process may try unusual system calls. A seccomp filter can refuse one by
 * killing the caller, as systemd's does, and a process cannot read its own filter.
 */
final class Seccomp {
  static final Path STATUS = Path.of("/proc/self/status");

  private Seccomp() {}

  static boolean hasFilter() throws IOException {
    return Files.readString(STATUS, StandardCharsets.ISO_8859_1).contains("\nSeccomp:\t2");
  }
}
