package io.vigil.cli.up;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** What differs between a clone, an installed archive or package, and the runnable jar. */
final class Installation {
  /** Set by bin/launch; null when run from the jar. */
  private static final String HOME = System.getProperty("vigil.home");

  private Installation() {}

  /** Where groups are kept by default. An installation may be read-only, so never inside one. */
  static Path stateDirectory() {
    if (HOME != null && Files.exists(Path.of(HOME, "pom.xml"))) {
      return Path.of(HOME, ".vigil");
    }
    Path state = Path.of(System.getenv().getOrDefault("XDG_STATE_HOME", ""));
    if (!state.isAbsolute()) {
      state =
          Path.of(
              System.getenv().getOrDefault("HOME", System.getProperty("user.home")),
              ".local",
              "state");
    }
    return state.resolve("vigil").toAbsolutePath();
  }

  /** The command that starts {@code server} or {@code sentinel} from any directory. */
  static List<String> command(String program) {
    if (HOME != null) {
      return List.of(Path.of(HOME, "bin", "vigil-" + program).toString());
    }
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    Path jar = Path.of(System.getProperty("java.class.path")).toAbsolutePath();
    return List.of(java.toString(), "-Xms32m", "-jar", jar.toString(), program);
  }
}
