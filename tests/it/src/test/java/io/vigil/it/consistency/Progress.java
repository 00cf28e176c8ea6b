package io.vigil.it.consistency;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** What a soak test prints, which it also keeps in a file. */
final class Progress {
  private final long startNanos = System.nanoTime();
  private final Path directory;

  Progress(Path directory) {
    this.directory = directory;
  }

  /** The time of day matches the servers' logs, and the elapsed time the history. */
  synchronized void report(String text) {
    String line = "%tT %5d s  %s%n".formatted(System.currentTimeMillis(), elapsedMs() / 1000, text);
    System.out.print(line);
    try {
      Files.writeString(
          directory.resolve("progress.txt"),
          line,
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  long elapsedMs() {
    return (System.nanoTime() - startNanos) / 1_000_000;
  }
}
