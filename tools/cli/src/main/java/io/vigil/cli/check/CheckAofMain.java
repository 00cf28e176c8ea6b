package io.vigil.cli.check;

import io.vigil.admin.tool.CliExit;
import io.vigil.cli.check.AofCheck.Mode;
import io.vigil.transport.SystemErrors;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.FileSystemException;
import java.nio.file.Path;

/** vigil-check-aof: takes what redis-check-aof takes, and exits 0 if all is valid or was mended. */
public final class CheckAofMain {
  private CheckAofMain() {}

  /** Runs the tool and ends the process. */
  public static void main(String[] arguments) {
    System.exit(run(System.out, System.in, System.currentTimeMillis(), arguments));
  }

  static int run(PrintStream out, InputStream in, long nowMs, String... arguments) {
    if (Programs.asksForVersion(arguments)) {
      out.println(Programs.version("vigil-check-aof"));
      return 0;
    }
    Mode mode = Mode.TELL;
    long untilSeconds = 0;
    if (arguments.length == 2 && arguments[0].equals("--fix")) {
      mode = Mode.FIX;
    } else if (arguments.length == 3 && arguments[0].equals("--truncate-to-timestamp")) {
      mode = Mode.CUT_TO_TIMESTAMP;
      try {
        untilSeconds = Long.parseLong(arguments[1]);
      } catch (NumberFormatException e) {
        out.println("Invalid timestamp, aborting...");
        return 1;
      }
    } else if (arguments.length != 1) {
      out.println(
          "Usage: "
              + Programs.name("vigil-check-aof")
              + " [--fix|--truncate-to-timestamp $timestamp] <file.manifest|file.aof>");
      return 1;
    }
    String path = arguments[arguments.length - 1];
    try {
      new AofCheck(out, in, mode, untilSeconds, nowMs).run(Path.of(path));
      return 0;
    } catch (CliExit exit) {
      return exit.code();
    } catch (IOException e) {
      String file = e instanceof FileSystemException named ? named.getFile() : path;
      out.println("Cannot open file " + file + ": " + SystemErrors.reason(e));
      return 1;
    }
  }
}
