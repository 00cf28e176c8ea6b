package io.vigil.server;

import io.vigil.core.env.Log;
import io.vigil.transport.SystemText;
import io.vigil.transport.epoll.EpollProvider;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Lets other threads preempt the JVM's compilers. Linux 6.12 and later prefer a waking thread whose
 * time slice is shorter than the running one's. Unlike a low priority, a long slice leaves the
 * compilers their share of the CPU beside busy processes.
 *
 * <p>Under a {@link Seccomp} filter, a child process makes the system calls for the server, so that
 * a filter which kills the caller ends only that child.
 */
final class CompilerThreads {
  private static final Duration SLICE = Duration.ofMillis(20);

  /** A smaller heap suggests a container that has no memory for a second JVM. */
  private static final long MIN_HEAP_BYTES = 256L << 20;

  /** A filter that kills only the calling thread leaves the child waiting forever. */
  private static final long CHILD_TIMEOUT_SECONDS = 30;

  private static final String KEPT = "The compiler threads keep their time slice: ";

  private CompilerThreads() {}

  /** Compiler threads that start later inherit the slice, since compilers start them. */
  static void makePreemptible(Log log) {
    try {
      if (!Seccomp.hasFilter()) {
        setSlices("self");
      } else if (mayStartChild()) {
        Thread.ofPlatform().daemon().name("vigil-time-slices").start(() -> runChild(log));
      }
    } catch (IOException e) {
      log.verbose(KEPT + e.getMessage());
    }
  }

  /** The child, whose argument is the server's process id. */
  public static void main(String[] arguments) throws IOException {
    setSlices(arguments[0]);
  }

  private static void setSlices(String process) throws IOException {
    try (DirectoryStream<Path> all = Files.newDirectoryStream(Path.of("/proc", process, "task"))) {
      for (Path thread : all) {
        if (isCompiler(thread)) {
          EpollProvider.setTimeSlice(Long.parseLong(thread.getFileName().toString()), SLICE);
        }
      }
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

  /** Only the launcher's flags are safe to repeat, and not those that write an AOT cache. */
  private static boolean mayStartChild() {
    return System.getProperty("vigil.home") != null
        && System.getenv("VIGIL_TRAIN") == null
        && Runtime.getRuntime().maxMemory() >= MIN_HEAP_BYTES;
  }

  private static void runChild(Log log) {
    try {
      ProcessBuilder builder = new ProcessBuilder(childCommand());
      // They may name an agent, or a port that the server has taken.
      builder.environment().keySet().removeIf(name -> name.matches(".*JAVA.*_OPTIONS"));
      builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD);
      Process child = builder.start();
      child.getOutputStream().close();
      if (!child.waitFor(CHILD_TIMEOUT_SECONDS, TimeUnit.SECONDS) || child.exitValue() != 0) {
        child.destroyForcibly();
        log.notice(KEPT + "the seccomp filter may not allow sched_getattr and sched_setattr.");
      }
    } catch (IOException | InterruptedException e) {
      log.notice(KEPT + e.getMessage());
    }
  }

  /** With the server's flags the AOT cache fits. A child that is killed leaves no core dump. */
  private static List<String> childCommand() throws IOException {
    List<String> command =
        new ArrayList<>(List.of("/bin/sh", "-c", "ulimit -c 0; exec \"$@\"", "sh"));
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    SystemText.commandLine().stream()
        .skip(1)
        .map(word -> new String(word, StandardCharsets.UTF_8))
        .takeWhile(word -> !word.equals("-cp"))
        .forEach(command::add);
    command.addAll(List.of("-Xmx32m", "-XX:-UseTransparentHugePages", "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(CompilerThreads.class.getName(), "" + ProcessHandle.current().pid()));
    return command;
  }
}
