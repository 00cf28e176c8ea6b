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
    String option = arguments.length > 1 ? arguments[0] : "";
    int values = option.equals("--truncate-to-timestamp") || option.equals("--drop") ? 1 : 0;
    if (arguments.length != (option.isEmpty() ? 1 : 2 + values)) {
      return usage(out);
    }
    String path = arguments[arguments.length - 1];
    try {
      switch (option) {
        case "" -> new AofCheck(out, in, Mode.TELL, 0, nowMs).run(Path.of(path));
        case "--fix" -> new AofCheck(out, in, Mode.FIX, 0, nowMs).run(Path.of(path));
        case "--truncate-to-timestamp" ->
            new AofCheck(out, in, Mode.CUT_TO_TIMESTAMP, seconds(out, arguments[1]), nowMs)
                .run(Path.of(path));
        case "--list-flushes" -> new AofEdit(out, in, nowMs, Path.of(path)).list();
        case "--drop" -> new AofEdit(out, in, nowMs, Path.of(path)).drop(arguments[1]);
        case "--accept-edit" -> new AofEdit(out, in, nowMs, Path.of(path)).acceptEdit();
        default -> {
          return usage(out);
        }
      }
      return 0;
    } catch (CliExit exit) {
      return exit.code();
    } catch (IOException e) {
      String file = e instanceof FileSystemException named ? named.getFile() : path;
      out.println("Cannot open file " + file + ": " + SystemErrors.reason(e));
      return 1;
    }
  }

  private static long seconds(PrintStream out, String text) {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      out.println("Invalid timestamp, aborting...");
      throw new CliExit(1, null);
    }
  }

  private static int usage(PrintStream out) {
    String name = Programs.name("vigil-check-aof");
    out.println(
        "Usage: " + name + " [--fix|--truncate-to-timestamp $timestamp] <file.manifest|file.aof>");
    out.println("       " + name + " --list-flushes|--drop $id|--accept-edit <file.manifest>");
    return 1;
  }
}
