package io.vigil.server;

import io.vigil.core.env.Log;
import io.vigil.transport.epoll.EpollProvider;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Lets other threads preempt the JVM's compilers. Linux 6.12 and later prefer a waking thread whose
 * time slice is shorter than the running one's. Unlike a low priority, a long slice leaves the
 * compilers their share of the CPU beside busy processes.
 */
final class CompilerThreads {
  private static final Path THREADS = Path.of("/proc/self/task");
  private static final Duration SLICE = Duration.ofMillis(20);

  private CompilerThreads() {}

  /** Compiler threads that start later inherit the slice, since compilers start them. */
  static void makePreemptible(Log log) {
    try (DirectoryStream<Path> threads = Files.newDirectoryStream(THREADS)) {
      if (Seccomp.hasFilter()) {
        return;
      }
      for (Path thread : threads) {
        if (isCompiler(thread)) {
          EpollProvider.setTimeSlice(Long.parseLong(thread.getFileName().toString()), SLICE);
        }
      }
    } catch (IOException e) {
      log.verbose("The compiler threads keep their time slice: " + e.getMessage());
    }
  }

  /** The kernel keeps 15 characters of a name such as "C2 CompilerThread0". */
  private static boolean isCompiler(Path thread) throws IOException {
    try {
      return Files.readString(thread.resolve("comm"), StandardCharsets.ISO_8859_1)
          .contains(" CompilerThre");
    } catch (NoSuchFileException ended) {
      return false;
    }
  }
}
