package io.vigil.mutants;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.locks.LockSupport;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/** Controls a {@link WorkerMain}, which stays warm between mutants and is replaced if it hangs. */
final class Worker implements AutoCloseable {
  enum Reply {
    PASSED,
    FAILED,
    /** The JVM exceeded its time or memory, and has ended. */
    HUNG
  }

  /** CPU time for loading and compiling classes. */
  private static final long WARM_UP_MS = 5_000;

  private static final long TRACE_MS = 600_000;

  private final Path directory;
  private final Path testDirectory;
  private Process process;

  /** Keeps its files in {@code directory}, and runs the tests in {@code testDirectory}. */
  Worker(Path directory, Path testDirectory) {
    this.testDirectory = testDirectory;
    this.directory = directory.toAbsolutePath();
  }

  Path log() {
    return directory.resolve("worker.log");
  }

  /** Runs a test class with probes in the classes that match, and saves the passing tests. */
  Reply trace(String testClass, String probed, String excludedTags, Path file) throws IOException {
    if (process == null) {
      require("probe", probed);
    }
    return ask(TRACE_MS, "trace", testClass, excludedTags, file.toAbsolutePath().toString());
  }

  void define(String className, byte[] classFile) throws IOException {
    require("define", className, Base64.getEncoder().encodeToString(classFile));
  }

  Reply run(TestTrace test) throws IOException {
    return ask(WARM_UP_MS + 3 * test.cpuMs, "run", test.testClass, test.id);
  }

  private void require(String... request) throws IOException {
    if (ask(TRACE_MS, request) != Reply.PASSED) {
      throw new IOException("the test JVM failed; see " + log());
    }
  }

  /** The limit is in CPU time, so that a busy machine does not make a mutant seem caught. */
  private Reply ask(long limitMs, String... request) throws IOException {
    if (process == null) {
      process = start();
    }
    long lastCpuMs = cpuMs() + limitMs;
    long blockedAtMs = System.currentTimeMillis() + 20 * limitMs;
    process.outputWriter().append(String.join("\t", request)).append('\n').flush();
    for (int polls = 1; !process.inputReader().ready(); polls++) {
      boolean late =
          polls % 100 == 0 && (cpuMs() > lastCpuMs || System.currentTimeMillis() > blockedAtMs);
      if (late || !process.isAlive()) {
        close();
        return Reply.HUNG;
      }
      LockSupport.parkNanos(Math.min(polls, 20) * 200_000L);
    }
    return Reply.valueOf(process.inputReader().readLine());
  }

  private long cpuMs() {
    return process.info().totalCpuDuration().orElse(Duration.ZERO).toMillis();
  }

  private Process start() throws IOException {
    Path agent = directory.resolve("agent.jar");
    if (!Files.exists(agent)) {
      Manifest manifest = new Manifest();
      manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
      manifest.getMainAttributes().putValue("Premain-Class", WorkerMain.class.getName());
      manifest.getMainAttributes().putValue("Can-Redefine-Classes", "true");
      new JarOutputStream(Files.newOutputStream(agent), manifest).close();
    }
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-javaagent:" + agent,
            "-ea",
            "-Xms1g",
            "-Xmx2g",
            "-XX:+UseSerialGC",
            "-XX:+UseCompactObjectHeaders",
            "-XX:+UseTransparentHugePages",
            "-XX:TieredStopAtLevel=1",
            "-XX:ReservedCodeCacheSize=240m",
            "-XX:+DisplayVMOutputToStderr",
            "-Xlog:disable",
            "--class-path=" + System.getProperty("java.class.path"),
            WorkerMain.class.getName())
        .directory(testDirectory.toFile())
        .redirectError(Redirect.appendTo(log().toFile()))
        .start();
  }

  /** Ends the JVM. The next request starts another. */
  @Override
  public void close() {
    if (process != null) {
      process.destroyForcibly();
      process = null;
    }
  }
}
