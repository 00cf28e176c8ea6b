package io.vigil.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A line of {@code dev/releases}. It is built from the Git history, unless a variable such as
 * VIGIL_RELEASE_0_2_0 names a built checkout. List each version that a test names in {@code
 * dev/packages}.
 */
public record PreviousRelease(String version, String commit) {
  public static final String LATEST = "latest";

  /** Takes a version or {@link #LATEST}. JUnit calls it to convert a test's arguments. */
  public static PreviousRelease of(String version) throws IOException {
    return Files.readAllLines(Programs.root().resolve("dev/releases")).reversed().stream()
        .map(line -> line.split(" "))
        .filter(fields -> version.equals(LATEST) || version.equals(fields[0]))
        .map(fields -> new PreviousRelease(fields[0], fields[1]))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("dev/releases lacks " + version));
  }

  public String server() throws IOException {
    String override = System.getenv("VIGIL_RELEASE_" + version.replace('.', '_'));
    Path home =
        override != null ? Path.of(override) : Programs.root().resolve(".build/release-" + commit);
    if (override == null && !Files.exists(home.resolve("target/built"))) {
      String script = Programs.root().resolve("dev/release").toString();
      assumeTrue(run(script, version, "--commit") == 0, "needs a clone with its history");
      assertThat(run(script, version, "--jars")).isZero();
    }
    return home.resolve("bin/vigil-server").toString();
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
