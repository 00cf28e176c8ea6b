package io.vigil.transport;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Detects flock(2) locks, which Redis uses and the JDK's fcntl locks do not see on Linux. Unlike
 * /proc/locks, flock(1) of util-linux or BusyBox also finds a holder in another container.
 */
final class Flock {
  private static final int CONFLICT = 1;

  private Flock() {}

  /** False also on a system without flock(1). */
  static boolean isHeld(Path file) throws IOException {
    for (String program : List.of("/usr/bin/flock", "/bin/flock")) {
      if (Files.isExecutable(Path.of(program)) && Files.isReadable(file)) {
        Process probe =
            new ProcessBuilder(program, "-s", "-n", "0")
                .redirectInput(file.toFile())
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.DISCARD)
                .start();
        return probe.onExit().join().exitValue() == CONFLICT;
      }
    }
    return false;
  }
}
