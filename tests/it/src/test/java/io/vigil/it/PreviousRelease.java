package io.vigil.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Release 0.1.0, built from the Git history unless VIGIL_RELEASE names a built checkout. */
final class PreviousRelease {
  private static final String COMMIT = "a59095c7";

  private PreviousRelease() {}

  static String server() throws IOException {
    String override = System.getenv("VIGIL_RELEASE");
    Path home =
        override != null ? Path.of(override) : Programs.root().resolve(".build/release-" + COMMIT);
    String server = home.resolve("bin/vigil-server").toString();
    if (override == null && !Files.exists(home.resolve(".built"))) {
      assumeTrue(run("git", "cat-file", "-e", COMMIT) == 0, "needs a clone with its history");
      String archive = Files.createDirectories(home).resolve("source.tar").toString();
      assertThat(run("git", "archive", "-o", archive, COMMIT)).isZero();
      assertThat(run("tar", "-xf", archive, "-C", home.toString())).isZero();
      assertThat(run(home.resolve("vigil").toString(), "build")).isZero();
      Files.createFile(home.resolve(".built"));
    }
    return server;
  }

  private static int run(String... command) throws IOException {
    return new ProcessBuilder(command)
        .directory(Programs.root().toFile())
        .inheritIO()
        .start()
        .onExit()
        .join()
        .exitValue();
  }
}
