package io.vigil.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The releases, built from the Git history unless a variable such as VIGIL_RELEASE_0_2_0 names a
 * built checkout.
 */
public enum PreviousRelease {
  RELEASE_0_1_0("a59095c7"),
  RELEASE_0_2_0("55527b6a"),
  RELEASE_0_3_0("a1f0ea21"),
  RELEASE_0_4_0("428a2dec"),
  RELEASE_0_5_0("90f59c64");

  private final String commit;

  PreviousRelease(String commit) {
    this.commit = commit;
  }

  public String server() throws IOException {
    String override = System.getenv("VIGIL_" + name());
    Path home =
        override != null ? Path.of(override) : Programs.root().resolve(".build/release-" + commit);
    String server = home.resolve("bin/vigil-server").toString();
    if (override == null && !Files.exists(home.resolve(".built"))) {
      assumeTrue(run("git", "cat-file", "-e", commit) == 0, "needs a clone with its history");
      assertThat(run(Programs.root().resolve("dev/release").toString(), commit)).isZero();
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
