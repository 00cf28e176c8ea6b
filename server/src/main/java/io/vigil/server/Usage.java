package io.vigil.server;

import io.vigil.core.base.RedisVersion;
import io.vigil.core.base.Version;

/** What the options that only print something say. */
final class Usage {
  private static final String TEXT =
      """
      Usage: vigil-server [/path/to/redis.conf] [options] [-]

      Each option is a directive, and overrides the file. Without a file, the defaults apply.
        -               Read further directives from standard input
        --sentinel      Run as a Sentinel; needs a writable configuration file
        -v, --version   Print the version
        -h, --help      Print this text

      Examples:
        vigil-server /etc/vigil/vigil.conf
        vigil-server --port 6380 --replicaof 10.0.0.1 6379
        echo 'appendonly yes' | vigil-server /etc/vigil/vigil.conf -
        vigil-server /etc/vigil/sentinel.conf --sentinel
      """;

  private Usage() {}

  /** The status to exit with when {@code arguments} only ask for a text, else -1. */
  static int answer(String[] arguments) {
    switch (arguments.length == 0 ? "" : arguments[0]) {
      case "-v", "--version" -> {
        System.out.println(
            "Redis server v="
                + RedisVersion.V8.text()
                + " sha=00000000:0 malloc=vigil-"
                + Version.VIGIL
                + " bits=64 build=0");
        System.out.println(Version.line());
        return 0;
      }
      case "-h", "--help" -> {
        System.err.print(TEXT);
        return 1;
      }
      case "--test-memory", "--check-system" -> {
        System.err.println(
            "The option "
                + arguments[0]
                + " is not supported: Vigil runs in a JVM and cannot test the machine's memory or"
                + " kernel. Start redis-server with it instead.");
        return 1;
      }
      default -> {
        return -1;
      }
    }
  }
}
