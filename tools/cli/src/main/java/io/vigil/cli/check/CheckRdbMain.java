package io.vigil.cli.check;

import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;

/** vigil-check-rdb: takes what redis-check-rdb takes, and exits 0 if the data file is sound. */
public final class CheckRdbMain {
  private CheckRdbMain() {}

  /** Runs the tool and ends the process. */
  public static void main(String[] arguments) {
    System.exit(run(System.out, System.err, System.currentTimeMillis(), arguments));
  }

  static int run(PrintStream out, PrintStream err, long nowMs, String... arguments) {
    if (List.of(arguments).contains("--target")) {
      return RdbExport.run(out, err, List.of(arguments));
    }
    if (arguments.length != 1) {
      err.println("Usage: " + Programs.name("vigil-check-rdb") + " <rdb-file-name>");
      err.println("       " + Programs.name("vigil-check-rdb") + " " + RdbExport.USAGE);
      return 1;
    }
    if (Programs.asksForVersion(arguments)) {
      out.println(Programs.version("vigil-check-rdb"));
      return 0;
    }
    RdbCheck check = new RdbCheck(out, nowMs);
    return check.run(arguments[0], Path.of(arguments[0])) < 0 || check.isHalfRestored() ? 1 : 0;
  }
}
