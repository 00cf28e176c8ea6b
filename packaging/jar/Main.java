package io.vigil.jar;

import io.vigil.backup.BackupMain;
import io.vigil.backup.ImportMain;
import io.vigil.cli.CliMain;
import io.vigil.cli.StatusMain;
import io.vigil.cli.check.CheckAofMain;
import io.vigil.cli.check.CheckRdbMain;
import io.vigil.cli.join.JoinMain;
import io.vigil.cli.up.UpMain;
import io.vigil.server.ProxyMain;
import io.vigil.server.SentinelMain;
import io.vigil.server.ServerMain;
import java.util.Arrays;

/** Entry point of the runnable jar. Compiled for Java 8, so that an old JVM gets a clear error. */
public final class Main {
  private static final int OLDEST_JAVA = 21;
  private static final String USAGE =
      "usage: java -jar vigil.jar"
          + " server|sentinel|cli|up|join|status|proxy|backup|import|check-aof|check-rdb"
          + " [ARGUMENT...]";

  private Main() {}

  public static void main(String[] arguments) throws Exception {
    String version = System.getProperty("java.specification.version");
    if (Double.parseDouble(version) < OLDEST_JAVA) {
      System.err.printf(
          "vigil: Java %s is too old; use Java %d or later, or the archive with its own runtime%n",
          version, OLDEST_JAVA);
      System.exit(1);
    }
    System.setProperty("vigil.dns.asksAnew", "true");
    System.setProperty("jdk.nio.maxCachedBufferSize", "65536");
    if (arguments.length == 0) {
      System.out.println(USAGE);
    } else {
      run(arguments[0], Arrays.copyOfRange(arguments, 1, arguments.length));
    }
  }

  private static void run(String program, String[] arguments) throws Exception {
    switch (program) {
      case "server":
        ServerMain.main(arguments);
        break;
      case "sentinel":
        SentinelMain.main(arguments);
        break;
      case "cli":
        CliMain.main(arguments);
        break;
      case "up":
        UpMain.main(arguments);
        break;
      case "join":
        JoinMain.main(arguments);
        break;
      case "status":
        StatusMain.main(arguments);
        break;
      case "proxy":
        ProxyMain.main(arguments);
        break;
      case "backup":
        BackupMain.main(arguments);
        break;
      case "import":
        ImportMain.main(arguments);
        break;
      case "check-aof":
        CheckAofMain.main(arguments);
        break;
      case "check-rdb":
        CheckRdbMain.main(arguments);
        break;
      case "--version":
        ServerMain.main(new String[] {program});
        break;
      case "help":
      case "--help":
        System.out.println(USAGE);
        break;
      default:
        System.err.println("vigil: unknown program '" + program + "'; " + USAGE);
        System.exit(2);
    }
  }
}
