package io.vigil.server;

import io.vigil.transport.Platform;
import io.vigil.transport.SystemText;
import java.io.File;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;

/**
 * {@code daemonize yes} without fork. The JVM that the user started has read the configuration and
 * reported its errors; it starts itself once more in a session of its own, and waits.
 *
 * <pre>
 *   first JVM --setsid--> second JVM (its pid is the daemon's)
 *       ^                      |  log lines until it is ready, if there is no log file
 *       `------- pipe ---------'  then the byte READY; then it closes the pipe
 * </pre>
 *
 * <p>The JDK redirects descriptors 0 to 2 to {@code /dev/null} when they are closed, so afterwards
 * the daemon holds nothing of its parent's.
 */
final class Daemon {
  /** In the environment of the second JVM. */
  private static final String VARIABLE = "VIGIL_DAEMON";

  private static final int READY = 0;
  private static final String[] SETSID = {"/usr/bin/setsid", "/bin/setsid"};

  private Daemon() {}

  /** True in the second JVM. */
  static boolean isDaemon() {
    return "1".equals(System.getenv(VARIABLE));
  }

  /**
   * In the first JVM: starts the daemon and returns the status to exit with, once the daemon is
   * ready (0) or has failed (1). What the daemon said before it failed goes to the standard error.
   *
   * @param standardInput what was read of the standard input, for the daemon to read again
   */
  static int start(
      String[] arguments,
      boolean sentinel,
      String workingDirectory,
      String logFile,
      byte[] standardInput)
      throws IOException {
    List<String> command = new ArrayList<>();
    for (String setsid : SETSID) {
      if (new File(setsid).canExecute()) {
        command.add(setsid);
        break;
      }
    }
    command.addAll(ownCommandLine(arguments, sentinel));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.directory(new File(workingDirectory));
    builder.environment().put(VARIABLE, "1");
    builder.redirectErrorStream(true);
    builder.redirectInput(standardInput.length > 0 ? Redirect.PIPE : Platform.noInput());
    Process process = builder.start();
    if (standardInput.length > 0) {
      try (OutputStream out = process.getOutputStream()) {
        out.write(standardInput);
      }
    }
    return await(process.getInputStream(), logFile);
  }

  private static int await(InputStream fromDaemon, String logFile) throws IOException {
    StringBuilder said = new StringBuilder();
    for (int b = fromDaemon.read(); b >= 0; b = fromDaemon.read()) {
      if (b == READY) {
        return 0;
      }
      said.append((char) b);
    }
    System.err.print(SystemText.decoded(said.toString()));
    System.err.println(
        logFile.isEmpty()
            ? "The server did not start."
            : "The server did not start; the log file "
                + SystemText.decoded(logFile)
                + " says why.");
    return 1;
  }

  /** How this process was started. */
  private static List<String> ownCommandLine(String[] arguments, boolean sentinel)
      throws IOException {
    List<String> words = new ArrayList<>();
    try {
      for (byte[] word : SystemText.commandLine()) {
        words.add(new String(word, StandardCharsets.UTF_8));
      }
    } catch (NoSuchFileException withoutProc) {
      words.add("java");
      words.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
      words.addAll(List.of("-cp", System.getProperty("java.class.path")));
      words.add((sentinel ? SentinelMain.class : ServerMain.class).getName());
      words.addAll(List.of(arguments));
    }
    // The daemon must run the same java, whatever PATH says. A link to it gives the process its
    // name.
    File java = new File(System.getProperty("java.home"), "bin/java");
    File started = new File(words.getFirst());
    if (!started.isAbsolute() || !started.getCanonicalFile().equals(java.getCanonicalFile())) {
      words.set(0, java.getPath());
    }
    return words;
  }

  /** In the second JVM: tells the first that all is well, and lets go of its descriptors. */
  static void ready() {
    try (FileOutputStream out = new FileOutputStream(FileDescriptor.out)) {
      out.write(READY);
    } catch (IOException ignored) {
      // The first JVM was killed meanwhile; nobody waits.
    }
    System.err.close();
  }
}
