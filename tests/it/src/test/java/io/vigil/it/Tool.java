package io.vigil.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The result of a program that a test has run to its end. */
public record Tool(int exitCode, String output) {
  /** Runs in {@code folder}; arguments are converted to strings. */
  public static Tool run(Path folder, Object... command) throws IOException {
    Path output = Files.createTempFile(folder, "tool", ".txt");
    Process process =
        new ProcessBuilder(Stream.of(command).map(Object::toString).toList())
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      return new Tool(
          process.onExit().orTimeout(3, TimeUnit.MINUTES).join().exitValue(),
          Files.readString(output));
    } finally {
      process.destroy();
    }
  }

  /** Requires an exit code and returns the output. */
  public String expect(int code) {
    assertThat(exitCode).as(output).isEqualTo(code);
    return output;
  }
}
