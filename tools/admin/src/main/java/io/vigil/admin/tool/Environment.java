package io.vigil.admin.tool;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * What the JVM does not tell a tool about the process it runs in, asked of Linux where that is
 * possible.
 */
public final class Environment {
  private Environment() {}

  /** Whether standard input is a terminal. */
  public static boolean isInputTerminal() {
    return isTerminal(0);
  }

  /** Whether standard output is a terminal. */
  public static boolean isOutputTerminal() {
    return isTerminal(1);
  }

  @SuppressWarnings("SystemConsoleNull") // Java 21 has no Console.isTerminal.
  private static boolean isTerminal(int descriptor) {
    Path link = Path.of("/proc/self/fd/" + descriptor);
    String target;
    try {
      target = Files.readSymbolicLink(link).toString();
    } catch (IOException e) {
      // Only Java 22 to 24 return a console for redirected streams.
      return System.console() != null;
    }
    return target.startsWith("/dev/pts/")
        || target.startsWith("/dev/tty")
        || target.equals("/dev/console");
  }
}
